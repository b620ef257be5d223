import { parseSettings } from '@windlass/config';
import { expect, it } from 'vitest';
import { settings as definition } from '../config.ts';
import { toReplicaSettings } from './open-replica.ts';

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
  const parsed = parseSettings(definition, env);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const { raft } = toReplicaSettings(parsed.value, { clusterId: 1, nodeId: 1 }, () => 1);
  expect(2 * raft.heartbeatTicks).toBeLessThanOrEqual(raft.electionTicks);
});
