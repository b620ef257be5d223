import { parseSettings } from '@windlass/config';
import { expect, it } from 'vitest';
import type { LockmgrSettings } from '../base/settings.ts';
import { settings as definition } from '../config.ts';
import { toGlobalGroupSettings } from '../regions/regions.ts';
import { toReplicaSettings } from './open-replica.ts';

function parse(env: Record<string, string>) {
  const parsed = parseSettings(definition, env);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value;
}

function toRaftSettings(settings: LockmgrSettings) {
  return toReplicaSettings(settings, { clusterId: 1, nodeId: 1 }, () => 1).raft;
}

it.each([
  [150, 75],
  [110, 55],
  [50, 25],
  [1_234, 617],
])('an election waits for at least two heartbeats, with %i and %i ms', (election, beat) => {
  const env = {
    RAFT_ELECTION_TIMEOUT_MS: String(election),
    RAFT_HEARTBEAT_INTERVAL_MS: String(beat),
  };
  const raft = toRaftSettings(parse(env));
  expect(2 * raft.heartbeatTicks).toBeLessThanOrEqual(raft.electionTicks);
});

it('waits a second for a connected leader, and 150 ms for a disconnected one', () => {
  expect(toRaftSettings(parse({}))).toMatchObject({ electionTicks: 15, graceTicks: 85 });
});

it('adds no grace period to a longer timeout, such as the one across regions', () => {
  expect(toRaftSettings(parse({ RAFT_ELECTION_TIMEOUT_MS: '3000' })).graceTicks).toBe(0);
  const global = toRaftSettings(toGlobalGroupSettings(parse({})));
  expect(global).toMatchObject({ electionTicks: 100, graceTicks: 0 });
});
