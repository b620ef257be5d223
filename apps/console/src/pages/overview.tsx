/** The start page: a tile per system, the issues, and the recent changes. */
import './overview.css';
import { Card, Skeleton, Stack, Text, Title } from '@mantine/core';
import { IconCircleCheck, IconHelpCircle } from '@tabler/icons-react';
import type { Schemas } from '@windlass/api-client';
import { formatCount, formatNumber } from '@windlass/base';
import { shortName, splitIdentifier } from '@windlass/team-model';
import { ChangeSummary } from '../components/change-summary.tsx';
import { Problems, Sentence } from '../components/diagnosis.tsx';
import { Columns, Empty, Loaded, Page, Section } from '../components/page.tsx';
import { StateBadge } from '../components/state.tsx';
import { Ago, PageLink, UserName } from '../components/text.tsx';
import { capitalize } from '../data/format.ts';
import { useOverview } from '../data/overview.ts';
import { useScope } from '../data/scope.ts';
import { useSteadyRows } from '../data/steady-rows.ts';
import { getPagePath } from '../data/steps.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { CliSteps } from './cli.tsx';

type Overview = Schemas['Overview'];
type Part = Overview['parts'][number];

export function OverviewPage() {
  const result = useOverview();
  const { data, error } = result;
  const own = data?.parts.find(({ name }) => name === 'windlass');
  const state = data && (
    <>
      {data.problemCount > 0 && <IssueCounts {...data} />}
      {/* Old data must not call an unreachable API healthy. */}
      {own && error === null && <ControlPlane {...own} hasIssues={data.problemCount > 0} />}
    </>
  );
  return (
    <Page title="Overview" state={state}>
      {data === undefined ? (
        <Stack>
          {error === null && <Skeleton h={136} radius="lg" animate={false} />}
          <Section>
            <Loaded result={result} fills="card">
              {() => null}
            </Loaded>
          </Section>
        </Stack>
      ) : (
        <div className="overview">
          <div className="jobs">
            {data.parts.map((part) => part !== own && <SystemTile key={part.name} {...part} />)}
          </div>
          <Columns aside={<Changes {...data.changes} />}>
            <Issues {...data} />
          </Columns>
        </div>
      )}
    </Page>
  );
}

function IssueCounts({ problems, problemCount }: Overview) {
  const critical = problems.filter(({ severity }) => severity === 'critical').length;
  const rest = problemCount - critical;
  // The list is cut off, worst first. If it has no warning, the rest may be critical too.
  const isExact = rest === 0 || critical < problems.length;
  const first = critical > 0 && `${critical}${isExact ? '' : '+'} critical`;
  const second = isExact ? formatCount(rest, 'warning') : formatCount(problemCount, 'issue');
  const text = [first, rest > 0 && second].filter(Boolean).join(' · ');
  return <StateBadge of={critical > 0 ? 'critical' : 'warning'}>{text}</StateBadge>;
}

function ControlPlane(props: Part & { readonly hasIssues: boolean }) {
  const { summary, severity, state, note, hasIssues } = props;
  // Green must not be the first thing that is read in an incident.
  if (hasIssues && severity === 'none' && state === 'current')
    return <Text c="dimmed">{summary}</Text>;
  const calm = state === 'current' ? 'healthy' : 'idle';
  return (
    <StateBadge of={severity === 'none' ? calm : severity}>
      {state === 'unavailable' && severity === 'none' ? 'Control plane: unknown' : summary}
      {severity === 'none' && note && ` (${note})`}
    </StateBadge>
  );
}

function SystemTile({ name, tile, summary, advice }: Part) {
  return (
    <Card component="section" className="job">
      <Title order={2} fz="sm" fw={500} lh="sm" c="dimmed">
        <PageLink to={`/${name}`}>{capitalize(name)}</PageLink>
      </Title>
      <Text c="dimmed" className="job-headline">
        {tile ? (
          <>
            <b className="job-value">{formatNumber(tile.value)}</b> {tile.label}
          </>
        ) : (
          summary
        )}
      </Text>
      <div
        className="job-bar"
        role="img"
        aria-label={tile?.segments.map((it) => it.label).join(', ') || summary}
      >
        {tile?.segments.map(({ label, tone, count }) => (
          <span key={label} data-tone={tone} title={label} style={{ flexGrow: count }} />
        ))}
      </div>
      {/* At least two lines, so that new data rarely moves what is below. */}
      <Text fz={13} lh="1.125rem" mih="2.25rem">
        <b>{tile?.alert}</b>
        {tile?.alert && tile.detail && <br />}
        {tile?.detail}
        {advice && <Sentence text={advice} />}
      </Text>
    </Card>
  );
}

function Issues({ summary, problems, problemCount, parts, changes }: Overview) {
  const isKnown = parts.every(({ state }) => state === 'current' || state === 'not-connected');
  const [scope] = useScope();
  const isNew =
    isKnown &&
    Object.keys(scope).length === 0 &&
    changes.items.length === 0 &&
    parts.every(({ counts }) => !counts['total']);
  const place = scope.namespace ?? scope.team;
  const Icon = isKnown ? IconCircleCheck : IconHelpCircle;
  return (
    <>
      {problemCount > 0 && (
        <Section title={summary}>
          <Problems of={problems} isComplete={problemCount === problems.length} />
          {problemCount > problems.length && (
            <Text c="dimmed" mt="md">
              {formatNumber(problemCount - problems.length)} more are not shown. Filter by team or
              namespace to see them.
            </Text>
          )}
        </Section>
      )}
      {isNew && <FirstStep />}
      {problemCount === 0 && !isNew && (
        <Section>
          <Stack align="center" ta="center" gap="xs" py={48}>
            <Icon size={48} stroke={1.5} data-tone={isKnown ? 'healthy' : 'quiet'} />
            <Title order={2}>
              {summary}
              {isKnown && place && ` in ${place}`}
            </Title>
            <Text c="dimmed">When something fails, its cause and next step appear here.</Text>
          </Stack>
        </Section>
      )}
    </>
  );
}

function FirstStep() {
  const { me } = useSession();
  if (me.namespaces.length === 0) {
    return (
      <Section>
        <Empty title="Nothing to show yet">
          <Text c="dimmed">To deploy an app, ask an admin to add {me.userId} to a team.</Text>
          {me.warnings && <Text c="dimmed">{me.warnings.join(' ')}</Text>}
        </Empty>
      </Section>
    );
  }
  return (
    <Section>
      <Empty title="Deploy your first app">
        <Text c="dimmed">
          Give Windlass a container image. It rolls it out, and reports its health here.
        </Text>
        <DialogButton variant="filled" dialog={{ kind: 'create-deployment' }}>
          New deployment
        </DialogButton>
        <CliSteps />
      </Empty>
    </Section>
  );
}

const changeStates = {
  applied: { tone: 'healthy', symbol: '✓', word: null },
  pending: { tone: 'progress', symbol: '↻', word: 'In progress' },
  suspected: { tone: 'critical', symbol: '!', word: 'Suspected cause' },
  failed: { tone: 'critical', symbol: '!', word: 'Failed' },
  cancelled: { tone: 'quiet', symbol: '–', word: 'Cancelled' },
};

function Changes({ items, state, note }: Overview['changes']) {
  const { rows, listProps } = useSteadyRows(items, (it) => [it.kind, it.name, it.at].join());
  const empty = state === 'unavailable' ? 'They could not be read.' : 'None in the last hour.';
  return (
    <Section title="Recent changes" actions={<PageLink to="/audit">Audit log</PageLink>}>
      <ul className="changes" {...listProps}>
        {rows.map(({ key, item }) => {
          const { tone, symbol, word } = changeStates[item.state];
          const { namespace } = splitIdentifier(item.name);
          return (
            <li key={key}>
              <span aria-hidden data-tone={tone} data-symbol={symbol} />
              <div>
                <b>
                  <PageLink to={getPagePath(item)}>{shortName(item.name)}</PageLink>
                </b>{' '}
                <ChangeSummary of={item} />
                <Text c="dimmed" fz={13}>
                  {word && <span data-tone={tone}>{word} · </span>}
                  {namespace && `${namespace} · `}
                  <UserName name={item.userId} /> · <Ago at={item.at} />
                </Text>
              </div>
            </li>
          );
        })}
      </ul>
      {(note || rows.length === 0) && <Text c="dimmed">{note ? capitalize(note) : empty}</Text>}
    </Section>
  );
}
