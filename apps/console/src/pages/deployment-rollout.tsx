/** The cards for the pods and the revisions of a deployment. */
import './deployment-rollout.css';
import { Anchor, Box, Text } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { ChangeSummary } from '../components/change-summary.tsx';
import { ACTIONS, type Column, DataTable, PagedTable } from '../components/data-table.tsx';
import { Loaded, Note, Section } from '../components/page.tsx';
import { StateBadge, Tiles } from '../components/state.tsx';
import { StepCommands } from '../components/step-commands.tsx';
import { Ago, Author, Image, PageLink } from '../components/text.tsx';
import { toRolloutLines } from '../data/pods.ts';
import type { PagedList } from '../data/poll.ts';
import { useParameter } from '../data/url-params.ts';
import { Pods, usePods } from '../details/cluster.tsx';
import { DialogLink, RowButton } from '../dialogs/openers.tsx';

type Deployment = Schemas['Deployment'];
type Revision = Schemas['Revision'];

/** A longer list would push the revisions out of sight. */
const LISTED_PODS_MAX = 6;

export function Rollout({ of }: { readonly of: Deployment }) {
  const subject = { kind: 'deployment', name: of.identifier } as const;
  const result = usePods(subject);
  const [choice, setListed] = useParameter('pods');
  const isCalm = of.health === 'Healthy' && of.replicas <= LISTED_PODS_MAX;
  const listed = choice ? choice === 'true' : isCalm;
  const lines = toRolloutLines(of, result.data?.items ?? []);
  const columns: readonly Column<(typeof lines)[number]>[] = [
    {
      title: 'Revision',
      widthRem: 6,
      phone: 'name',
      cell: ({ revision }) => (
        <>
          <b>{revision ?? 'Unknown'}</b>
          {revision === of.revision && lines.length > 1 && ' (new)'}
        </>
      ),
    },
    { title: 'Image', widthRem: 20, phone: 'state', cell: (it) => <Image name={it.image} /> },
    {
      title: 'Pods',
      phone: 'line',
      cell: (it) => (
        <Box my={{ base: 4, md: -3 }}>
          <Tiles label={it.text} of={it.tiles} />
        </Box>
      ),
    },
    { title: 'Status', widthRem: 18, cell: (it) => it.text },
  ];
  const toggle = (
    <Anchor component="button" onClick={() => setListed(`${!listed}`)}>
      {listed ? 'Group by revision' : 'List pods'}
    </Anchor>
  );
  return (
    <Section title="Pods" actions={toggle}>
      {listed ? (
        <Pods {...subject} />
      ) : (
        <Loaded result={result}>
          {() => (
            <DataTable
              label="Pods by revision"
              items={lines}
              columns={columns}
              getKey={(it) => `${it.revision}`}
            />
          )}
        </Loaded>
      )}
      {/* The pods come from the cluster. These numbers are known even if it is unreachable. */}
      {!result.data && result.error && (
        <Note>
          Last seen: {of.readyReplicas} of {of.replicas} ready, {of.updatedReplicas} up to date.
        </Note>
      )}
    </Section>
  );
}

function Result({ of, live }: { readonly of: Revision; readonly live: Deployment | null }) {
  if (of.status === 'OPEN')
    return <StateBadge of={of.release ? 'releasing' : 'pending'} tone="progress" />;
  if (of.status === 'FAILURE') return <StateBadge of="failed" />;
  if (of.revision === live?.revision) return <StateBadge of={live.health} />;
  if (of.healthy || of.crashed) return <StateBadge of={of.crashed ? 'crashed' : 'succeeded'} />;
  if (of.degraded) return <StateBadge of="degraded" />;
  const hadRollout = of.operation !== 'DELETE' && !of.spec.paused && of.spec.replicas !== 0;
  return hadRollout ? (
    <StateBadge of="never healthy" tone="warning" />
  ) : (
    <StateBadge of="applied" />
  );
}

function Degraded({ name, of }: { readonly name: string; readonly of: Revision }) {
  const { revision, degraded } = of;
  if (degraded === undefined) return null;
  const { reason, exitCode, message, at, hasLog } = degraded;
  return (
    <Text c="dimmed" fz={13} title={message}>
      {reason}
      {exitCode !== null && ` with exit code ${exitCode}`}, <Ago at={at} />
      {hasLog && (
        <>
          {' · '}
          <PageLink to={`/deployments/${name}?tab=logs&revision=${revision}`}>
            View last lines
          </PageLink>
        </>
      )}
    </Text>
  );
}

function Change({ name, of }: { readonly name: string; readonly of: Revision }) {
  const { summaryParts, release, error } = of;
  return (
    <>
      <div className="sentence">
        <ChangeSummary of={summaryParts} />
      </div>
      {release && (
        <Text c="dimmed" fz={13}>
          Release command {release.status === 'running' ? 'started' : release.status}
          {release.exitCode ? ` with exit code ${release.exitCode}` : ''} ·{' '}
          <PageLink to={`/deployments/${name}?tab=logs&run=${release.job}`}>View log</PageLink>
        </Text>
      )}
      <Degraded name={name} of={of} />
      {of.warnings.map(({ message }) => (
        <Text key={message} data-tone="warning" fz={13}>
          {message}
        </Text>
      ))}
      {error && !release?.exitCode && (
        <Text c="dimmed" fz={13}>
          {error.message}
        </Text>
      )}
      <StepCommands steps={error?.next} />
    </>
  );
}

export function Revisions(props: {
  readonly name: string;
  readonly list: PagedList<Revision>;
  readonly live: Deployment | null;
  readonly showsActions: boolean;
}) {
  const { name, list, live, showsActions } = props;
  const actions = ({ revision, status, requestId }: Revision) => (
    <div className="steps">
      {showsActions &&
        status === 'SUCCESS' &&
        requestId === live?.requestId &&
        revision !== live.revision && (
          <RowButton
            label={`Roll back to revision ${revision}`}
            dialog={{ kind: 'deployment', name, action: 'rollback', revision }}
          >
            Roll back
          </RowButton>
        )}
      <DialogLink
        label={`Compare revision ${revision}`}
        dialog={{ kind: 'compare', name, revision }}
      >
        Compare
      </DialogLink>
    </div>
  );
  const columns: readonly Column<Revision>[] = [
    {
      title: 'No.',
      widthRem: 2.75,
      phone: 'name',
      cell: (it) => <b className="digits">{it.revision}</b>,
    },
    {
      title: 'Result',
      widthRem: 8,
      phone: 'state',
      cell: (it) => <Result of={it} live={live} />,
    },
    { title: 'Change', phone: 'line', cell: (it) => <Change name={name} of={it} /> },
    {
      title: 'Author',
      widthRem: 13,
      cell: (it) => <Author name={it.createdBy} at={it.createdAt} />,
    },
    { title: ACTIONS, widthRem: 11, cell: actions },
  ];
  return (
    <Section title="Revisions">
      <PagedTable
        label="Revisions"
        list={list}
        columns={columns}
        getKey={(it) => `${it.requestId} ${it.revision}`}
      />
    </Section>
  );
}
