/**
 * Records each successful read of the cluster. If there is no recent one, the API reports the
 * health of deployments and databases as unknown.
 */

import type { ObservedStore } from '@windlass/deployment-store';
import { deployments, type KubeClient } from '@windlass/kube';
import type { WorkerSettings } from '../config.ts';

/**
 * A successful read is valid for two intervals plus this time. So one read can time out after 15 s,
 * and the next can be slow, before the health becomes unknown.
 */
const graceMs = 30_000;

export function getReadingValidMs({
  statusSyncIntervalSeconds,
}: Pick<WorkerSettings, 'statusSyncIntervalSeconds'>): number {
  return 2 * statusSyncIntervalSeconds * 1_000 + graceMs;
}

/** The watch reports each change, so one small list is enough to know that the cluster is up. */
export async function readDeployments(
  kube: KubeClient,
  store: ObservedStore,
  validMs: number,
  signal: AbortSignal,
): Promise<void> {
  if (await kube.serves(deployments, { signal })) await store.recordReading(validMs);
}
