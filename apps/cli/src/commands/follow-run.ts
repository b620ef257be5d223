/** Follows the log of a run or a release. The result comes from polling, so a broken log can't lose it. */
import { ApiUnreachable, bodyOf, type Schemas } from '@windlass/api-client';
import { pause } from '@windlass/base';
import { isProblem, toFailure } from '../failure.ts';
import type { Session } from '../session.ts';

const pollMs = 500;
const reconnectMs = 3_000;
/** After the command has exited, a silent log counts as complete. Simulated nodes never close it. */
const silenceMs = 2_000;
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
  signal?: AbortSignal,
): Promise<Schemas['Run'] | null> {
  const log = createLogReader(session, id, name, print);
  const params = { path: { id }, query: { name } };
  let [reported, readAtMs] = [null as string | null, Date.now()];
  try {
    for (; !signal?.aborted; await pause(pollMs, signal)) {
      const list = await bodyOf(session.api.GET('/api/v1/deployments/{id}/runs', { params })).catch(
        (error: unknown) => {
          const isOutage = error instanceof ApiUnreachable || isProblem(error, 'unavailable');
          if (!isOutage || Date.now() - readAtMs > outageMsMax) throw error;
        },
      );
      if (list === undefined) continue;
      const [run] = list.items;
      if (run === undefined) return null;
      readAtMs = Date.now();
      if (run.state === 'running') log.connect();
      else if (run.state !== 'pending') return await log.finish(run).then(() => run);
      else if (run.message !== null && run.reason !== reported) {
        reported = run.reason;
        session.out.note(`Waiting: ${name} ${run.message}`);
      }
    }
    return null;
  } finally {
    log.close();
  }
}

/** Each connection starts at the beginning of the log, and skips what was printed. */
function createLogReader(
  { api, out, advice }: Session,
  deployment: string,
  run: string,
  print: (line: string) => void,
) {
  const closed = new AbortController();
  const seen = { count: 0, first: '', atMs: 0 };
  let [reading, isOpen] = [Promise.resolve<string | null>('not read'), false];
  let isConnected = false;

  /** Returns why the log is incomplete, or null. */
  async function read(): Promise<string | null> {
    let [index, problem] = [0, null as string | null];
    for await (const event of api.followLogs({ deployment }, { run, signal: closed.signal })) {
      [isOpen, seen.atMs] = [true, Date.now()];
      if (event.kind === 'line') {
        // Another first line means that the node has rotated the log.
        if (index === 0 && event.text !== seen.first) [seen.count, seen.first] = [0, event.text];
        index += 1;
        if (index > seen.count) print(event.text);
        seen.count = Math.max(seen.count, index);
      } else if (event.kind === 'warning' || (event.kind === 'end' && event.reason !== 'finished'))
        problem = event.message;
    }
    return problem;
  }

  function connect(): void {
    isConnected = true;
    reading = read()
      .catch((error: unknown) => toFailure(error, advice).message)
      .finally(() => {
        [isConnected, isOpen, seen.atMs] = [false, false, Date.now()];
      });
  }

  async function drain(): Promise<string | null> {
    seen.atMs = Date.now();
    const timer = setInterval(
      () => isOpen && Date.now() - seen.atMs > silenceMs && closed.abort(),
      100,
    );
    return reading.finally(() => clearInterval(timer));
  }

  return {
    connect: () => isConnected || Date.now() - seen.atMs < reconnectMs || connect(),
    close: () => closed.abort(),
    finish: async ({ startedAt }: Schemas['Run']) => {
      if ((await drain()) === null) return;
      connect();
      const problem = await drain();
      if (problem !== null && startedAt !== null) out.note(`The log is incomplete. ${problem}`);
    },
  };
}
