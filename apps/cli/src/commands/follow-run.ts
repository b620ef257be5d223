/** Follows the log of a run or a release. The result is polled, so a broken log can't lose it. */
import { ApiUnreachable, bodyOf, type Schemas } from '@windlass/api-client';
import { pause } from '@windlass/base';
import { isProblem, toFailure } from '../failure.ts';
import type { Session } from '../session.ts';

const pollMs = 500;
/** After the command has exited, a silent log is complete. Simulated nodes never close it. */
const silenceMs = 2_000;
/** A node reports an exit a few seconds after it has closed the log. */
const exitDelayMs = 10_000;
/** Outlasts a restart of the API, or of the cluster's control plane. */
const outageMsMax = 300_000;

/**
 * Returns the run when it has finished. Null if it doesn't exist, or the signal aborts.
 *
 * @param print gets each line of the log once, from the first
 */
export async function followRun(
  { api, out, advice }: Session,
  id: string,
  name: string,
  print: (line: string) => void,
  signal = new AbortController().signal,
): Promise<Schemas['Run'] | null> {
  const params = { path: { id }, query: { name } };
  const list = () => bodyOf(api.GET('/api/v1/deployments/{id}/runs', { params }));
  const printed = { count: 0, first: '', atMs: 0 };
  let problem: string | null = 'It was not read.';
  let reported: string | null = null;
  for (let seenAtMs = Date.now(); !signal.aborted; await pause(pollMs, signal)) {
    const page = await list().catch((error: unknown) => {
      const isOutage = error instanceof ApiUnreachable || isProblem(error, 'unavailable');
      if (!isOutage || Date.now() - seenAtMs > outageMsMax) throw error;
    });
    if (page === undefined) continue;
    const [run] = page.items;
    if (run === undefined) return null;
    if (run.state === 'pending') {
      if (run.message && run.reason !== reported) out.note(`Waiting: ${name} ${run.message}`);
      reported = run.reason;
    } else if (problem !== null || (run.active && Date.now() - printed.atMs > exitDelayMs)) {
      problem = await copyLog().catch((error: unknown) => toFailure(error, advice).message);
      if (problem !== null && run.state === 'running') await pause(silenceMs, signal);
    }
    seenAtMs = Date.now();
    if (!isFinished(run)) continue;
    if (problem !== null && run.startedAt !== null) out.note(`The log is incomplete. ${problem}`);
    return run;
  }
  return null;

  /** Reads from the beginning, and skips what was printed. Returns why it ended early, or null. */
  async function copyLog(): Promise<string | null> {
    const closed = new AbortController();
    const options = { run: name, signal: AbortSignal.any([signal, closed.signal]) };
    let index = 0;
    try {
      for await (const event of api.followLogs({ deployment: id }, options)) {
        printed.atMs = Date.now();
        if (event.kind === 'ready') void closeWhenSilent(closed);
        else if (event.kind === 'warning') return event.message;
        else if (event.kind === 'end') return event.reason === 'finished' ? null : event.message;
        else {
          // If the first line differs, the node has rotated the log.
          if (index === 0 && event.text !== printed.first)
            [printed.count, printed.first] = [0, event.text];
          index += 1;
          if (index > printed.count) print(event.text);
          printed.count = Math.max(printed.count, index);
        }
      }
      return null;
    } finally {
      closed.abort();
    }
  }

  async function closeWhenSilent(closed: AbortController): Promise<void> {
    for (let hasExited = false; !closed.signal.aborted; await pause(silenceMs, closed.signal)) {
      if (hasExited && Date.now() - printed.atMs >= silenceMs) return closed.abort();
      hasExited ||= await list().then(
        ({ items }) => items.every(isFinished),
        () => false,
      );
    }
  }
}

function isFinished({ state }: Schemas['Run']): boolean {
  return state === 'succeeded' || state === 'failed';
}
