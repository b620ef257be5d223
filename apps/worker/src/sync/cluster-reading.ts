/**
 * Records in PostgreSQL that a worker can read the cluster. Such a *reading* is valid for a limited
 * time. Without a valid one, the API reports the health of deployments as unknown.
 * databases/status-sync.ts records the readings for databases.
 */

import type { ObservedStore } from '@windlass/deployment-store';
import { deployments, type KubeClient } from '@windlass/kube';
import type { WorkerSettings } from '../config.ts';

/**
 * A reading is valid for two intervals plus this time. So one read can time out after 15 s, and the
 * next can be slow, before the health becomes unknown.
 */
const graceMs = 30_000;

export function getReadingValidMs(
  settings: Pick<WorkerSettings, 'statusSyncIntervalSeconds'>,
): number {
  const intervalMs = settings.statusSyncIntervalSeconds * 1_000;
  return 2 * intervalMs + graceMs;
}

/**
 * Records a reading if the worker can list Deployments. The watcher reports each change, so a list
 * of a single object is enough here.
 *
 * @returns whether a reading was recorded
 */
export async function readDeployments(
  kube: KubeClient,
  store: ObservedStore,
  validMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const canList = await kube.serves(deployments, { signal });
  if (canList) await store.recordReading(validMs);
  return canList;
}
