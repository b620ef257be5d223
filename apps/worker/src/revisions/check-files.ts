/**
 * Continues accepted files without their clients: starts the revisions whose prerequisites are met,
 * fails those that can no longer start, and records when a file has succeeded. `chooseWaitingStep`
 * of deployment-model decides.
 */
import { mapConcurrently } from '@windlass/base';
import type { DatabaseStore } from '@windlass/database-store';
import {
  chooseWaitingStep,
  type DeploymentEntry,
  type FileVerdicts,
  mayStillSucceed,
  type WaitingStep,
} from '@windlass/deployment-model';
import { type FileRecord, type FileStore, readFileProgress } from '@windlass/deployment-store';
import type { Work } from '@windlass/nats';
import type { Log } from '@windlass/telemetry';

export type FileCheckDeps = {
  readonly files: FileStore;
  readonly databases: Pick<DatabaseStore, 'readProgress'>;
  /** Adds a message for the deployment to the queue of revisions. */
  readonly wake: (work: Work) => Promise<void>;
  readonly wakeActivity: (identifier: string) => void;
  readonly log: Log;
};

const filesPerRoundMax = 50;
const filesAtOnceMax = 4;
/** After a worker's crash, another one checks its files after this time. */
const leaseMs = 10_000;
/** Just below the loop's interval, so that each round checks a file whose revisions wait. */
const waitingDelayMs = 400;
/** Other files are only watched for their success, and less often as they get older. */
const watching = {
  delayMsMin: 2_000,
  delayMsMax: 300_000,
  ageShare: 0.1,
  ageMsMax: 7 * 86_400_000,
};

/** One round. @returns false if a check has failed. The others don't depend on it */
export async function checkDueFiles(deps: FileCheckDeps): Promise<boolean> {
  const due = await deps.files.leaseFileChecks(filesPerRoundMax, leaseMs);
  const results = await mapConcurrently(due, filesAtOnceMax, async (file) => {
    try {
      await checkFile(deps, file);
      return true;
    } catch (error) {
      deps.log.warn('file_check_failed', { file: file.id, error });
      return false;
    }
  });
  return results.every(Boolean);
}

async function checkFile(deps: FileCheckDeps, file: FileRecord): Promise<void> {
  const { facts, verdicts } = await readFileProgress(deps, file);
  let hasWaiting = false;
  for (const entry of file.documents.filter((each) => each.kind === 'deployment')) {
    const step = chooseWaitingStep(file, entry, facts, verdicts);
    if (step === null) continue;
    hasWaiting = true;
    await takeStep(deps, file, entry, step);
  }
  const delayMs = hasWaiting ? waitingDelayMs : chooseWatchDelayMs(file, verdicts, facts.nowMs);
  await deps.files.scheduleFileCheck(file.id, delayMs);
}

async function takeStep(
  { files, wake, wakeActivity, log }: FileCheckDeps,
  file: FileRecord,
  entry: DeploymentEntry,
  step: WaitingStep,
): Promise<void> {
  if (step.kind === 'wait') return;
  const outcome = await (step.kind === 'start'
    ? files.startWaiting(file.id, entry)
    : files.failWaiting(file.id, entry, step.error));
  if (outcome === 'skipped') return;
  const { name: identifier, namespace, revision } = entry;
  log.info('revision_wait_ended', { identifier, revision, outcome });
  wakeActivity(identifier);
  // After a failure, a later revision may be due. Without this message, the sweeper sends one.
  await wake({ key: identifier, namespace }).catch((error: unknown) => {
    log.debug('revision_wake_failed', { identifier, error });
  });
}

/** Null if there is nothing left to watch. */
function chooseWatchDelayMs(
  file: FileRecord,
  verdicts: FileVerdicts,
  nowMs: number,
): number | null {
  const ageMs = nowMs - file.createdAt.getTime();
  if (!mayStillSucceed(verdicts) || ageMs > watching.ageMsMax) return null;
  return Math.min(Math.max(ageMs * watching.ageShare, watching.delayMsMin), watching.delayMsMax);
}
