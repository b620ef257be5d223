/**
 * The recovery command for a global group that has lost its quorum. It waits until the old group's
 * locks have expired. The node then starts empty at its next start. See docs/reference/locks.md.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '@windlass/base';
import { grpcClient } from '@windlass/grpc';
import { ClusterService, type StatusResponse } from '@windlass/proto/lock/v1/cluster';
import {
  getAdvertisedAddress,
  getOperatorConnection,
  type LockmgrSettings,
} from '../base/settings.ts';
import { groupKey, regionsGroup } from '../peers/routes.ts';
import { prepareNext } from '../regions/next-folder.ts';
import { toGlobalGroupSettings } from '../regions/regions.ts';

const pollIntervalMs = 10_000;
/** The node runs on the same machine as this command. */
const statusDeadlineMs = 5_000;

/** Returns the reason if nothing was changed, otherwise null. */
export async function resetRegions(
  settings: LockmgrSettings,
  print: (text: string) => void,
): Promise<string | null> {
  const problem = await waitForLockExpiry(settings, print);
  if (problem === null) await prepareNext(settings.dataFolder);
  return problem;
}

async function waitForLockExpiry(
  settings: LockmgrSettings,
  print: (text: string) => void,
): Promise<string | null> {
  const address = getAdvertisedAddress(settings);
  const client = grpcClient(ClusterService, address, getOperatorConnection(settings));
  const options = { deadlineMs: statusDeadlineMs, metadata: { [groupKey]: regionsGroup } };
  try {
    return await waitForClients({
      status: () => client.calls.status({}, options),
      ttlMaxMs: toGlobalGroupSettings(settings).maxTimeoutMs,
      print,
      nowMs: systemClock.monotonicMs,
      sleep,
    });
  } finally {
    client.close();
  }
}

type WaitDeps = {
  readonly status: () => Promise<
    Pick<StatusResponse, 'commitIndex' | 'leaderAddress' | 'leaderId' | 'name'>
  >;
  readonly ttlMaxMs: number;
  readonly print: (text: string) => void;
  readonly nowMs: () => number;
  readonly sleep: (durationMs: number) => Promise<unknown>;
};

/**
 * Without a leader, no lock is renewed. So after the longest TTL, no client holds one any more.
 * Returns a problem if there is a leader.
 */
export async function waitForClients(deps: WaitDeps): Promise<string | null> {
  const { nowMs, print, sleep: pause, status, ttlMaxMs } = deps;
  let untilMs = nowMs() + ttlMaxMs;
  let lastCommitIndex: bigint | null = null;
  for (;;) {
    const { commitIndex, leaderAddress, leaderId, name } = await status();
    // If there is no global group, the regional group responds. Its member names have no slash.
    if (!name.includes('/')) return 'REGION_PEERS or REGION_TOKEN is not set on this node';
    if (leaderId !== 0n)
      return `the global group has a leader (${leaderAddress}), so it needs no recovery`;
    // A new leader always commits an entry. If the index changed, a leader may have renewed locks.
    if (lastCommitIndex !== null && commitIndex !== lastCommitIndex) untilMs = nowMs() + ttlMaxMs;
    lastCommitIndex = commitIndex;
    const leftMs = untilMs - nowMs();
    if (leftMs <= 0) return null;
    print(`Clients may still hold locks for ${Math.ceil(leftMs / 1_000)} s. Waiting.`);
    await pause(Math.min(leftMs, pollIntervalMs));
  }
}
