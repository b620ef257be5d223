/** What is wrong, why, and what to do. The API provides the wording, and this file the layout. */
import './diagnosis.css';
import { Anchor, Box, Button, Card, Group, Text, Title } from '@mantine/core';
import { IconCheck, IconChevronDown, IconChevronUp } from '@tabler/icons-react';
import type { Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { groupProblems } from '@windlass/diagnosis';
import { splitIdentifier } from '@windlass/team-model';
import { useMemo, useState } from 'react';
import { Link } from 'wouter';
import { apiUrl } from '../data/api-url.ts';
import { arrangeLines } from '../data/issue-lines.ts';
import { seesActions } from '../data/permissions.ts';
import { useReturnToRow } from '../data/scroll-restoration.ts';
import { useSteadyRows } from '../data/steady-rows.ts';
import { getPagePath, getStepTarget, type Target } from '../data/steps.ts';
import { DialogButton, DialogLink } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { ChangeSummary } from './change-summary.tsx';
import { LastLogLine } from './last-log-line.tsx';
import { SharedIssue } from './shared-issue.tsx';
import { Chip, StateBadge } from './state.tsx';
import { StepCommands } from './step-commands.tsx';
import { Age, Ago, PageLink, RunbookLink, UserName } from './text.tsx';

type Diagnosis = Schemas['Diagnosis'];
type Step = Schemas['NextStep'] & Pick<Diagnosis, 'namespace'> & { readonly destination: Target };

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

/** Each last line costs an audited read of a log. */
const logReadsMax = 3;

const detail = { c: 'dimmed', fz: 13 };

/** Leads the page of a resource that has a problem. */
export function IssueBanner({ diagnosis, here }: IssueProps) {
  const { title, dependants } = diagnosis;
  // A halted database is no problem in itself, but the issues of its deployments lead here.
  const hasFailingDependants = dependants?.deployments.some(({ isFailing }) => isFailing) === true;
  if (diagnosis.severity === 'none' && !hasFailingDependants) return null;
  const severity = diagnosis.severity === 'none' ? 'warning' : diagnosis.severity;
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
        <Explanation diagnosis={diagnosis} here={here} readsLog />
      </div>
    </Card>
  );
}

/** A list for a card, below its title. */
export function Problems(props: { readonly of: Diagnosis[]; readonly isComplete: boolean }) {
  const groups = useMemo(() => groupProblems(props.of), [props.of]);
  const { rows, listProps } = useSteadyRows(
    groups,
    ({ problem }) => `${problem.kind}/${problem.name}`,
  );
  const returnProps = useReturnToRow<HTMLUListElement>('Problems', rows);
  if (rows.length === 0) return null;
  return (
    <ul className="issues" aria-label="Problems" {...listProps} {...returnProps}>
      {rows.map(({ key, item, isGone }, index) => (
        <li key={key} data-gone={isGone || undefined}>
          {item.repeats.length > 0 ? (
            <SharedIssue of={item} isComplete={props.isComplete} />
          ) : (
            <Problem item={item.problem} readsLog={index < logReadsMax} />
          )}
          {item.dependants.map((each) => (
            <div key={each.name} className="dependant">
              {/* Only the database's steps help. */}
              <Problem item={{ ...each, next: [] }} readsLog={false} />
            </div>
          ))}
        </li>
      ))}
    </ul>
  );
}

function Problem({ item, readsLog }: { readonly item: Diagnosis; readonly readsLog: boolean }) {
  return (
    <>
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
      <Explanation diagnosis={item} readsLog={readsLog} />
    </>
  );
}

/** The cause and the next steps. The other lines unfold below them, so no button moves. */
function Explanation({ diagnosis, here, readsLog }: IssueProps & { readonly readsLog: boolean }) {
  const [isOpen, setOpen] = useState(false);
  const { lead, notes, folded } = arrangeLines(diagnosis);
  const Chevron = isOpen ? IconChevronUp : IconChevronDown;
  return (
    <>
      <div className="explanation">
        {lead.map((line, index) => (
          <Text key={line} {...(index > 0 && detail)}>
            <Line text={line} of={diagnosis} />
          </Text>
        ))}
        {readsLog && <LastLogLine of={diagnosis} />}
        {notes.map((line) => (
          <Text key={line}>
            <Sentence text={line} />
          </Text>
        ))}
        <StepCommands
          steps={diagnosis.next.filter((step) => getStepTarget(diagnosis, step) === null)}
          subject={diagnosis}
        />
        {diagnosis.stillWorks && (
          <Text {...detail}>
            <IconCheck size={14} stroke={2.5} data-tone="healthy" /> {diagnosis.stillWorks}
          </Text>
        )}
      </div>
      <div className="next-steps">
        <Steps diagnosis={diagnosis} here={here} />
        {folded.length > 0 && (
          <Anchor
            component="button"
            className="fold"
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
            {...detail}
          >
            {formatCount(folded.length, 'more detail')} <Chevron size={14} aria-hidden />
          </Anchor>
        )}
      </div>
      {isOpen && folded.length > 0 && (
        <ul className="folded">
          {folded.map((line) => (
            <li key={line}>
              <Line text={line} of={diagnosis} />
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

/** The suspected change is shown from its data, with its values as chips. */
function Line({ text, of: { suspect } }: { readonly text: string; readonly of: Diagnosis }) {
  if (text !== suspect?.text) return <Sentence text={text} />;
  return (
    <>
      {suspect.label} by <UserName name={suspect.userId} />, <Ago at={suspect.at} />:{' '}
      <ChangeSummary of={suspect} />
    </>
  );
}

/** The API puts fields and kubectl commands in backticks. */
export function Sentence({ text }: { readonly text: string }) {
  const parts = text.split(/(`[^`]+`)/);
  return parts.map((it) => (/^`.+`$/.test(it) ? <Chip key={it}>{it.slice(1, -1)}</Chip> : it));
}

/** One button, and links for the rest. */
function Steps({ diagnosis, here }: IssueProps) {
  const { me } = useSession();
  const { namespace } = diagnosis;
  const steps = diagnosis.next.flatMap((step): Step[] => {
    const destination = getStepTarget(diagnosis, step);
    const changes = destination?.kind === 'dialog' && step.action !== 'compare';
    if (destination === null || step.action === here) return [];
    return changes && !seesActions(me, diagnosis) ? [] : [{ ...step, destination, namespace }];
  });
  const first = steps.find(({ primary }) => primary) ?? steps[0];
  if (first === undefined) return null;
  return (
    <>
      <StepButton {...first} variant={diagnosis.severity === 'critical' ? 'filled' : 'default'} />
      {steps.length > 1 && (
        <div className="steps">
          {steps.map((step) => step !== first && <StepLink key={step.label} {...step} />)}
        </div>
      )}
    </>
  );
}

function StepButton({
  destination,
  label,
  variant,
  namespace,
  requiredRole,
}: Step & { readonly variant: string }) {
  const props = { variant, children: label };
  if (destination.kind === 'dialog')
    return <DialogButton dialog={destination.dialog} {...{ namespace, requiredRole }} {...props} />;
  if (destination.kind === 'page') {
    return (
      <Link asChild href={destination.path} state={{}}>
        <Button component="a" {...props} />
      </Link>
    );
  }
  return <Button component="a" href={apiUrl + destination.path} target="_blank" {...props} />;
}

function StepLink({ destination, label, namespace, requiredRole }: Step) {
  if (destination.kind === 'dialog')
    return (
      <DialogLink dialog={destination.dialog} {...{ namespace, requiredRole }}>
        {label}
      </DialogLink>
    );
  if (destination.kind === 'page') return <PageLink to={destination.path}>{label}</PageLink>;
  return <RunbookLink path={destination.path}>{label}</RunbookLink>;
}
