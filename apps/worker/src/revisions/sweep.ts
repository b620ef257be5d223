/** Wakes open revisions whose message was lost, or whose worker has crashed. */
import type { RevisionQueue } from '@windlass/deployment-store';
import type { Log } from '@windlass/telemetry';

export type SweepDeps = {
  readonly revisions: Pick<RevisionQueue, 'findStalled'>;
  readonly log: Log;
  readonly stalledAfterMs: number;
  /** Publishes a RevisionWake, and waits for the stream's acknowledgement. */
  readonly wakeRevision: (identifier: string) => Promise<void>;
};

/** Identifiers per sweep. The next sweep finds the rest. */
const sweepBatchMax = 500;

/** @returns how many revisions were woken */
export async function sweep(deps: SweepDeps): Promise<number> {
  const identifiers = await deps.revisions.findStalled(deps.stalledAfterMs, sweepBatchMax);
  for (const identifier of identifiers) await deps.wakeRevision(identifier);
  if (identifiers.length > 0)
    deps.log.warn('revisions_woken_by_sweep', { count: identifiers.length });
  return identifiers.length;
}
