import type { Schemas } from '@windlass/api-client';
import { ACTIONS, type Column, DataTable, PagedTable } from '../components/data-table.tsx';
import { Section } from '../components/page.tsx';
import { Ago, Bar, Quiet, State, Time } from '../components/text.tsx';
import type { PagedList } from '../data/poll.ts';
import { usePods } from '../details/cluster.tsx';
import { DialogLink } from '../dialogs/openers.tsx';
import { toRolloutLines } from './rollout-lines.ts';

type Deployment = Schemas['Deployment'];
type Revision = Schemas['Revision'];

export function Rollout(props: {
  readonly of: Deployment;
  readonly applied: Revision | undefined;
}) {
  const { identifier: name, replicas, updatedReplicas, readyReplicas, revision } = props.of;
  const { data: pods } = usePods({ kind: 'deployment', name });
  // The pods come from the cluster. These numbers are available even if it is unreachable.
  const known = {
    name: `rev ${revision}`,
    isCurrent: true,
    text: `${updatedReplicas} of ${replicas} updated, ${readyReplicas} ready`,
    share: readyReplicas / Math.max(1, replicas),
  };
  return (
    <Section title="Rollout">
      <DataTable
        headless
        label="Rollout"
        items={pods ? toRolloutLines(props.of, pods.items) : [known]}
        getKey={(it) => it.name}
        columns={[
          { title: 'Pods', widthRem: 14, phone: 'name', cell: (it) => `${it.name}: ${it.text}` },
          { title: 'Share', widthRem: 9, phone: 'hidden', cell: (it) => <Bar share={it.share} /> },
          { title: 'Times', cell: (it) => it.isCurrent && <Timeline {...props} /> },
        ]}
      />
    </Section>
  );
}

function Timeline({ of: { health, healthSince }, applied }: Parameters<typeof Rollout>[0]) {
  if (!applied?.endedAt) return null;
  return (
    <Quiet>
      <Time at={applied.createdAt} /> requested, <Time at={applied.endedAt} /> applied
      {healthSince >= applied.createdAt && (
        <>
          , <Time at={healthSince} /> {health.toLowerCase()}
        </>
      )}
    </Quiet>
  );
}

export function OutsideChanges({ of: { outsideChanges } }: { readonly of: Deployment }) {
  if (outsideChanges.length === 0) return null;
  return (
    <Section title="Drift">
      {outsideChanges.map(({ manager, fields, at }) => (
        <div key={manager} className="line prose">
          {manager} changed {fields.join(', ')} <Ago at={at} />
        </div>
      ))}
    </Section>
  );
}

function getOutcome({ status, revision, healthy, release }: Revision, live: Deployment | null) {
  if (status === 'OPEN') return release ? 'releasing' : 'waiting';
  if (status === 'FAILURE') return 'failed';
  if (revision === live?.revision) return 'current';
  return healthy ? 'was healthy' : 'applied';
}

export function History(props: {
  readonly name: string;
  readonly list: PagedList<Revision>;
  readonly deployment: Deployment | null;
  readonly canChange: boolean;
}) {
  const { name, list, deployment, canChange } = props;
  const actions = ({ revision, status }: Revision) => (
    <div className="steps">
      {canChange && status === 'SUCCESS' && revision !== deployment?.revision && (
        <DialogLink
          label={`Roll back… to revision ${revision}`}
          dialog={{ kind: 'deployment', name, action: 'rollback', revision }}
        >
          Roll back…
        </DialogLink>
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
      title: 'Revision',
      widthRem: 14,
      phone: 'name',
      cell: (it) => (
        <>
          <b className="digits">{it.revision}</b> {it.createdBy}{' '}
          <Quiet>
            <Ago at={it.createdAt} />
          </Quiet>
        </>
      ),
    },
    {
      title: 'Status',
      widthRem: 9,
      phone: 'state',
      cell: (it) => <State of={getOutcome(it, deployment)} />,
    },
    {
      title: 'Change',
      cell: (it) => (it.error ? `${it.summary}: ${it.error.message}` : it.summary),
    },
    { title: ACTIONS, widthRem: 12, cell: actions },
  ];
  return (
    <Section title="History">
      <PagedTable
        headless
        label="History"
        list={list}
        columns={columns}
        getKey={(it) => `${it.requestId} ${it.revision}`}
      />
    </Section>
  );
}
