/** Follows the log of a run or a release. The result is polled, so a broken log can't lose it. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { pause, raceDeadline } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { toFailure } from '../../failure.ts';
import type { Session } from '../../session.ts';

const pollMs = 500;
const reconnectMs = 2_000;
/** A node reports an exit a few seconds after it has closed the log. */
const exitDelayMs = 10_000;
/** The API confirms the end of a log up to half a second after the run's result is known. */
const confirmationMs = 750;
/** Outlasts a restart of the API, or of the cluster's control plane. */
const outageMsMax = 300_000;

/**
 * Returns the run when it has finished. Null if it doesn't exist, or the signal aborts.
 *
 * @param print gets each line of the log once, from the first
 */
export async function followRun(
  session: Session,
  id: string,
  name: string,
  print: (line: string) => void,
  signal = new AbortController().signal,
): Promise<Schemas['Run'] | null> {
  const copyLog = createLogCopier(session, id, name, print);
  const finished = new AbortController();
  const abandoned = new AbortController();
  let following: Promise<string | null> | undefined;
  let run: Schemas['Run'] | null;
  try {
    run = await waitForRun(session, id, name, signal, () => {
      following ??= keepCopying(() => copyLog(abandoned.signal), finished.signal);
    });
  } finally {
    finished.abort();
    if (following !== undefined)
      await raceDeadline(following, confirmationMs, () => abandoned.abort());
  }
  const isComplete = (await following) === null;
  if (run === null || isComplete) return run;
  const problem = await copyLog(signal);
  if (problem && run.startedAt) session.out.note(`The log is incomplete. ${problem}`);
  return run;
}

async function waitForRun(
  { api, out, advice }: Session,
  id: string,
  name: string,
  signal: AbortSignal,
  onRunning: () => void,
) {
  const params = { path: { id }, query: { name } };
  let reported: string | null = null;
  for (let seenAtMs = Date.now(); !signal.aborted; await pause(pollMs, signal)) {
    try {
      const [run] = (await bodyOf(api.GET('/api/v1/deployments/{id}/runs', { params }))).items;
      if (run?.state === 'running') onRunning();
      else if (run?.state !== 'pending') return run ?? null;
      if (run.reason && run.reason !== reported) out.note(`Waiting: ${name} ${run.message}`);
      [reported, seenAtMs] = [run.reason, Date.now()];
    } catch (error) {
      const isOutage = toFailure(error, advice).exitCode === ExitCode.TryAgain;
      if (!isOutage || Date.now() - seenAtMs > outageMsMax) throw error;
    }
  }
  return null;
}

/** Reads the log from its beginning, and prints the new lines. Returns why it ended early, or null. */
type CopyLog = (signal: AbortSignal) => Promise<string | null>;

/** Reconnects until the signal aborts, and returns the last result. */
async function keepCopying(copyLog: () => Promise<string | null>, signal: AbortSignal) {
  for (;;) {
    const problem = await copyLog();
    await pause(problem === null ? exitDelayMs : reconnectMs, signal);
    if (signal.aborted) return problem;
  }
}

function createLogCopier(
  { api, advice }: Session,
  deployment: string,
  run: string,
  print: (line: string) => void,
): CopyLog {
  let printed = { first: '', count: 0 };
  return async (signal) => {
    let count = 0;
    try {
      for await (const event of api.followLogs({ deployment }, { run, signal })) {
        if (event.kind === 'ready') continue;
        // If the pod was stopped, the log is complete too, and the run's result says why.
        if (event.kind === 'end' && ['finished', 'pod-stopped'].includes(event.reason)) return null;
        if (event.kind !== 'line') return event.message;
        count += 1;
        // If the first line differs, the node has rotated the log.
        if (count === 1 && event.text !== printed.first) printed = { first: event.text, count: 0 };
        if (count > printed.count) print(event.text);
        printed.count = Math.max(printed.count, count);
      }
      return 'It was not read to the end.';
    } catch (error) {
      return toFailure(error, advice).message;
    }
  };
}
