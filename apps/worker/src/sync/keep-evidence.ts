/**
 * Saves why a revision has degraded, and the last lines of the failing container. That happens when
 * a sync finds it Degraded, and again before a change replaces its pods, so that a quick rollback
 * can't outrun it.
 */
import {
  assessOutgoingPods,
  type Evidence,
  type FailedRun,
  findEvidence,
  hasSamePodFields,
  isComplete,
  operationProperties,
  toCrashLog,
} from '@windlass/deployment-model';
import type { DeploymentName, LeasedRevision, ObservedStore } from '@windlass/deployment-store';
import type { KubeClient } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import { readCrashLog } from './read-crash-log.ts';
import { readRollout } from './read-health.ts';

/** Limits the memory. A read that is skipped follows with a later recheck. */
const backgroundReadsMax = 16;

type Deps = {
  readonly kube: KubeClient;
  readonly store: Pick<ObservedStore, 'recordDegraded' | 'saveCrashLog'>;
  readonly log: Log;
  readonly keepsLogs: boolean;
};

type Target = Pick<DeploymentName, 'namespace' | 'identifier'>;
type DueLog = Target & { readonly revision: number; readonly run: FailedRun };

export type EvidenceKeeper = {
  /** Saves the cause. The log follows in the background, so a slow node doesn't delay the health. */
  readonly keep: (target: Target, evidence: Evidence) => Promise<void>;
  /** Also waits for the log. Never rejects, because the change matters more. */
  readonly keepBeforeChange: (
    lease: LeasedRevision,
    live: Deployment,
    signal: AbortSignal,
  ) => Promise<void>;
  /** Waits for the reads in the background. */
  readonly drain: () => Promise<void>;
};

export function createEvidenceKeeper(deps: Deps): EvidenceKeeper {
  const reads = new Map<string, Promise<void>>();
  const warn = ({ identifier }: Target, error: unknown) =>
    deps.log.warn('evidence_not_saved', { identifier, error });
  return {
    keep: async (target, evidence) => {
      const due = await saveCause(deps, target, evidence);
      if (due === null || reads.has(target.identifier) || reads.size >= backgroundReadsMax) return;
      const read = saveLog(deps, due)
        .catch((error: unknown) => warn(target, error))
        .finally(() => reads.delete(target.identifier));
      reads.set(target.identifier, read);
    },
    keepBeforeChange: async (lease, live, signal) => {
      if (!mayRemoveFailingPods(lease, live)) return;
      await saveOutgoing(deps, lease, live, signal).catch((error: unknown) => warn(lease, error));
    },
    drain: async () => {
      await Promise.all(reads.values());
    },
  };
}

/** False for most changes, which then need no further read. */
function mayRemoveFailingPods({ operation, spec, applied }: LeasedRevision, live: Deployment) {
  if (applied === null || !operationProperties[operation].appliesSpec) return false;
  // Without a readiness probe, a rollout looks complete between two crashes.
  if (operation === 'ROLLBACK') return true;
  const hasPods = (live.status?.replicas ?? 0) > 0;
  if (!hasPods || isComplete(live)) return false;
  if (operation === 'RESTART' || operation === 'RESUME' || spec.replicas === 0) return true;
  return !hasSamePodFields(spec, applied.spec);
}

async function saveOutgoing(
  deps: Deps,
  lease: LeasedRevision,
  live: Deployment,
  signal: AbortSignal,
): Promise<void> {
  const { input } = await readRollout(deps.kube, live, signal);
  const isRollback = lease.operation === 'ROLLBACK';
  const evidence = findEvidence(input, assessOutgoingPods(input, Date.now(), { isRollback }));
  if (evidence === null) return;
  const due = await saveCause(deps, lease, evidence);
  if (due !== null) await saveLog(deps, due);
}

/** @returns the log that should be saved now, if any */
async function saveCause(
  { store, keepsLogs }: Deps,
  { namespace, identifier }: Target,
  { run, ...evidence }: Evidence,
): Promise<DueLog | null> {
  const recorded = await store.recordDegraded(identifier, evidence);
  if (!keepsLogs || run === null || recorded === null || recorded.hasRecentLog) return null;
  return { namespace, identifier, revision: recorded.revision, run };
}

async function saveLog({ kube, store }: Deps, due: DueLog): Promise<void> {
  const { namespace, identifier, revision, run } = due;
  const lines = toCrashLog(await readCrashLog(kube, namespace, run), run);
  if (lines.length === 0) return;
  await store.saveCrashLog(identifier, { revision, pod: run.pod, container: run.container, lines });
}
