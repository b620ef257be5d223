import { Group, Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { shortName } from '@windlass/base';
import type { ReactNode } from 'react';
import type { Column } from '../components/data-table.tsx';
import { ResourceList } from '../components/resource-list.tsx';
import { StateBadge } from '../components/state.tsx';
import { Author, Image, PageLink } from '../components/text.tsx';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { CliSteps } from './cli.tsx';

const healths = [
  'Degraded',
  'Progressing',
  'Missing',
  'Unknown',
  'Suspended',
  'Stopped',
  'Deleting',
  'Healthy',
] as const;

/** A value, with a detail below it. */
const stack = (value: ReactNode, detail: ReactNode) => (
  <>
    {value}
    <Text c="dimmed" fz={13} lineClamp={2}>
      {detail}
    </Text>
  </>
);

const columns: readonly Column<Schemas['Deployment']>[] = [
  {
    title: 'Name',
    phone: 'name',
    cell: (it) =>
      stack(
        <Group gap="0 0.5rem" fw={600}>
          <PageLink to={`/deployments/${it.identifier}`}>{shortName(it.identifier)}</PageLink>
          {it.failedRevision && (
            <StateBadge of="warning">Revision {it.failedRevision} failed</StateBadge>
          )}
        </Group>,
        it.health !== 'Healthy' && it.healthMessage,
      ),
  },
  { title: 'Status', widthRem: 7.5, phone: 'state', cell: (it) => <StateBadge of={it.health} /> },
  { title: 'Namespace', widthRem: 8, cell: (it) => it.namespace },
  { title: 'Team', widthRem: 6, phone: 'hidden', cell: (it) => it.team },
  {
    title: 'Pods',
    widthRem: 9,
    // Old pods count as ready, which would hide a stuck rollout.
    cell: (it) => (
      <>
        <span className="digits">{`${it.readyReplicas}/${it.replicas} ready`}</span>{' '}
        {it.health === 'Degraded' && (
          <Text c="var(--critical-text)" fz={13} display={{ base: 'inline', md: 'block' }}>
            {/* A long reason wraps between its words. */}
            {it.healthReason.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '\u200B')}{' '}
          </Text>
        )}
        <Text c="dimmed" fz={13} display={{ base: 'inline', md: 'block' }}>
          {it.updatedReplicas < it.replicas && `${it.updatedReplicas} up to date`}
        </Text>
      </>
    ),
  },
  { title: 'Image', widthRem: 12, phone: 'hidden', cell: (it) => <Image name={it.image} /> },
  {
    title: 'Last change',
    widthRem: 10,
    phone: 'hidden',
    cell: (it) => <Author name={it.changedBy} at={it.changedAt} />,
  },
];

export default function DeploymentsPage() {
  const { api, me } = useSession();
  return (
    <ResourceList
      kind="deployment"
      healths={healths}
      read={(query, signal) =>
        bodyOf(api.GET('/api/v1/deployments', { params: { query }, signal }))
      }
      columns={columns}
      getKey={(it) => it.identifier}
      firstStep={<CliSteps />}
      actions={
        me.namespaces.length > 0 && (
          <DialogButton variant="filled" dialog={{ kind: 'create-deployment' }}>
            New deployment
          </DialogButton>
        )
      }
    />
  );
}
