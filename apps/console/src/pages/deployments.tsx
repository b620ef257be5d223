/** The list of deployments, each with its URL and its databases. */
import './deployments.css';
import { Group, Text } from '@mantine/core';
import { IconDatabase } from '@tabler/icons-react';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { shortName } from '@windlass/team-model';
import type { Column } from '../components/data-table.tsx';
import { ResourceList } from '../components/resource-list.tsx';
import { SiteLink } from '../components/site-link.tsx';
import { StateBadge } from '../components/state.tsx';
import { Ago, Image, PageLink, UserName } from '../components/text.tsx';
import { engineNames } from '../data/format.ts';
import { listNamespacesOutsidePools } from '../data/permissions.ts';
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

type Deployment = Schemas['Deployment'];
type Props = { readonly of: Deployment };

const detail = { c: 'dimmed', fz: 13 };

function Application({ of }: Props) {
  const { identifier, failedRevision, url, health, healthMessage } = of;
  return (
    <>
      <Group gap="0 0.5rem" fw={600} fz={15}>
        <PageLink to={`/deployments/${identifier}`}>{shortName(identifier)}</PageLink>
        {failedRevision && <StateBadge of="warning">Revision {failedRevision} failed</StateBadge>}
      </Group>
      {url && <SiteLink url={url} />}
      {health !== 'Healthy' && (
        <Text {...detail} lineClamp={2} title={healthMessage}>
          {healthMessage}
        </Text>
      )}
      <Databases of={of} />
    </>
  );
}

/** A shared database is below each of its deployments, so no filter or page can separate them. */
function Databases({ of: { identifier, namespace, databases = [] } }: Props) {
  if (databases.length === 0) return null;
  return (
    <ul className="used-databases" aria-label={`Databases of ${shortName(identifier)}`}>
      {databases.map((each) => (
        <li key={each.name}>
          <IconDatabase size={14} data-tone="quiet" aria-hidden />
          <Group gap="0 0.5rem" miw={0}>
            <PageLink to={`/databases/${each.name}`}>{shortName(each.name)}</PageLink>
            <Text span {...detail} visibleFrom="sm">
              {engineNames[each.engine]}
              {each.namespace !== namespace && ` in ${each.namespace}`}
            </Text>
            <StateBadge of={each.state} />
          </Group>
        </li>
      ))}
    </ul>
  );
}

/** Old pods count as ready, so the count alone would hide a stuck rollout. */
function Status({ of: { health, healthReason, replicas, readyReplicas, updatedReplicas } }: Props) {
  const hasOldPods = readyReplicas > 0 && updatedReplicas < replicas;
  return (
    <>
      <StateBadge of={health} />
      {health === 'Degraded' && (
        <Text c="var(--critical-text)" fz={13}>
          {/* A long reason wraps between its words. */}
          {healthReason.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '\u200B')}
        </Text>
      )}
      <Text {...detail} className="digits">{`${readyReplicas}/${replicas} ready`}</Text>
      {hasOldPods && <Text {...detail}>{updatedReplicas} up to date</Text>}
    </>
  );
}

const columns: readonly Column<Deployment>[] = [
  { title: 'Name', phone: 'name', cell: (it) => <Application of={it} /> },
  { title: 'Status', widthRem: 9.5, phone: 'state', cell: (it) => <Status of={it} /> },
  {
    title: 'Namespace',
    widthRem: 8.5,
    cell: ({ namespace, team }) => (
      <>
        {namespace}
        {team !== null && team !== namespace && (
          <Text {...detail} visibleFrom="md">
            Team {team}
          </Text>
        )}
      </>
    ),
  },
  { title: 'Image', widthRem: 11.5, phone: 'hidden', cell: (it) => <Image name={it.image} /> },
  {
    title: 'Last change',
    widthRem: 8,
    phone: 'hidden',
    cell: ({ changedAt, changedBy }) => (
      <>
        <Ago at={changedAt} />
        <Text {...detail}>{changedBy && <UserName name={changedBy} />}</Text>
      </>
    ),
  },
];

export default function DeploymentsPage() {
  const { api, me } = useSession();
  return (
    <ResourceList
      kind="deployment"
      healths={healths}
      read={(filters, signal) => {
        const query = { ...filters, includePending: true, includeDatabases: true };
        return bodyOf(api.GET('/api/v1/deployments', { params: { query }, signal }));
      }}
      columns={columns}
      getKey={(it) => it.identifier}
      firstStep={<CliSteps />}
      actions={
        listNamespacesOutsidePools(me).length > 0 && (
          <DialogButton variant="filled" dialog={{ kind: 'create-deployment' }}>
            New deployment
          </DialogButton>
        )
      }
    />
  );
}
