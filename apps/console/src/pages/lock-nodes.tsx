/** A card for each Raft node. Only what is known to be true now gets a colour of health. */
import { Card, Group, SimpleGrid, Stack, Text, Title } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { formatCount, formatNumber } from '@windlass/base';
import { StateBadge } from '../components/state.tsx';
import { Ago } from '../components/text.tsx';
import { capitalize, type Tone } from '../data/format.ts';

type Cluster = Schemas['LockCluster'];
type Node = Schemas['LockNode'];
type Props = { readonly of: Cluster; readonly isOutdated: boolean };

const badges: Record<Node['state'] | Schemas['LockRegion']['state'], readonly [Tone, string]> = {
  leading: ['progress', 'Leader'],
  following: ['healthy', 'Follower'],
  behind: ['warning', 'Behind'],
  waiting: ['warning', 'No leader'],
  available: ['healthy', 'Available'],
  lost: ['critical', 'Unreachable'],
  unknown: ['quiet', 'Unknown'],
};

export function Nodes({ of: cluster, isOutdated }: Props) {
  const { summary, regions, problems } = cluster;
  const isInBanner = problems.some((it) => it.summary.includes(summary));
  // By name, so that an election moves no card.
  const nodes = cluster.nodes.toSorted((left, right) => left.name.localeCompare(right.name));
  const getBadge = (state: keyof typeof badges) => badges[isOutdated ? 'unknown' : state];
  return (
    <Stack gap="sm" component="section" aria-label="Nodes">
      <Group gap="0 0.75rem" align="baseline">
        <Title order={2}>Nodes</Title>
        {!isOutdated && !isInBanner && <Text c="dimmed">{summary}</Text>}
      </Group>
      {regions.length > 0 && (
        <Group gap="sm">
          {regions.map(({ name, state }) => (
            <StateBadge key={name} of={state} tone={getBadge(state)[0]}>
              Region {name}: {getBadge(state)[1].toLowerCase()}
            </StateBadge>
          ))}
        </Group>
      )}
      <SimpleGrid cols={{ base: 1, sm: 2, lg: 3 }}>
        {nodes.map((node) => {
          const [tone, label] = getBadge(node.state);
          const frame = tone === 'critical' ? { borderColor: 'var(--critical-fill)' } : {};
          return (
            <Card key={node.name} style={frame}>
              <Group justify="space-between" gap="sm" mb="xs">
                <Title order={3} miw={0}>
                  {node.name}
                </Title>
                <StateBadge of={node.state} tone={tone}>
                  {label}
                </StateBadge>
              </Group>
              <Text c="dimmed" fz={13}>
                {isOutdated ? <LastSeen of={node} /> : describeNode(node, cluster)}
                {node.kubernetesNode !== null && ` · On ${node.kubernetesNode}`}
                {!node.isVoter && ' · Not voting yet'}
              </Text>
            </Card>
          );
        })}
      </SimpleGrid>
    </Stack>
  );
}

function describeNode(node: Node, { term, commitIndex }: Cluster) {
  const { state, summary, entriesBehind } = node;
  if (state === 'leading') return `Term ${term} · commit index ${formatNumber(commitIndex)}`;
  if (state !== 'lost' && state !== 'unknown') return capitalize(summary);
  // In an idle cluster, a dead node is 0 entries behind. That would read as healthy.
  return (
    <>
      <LastSeen of={node} />
      {entriesBehind ? ` · ${formatCount(entriesBehind, 'entry', 'entries')} behind` : ''}
    </>
  );
}

function LastSeen({ of: { lastSeenAt } }: { readonly of: Node }) {
  if (lastSeenAt === null) return 'Not seen since the API started';
  return (
    <>
      Last seen <Ago at={lastSeenAt} />
    </>
  );
}
