/** One card for each pool: how many of its namespaces are free, and a row for each of the others. */
import { Group, Stack, Text } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { citedPaths } from '@windlass/base';
import { Command } from '../components/copy.tsx';
import { ACTIONS, type Column, DataTable } from '../components/data-table.tsx';
import { Empty, Loaded, Page, Section } from '../components/page.tsx';
import { SiteLink } from '../components/site-link.tsx';
import { StateBadge } from '../components/state.tsx';
import { Ago, PageLink, Quiet, RunbookLink, TimeLeft } from '../components/text.tsx';
import type { Tone } from '../data/format.ts';
import { findRole } from '../data/permissions.ts';
import { usePreviews } from '../data/previews.ts';
import { RowButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';

type Preview = Schemas['Preview'];
type Props = { readonly of: Preview };

/** More would hide the other rows. The tooltip has all of them. */
const LEFTOVERS_SHOWN_MAX = 5;

const tones: Readonly<Record<Preview['state'], Tone>> = {
  free: 'quiet',
  opening: 'progress',
  open: 'healthy',
  closing: 'progress',
  occupied: 'warning',
};

const detail = { c: 'dimmed', fz: 13 };

const isActive = ({ state }: Preview) => state === 'opening' || state === 'open';

function Name({ of }: Props) {
  const { name, state, url } = of;
  return (
    <>
      <Text fw={600} fz={15}>
        {name ?? <Quiet>No preview</Quiet>}
      </Text>
      {state === 'open' && (url ? <SiteLink url={url} /> : <Text {...detail}>No URL</Text>)}
      <Leftovers of={of} />
    </>
  );
}

function Leftovers({ of: { state, leftovers } }: Props) {
  if (leftovers.length === 0) return null;
  const isOccupied = state === 'occupied';
  const omitted = leftovers.length - LEFTOVERS_SHOWN_MAX;
  return (
    <>
      <Text {...detail} title={leftovers.join('\n')}>
        {isOccupied ? 'The namespace is not empty: ' : 'Not deleted yet: '}
        {leftovers.slice(0, LEFTOVERS_SHOWN_MAX).join(', ')}
        {omitted > 0 && `, and ${omitted} more`}
      </Text>
      {isOccupied && (
        <Text fz={13}>
          <RunbookLink path={citedPaths.previewPools}>How to free it</RunbookLink>
        </Text>
      )}
    </>
  );
}

function Namespace({ of: { namespace } }: Props) {
  return (
    <>
      {namespace}
      <Group gap="0 0.75rem" fz={13}>
        <PageLink to={`/deployments?namespace=${namespace}`}>Deployments</PageLink>
        <PageLink to={`/databases?namespace=${namespace}`}>Databases</PageLink>
        <PageLink to={`/secrets?namespace=${namespace}`}>Secrets</PageLink>
      </Group>
    </>
  );
}

function Lifetime({ of }: Props) {
  return (
    <>
      {isActive(of) && of.expiresAt && (
        <div>
          Expires <TimeLeft until={of.expiresAt} />
        </div>
      )}
      {of.createdAt && (
        <Text {...detail} title={`Opened by ${of.createdBy}`}>
          Opened <Ago at={of.createdAt} />
        </Text>
      )}
    </>
  );
}

function CloseButton({ of }: Props) {
  const { id, pool, name, namespace } = of;
  const isMember = findRole(useSession().me, namespace) !== undefined;
  if (!isMember || !isActive(of) || id === null || name === null) return null;
  return (
    <Group justify="end">
      <RowButton
        label={`Close ${name}`}
        namespace={namespace}
        dialog={{ kind: 'close-preview', preview: { id, pool, name, namespace } }}
      >
        Close
      </RowButton>
    </Group>
  );
}

const columns: readonly Column<Preview>[] = [
  { title: 'Name', phone: 'name', cell: (it) => <Name of={it} /> },
  {
    title: 'State',
    widthRem: 6,
    phone: 'state',
    cell: ({ state }) => <StateBadge of={state} tone={tones[state]} />,
  },
  { title: 'Namespace', widthRem: 15.5, phone: 'line', cell: (it) => <Namespace of={it} /> },
  { title: 'Lifetime', widthRem: 10.5, phone: 'line', cell: (it) => <Lifetime of={it} /> },
  { title: ACTIONS, widthRem: 7.5, phone: 'line', cell: (it) => <CloseButton of={it} /> },
];

function Pool({ name, items }: { readonly name: string; readonly items: readonly Preview[] }) {
  const used = items.filter(({ state }) => state !== 'free');
  const freeCount = items.length - used.length;
  return (
    <Section
      title={name}
      actions={
        <Group gap="sm">
          {freeCount === 0 && <StateBadge of="warning">Full</StateBadge>}
          <Quiet>{`${freeCount} of ${items.length} free`}</Quiet>
        </Group>
      }
    >
      {used.length > 0 ? (
        <DataTable
          label={`Previews in ${name}`}
          items={used}
          columns={columns}
          getKey={({ id, namespace }) => id ?? namespace}
        />
      ) : (
        <Empty title="No open previews">
          Open one from a pipeline, or from your terminal.
          <Command args={['preview', 'up', 'NAME', '-f', 'FILE', '--pool', name]} />
          <RunbookLink path={citedPaths.previews}>Guide: Previews</RunbookLink>
        </Empty>
      )}
    </Section>
  );
}

function Pools({ items }: { readonly items: readonly Preview[] }) {
  if (items.length === 0) {
    return (
      <Section>
        <Empty title="You have no pool for previews yet">
          A preview runs a pull request at its own URL, with its own database. Ask an admin to
          create a pool of namespaces for your team.
          <RunbookLink path={citedPaths.previewPools}>How to create a pool</RunbookLink>
        </Empty>
      </Section>
    );
  }
  const names = [...new Set(items.map(({ pool }) => pool))];
  return (
    <Stack>
      {names.map((name) => (
        <Pool key={name} name={name} items={items.filter(({ pool }) => pool === name)} />
      ))}
    </Stack>
  );
}

export default function PreviewsPage() {
  const previews = usePreviews();
  return (
    <Page title="Previews">
      <Loaded result={previews} fills="page">
        {(items) => <Pools items={items} />}
      </Loaded>
    </Page>
  );
}
