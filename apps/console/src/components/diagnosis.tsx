/** What is wrong, why, and what to do. The API provides the wording, and this file the layout. */
import './diagnosis.css';
import { Box, Button, Card, Group, Text, Title } from '@mantine/core';
import { IconCheck } from '@tabler/icons-react';
import type { Schemas } from '@windlass/api-client';
import { splitIdentifier } from '@windlass/base';
import { Link } from 'wouter';
import { apiUrl } from '../data/api-url.ts';
import { seesActions } from '../data/permissions.ts';
import { useReturnToRow } from '../data/scroll-restoration.ts';
import { useSteadyRows } from '../data/steady-rows.ts';
import { getPagePath, getStepTarget, type Target } from '../data/steps.ts';
import { DialogButton, DialogLink } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { ChangeSummary } from './change-summary.tsx';
import { Chip, StateBadge } from './state.tsx';
import { Age, Ago, PageLink, RunbookLink, UserName } from './text.tsx';

type Diagnosis = Schemas['Diagnosis'];
type Step = Schemas['NextStep'] & Pick<Diagnosis, 'namespace'> & { readonly target: Target };

type IssueProps = {
  readonly diagnosis: Diagnosis;
  /** The action that leads to the page that is already open. */
  readonly here?: Schemas['NextStep']['action'] | undefined;
};

const kinds: Readonly<Record<Diagnosis['kind'], string>> = {
  deployment: 'Deployment',
  database: 'Database',
  locks: 'Locks',
  stream: 'Stream',
  'dead-letters': 'Control plane',
  windlass: 'Control plane',
};

const detail = { c: 'dimmed', fz: 13 };

/** Leads the page of a resource that has a problem. */
export function IssueBanner({ diagnosis, here }: IssueProps) {
  const { severity, title } = diagnosis;
  if (severity === 'none') return null;
  return (
    <Card component="section" aria-label="Issue" bd={`1px solid var(--${severity}-fill)`}>
      <div className="banner">
        <Group gap="sm" wrap="nowrap" align="start">
          <Title order={2} miw={0}>
            {title}
          </Title>
          <Box className="severity" mt={2}>
            <StateBadge of={severity} />
          </Box>
        </Group>
        <Explanation diagnosis={diagnosis} here={here} />
      </div>
    </Card>
  );
}

/** A list for a card, below its title. */
export function Problems(props: { readonly of: Diagnosis[] }) {
  const { rows, listProps } = useSteadyRows(props.of, ({ kind, name }) => `${kind}/${name}`);
  const returnProps = useReturnToRow<HTMLUListElement>('Problems', rows);
  if (rows.length === 0) return null;
  return (
    <ul className="issues" aria-label="Problems" {...listProps} {...returnProps}>
      {rows.map(({ key, item, isGone }) => (
        <li key={key} data-gone={isGone || undefined}>
          <Group gap="sm" wrap="nowrap" align="start">
            <StateBadge of={item.severity} />
            <Group gap="0 0.5rem" miw={0}>
              <b className="subject">
                <PageLink to={getPagePath(item)}>
                  {item.namespace ? splitIdentifier(item.name).name : item.name}
                </PageLink>
              </b>
              <Text c="dimmed">
                {kinds[item.kind]}
                {item.namespace && ` in ${item.namespace}`}
              </Text>
            </Group>
            <Text c="dimmed" fz={13} ml="auto">
              {item.since && <Age at={item.since} />}
            </Text>
          </Group>
          <Text fz={15} fw={600} mt="sm" mb="xs">
            {item.title}
          </Text>
          <Explanation diagnosis={item} />
        </li>
      ))}
    </ul>
  );
}

function Explanation({ diagnosis, here }: IssueProps) {
  const { title, summary, causes, suspect, stillWorks } = diagnosis;
  const lines = [summary, ...causes].filter(
    (line) => line && ![title, suspect?.text].includes(line),
  );
  // The cause is never grey: it is the fields that were changed, or else the summary.
  const isChange = (suspect?.fields.length ?? 0) > 0;
  const [lead, ...details] = isChange ? [undefined, ...lines] : lines;
  return (
    <>
      <div className="explanation">
        {lead && (
          <Text>
            <Sentence text={lead} />
          </Text>
        )}
        {suspect && (
          <Text className="suspect" {...(lead && detail)}>
            {suspect.label} by <UserName name={suspect.userId} />, <Ago at={suspect.at} />:{' '}
            <ChangeSummary of={suspect} />
          </Text>
        )}
        {details.map((line = '') => (
          <Text key={line} {...detail}>
            <Sentence text={line} />
          </Text>
        ))}
        {stillWorks && (
          <Text {...detail}>
            <IconCheck size={14} stroke={2.5} data-tone="healthy" /> {stillWorks}
          </Text>
        )}
      </div>
      <Steps diagnosis={diagnosis} here={here} />
    </>
  );
}

/** The API puts commands in backticks. */
export function Sentence({ text }: { readonly text: string }) {
  const parts = text.split(/(`[^`]+`)/);
  return parts.map((it) => (/^`.+`$/.test(it) ? <Chip key={it}>{it.slice(1, -1)}</Chip> : it));
}

/** One button, and links for the rest. */
function Steps({ diagnosis, here }: IssueProps) {
  const { me } = useSession();
  const { namespace } = diagnosis;
  const steps = diagnosis.next.flatMap((step): Step[] => {
    const target = getStepTarget(diagnosis, step);
    const changes = target?.kind === 'dialog' && step.action !== 'compare';
    if (target === null || step.action === here) return [];
    return changes && !seesActions(me, diagnosis) ? [] : [{ ...step, target, namespace }];
  });
  const first = steps.find(({ primary }) => primary) ?? steps[0];
  if (first === undefined) return null;
  return (
    <Group className="next-steps" gap="0.5rem 1rem">
      <StepButton {...first} variant={diagnosis.severity === 'critical' ? 'filled' : 'default'} />
      {steps.length > 1 && (
        <div className="steps">
          {steps.map((step) => step !== first && <StepLink key={step.label} {...step} />)}
        </div>
      )}
    </Group>
  );
}

function StepButton({
  target,
  label,
  variant,
  namespace,
  requiredRole,
}: Step & { readonly variant: string }) {
  const props = { variant, children: label };
  if (target.kind === 'dialog')
    return <DialogButton dialog={target.dialog} {...{ namespace, requiredRole }} {...props} />;
  if (target.kind === 'page') {
    return (
      <Link asChild href={target.path} state={{}}>
        <Button component="a" {...props} />
      </Link>
    );
  }
  return <Button component="a" href={apiUrl + target.path} target="_blank" {...props} />;
}

function StepLink({ target, label, namespace, requiredRole }: Step) {
  if (target.kind === 'dialog')
    return (
      <DialogLink dialog={target.dialog} {...{ namespace, requiredRole }}>
        {label}
      </DialogLink>
    );
  if (target.kind === 'page') return <PageLink to={target.path}>{label}</PageLink>;
  return <RunbookLink path={target.path}>{label}</RunbookLink>;
}
