/** Rechecks unsettled rollouts. PostgreSQL stores when one is due, and gives it to one worker. */
import type { DeploymentName } from '@windlass/deployment-store';
import { isTransient } from '@windlass/errors';
import { KubeError } from '@windlass/kube';
import { recheck, type SyncDeps } from './handle-sync.ts';

/** Repeats until nothing is due. */
export async function recheckDue(deps: SyncDeps, concurrency: number): Promise<void> {
  for (;;) {
    const due = await deps.store.takeDueRechecks(concurrency);
    await Promise.all(due.map((each) => recheckIfPossible(deps, each)));
    if (due.length < concurrency || deps.signal.aborted) return;
  }
}

/** Only throws for a PostgreSQL outage. Other failures are logged, and retried later. */
async function recheckIfPossible(deps: SyncDeps, name: DeploymentName): Promise<void> {
  try {
    await recheck(deps, name);
  } catch (error) {
    if (!(error instanceof KubeError) && isTransient(error)) throw error;
    const { namespace, identifier } = name;
    deps.log.warn('look_failed', { namespace, identifier, error });
  }
}
