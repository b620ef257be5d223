/** Waits for an API that a test has started as a process. */
import { eventually } from './eventually.ts';

/** Node loads all four apps of the single pod, which can take 30 s on an overloaded machine. */
const startDeadline = { deadlineMs: 180_000 };

/**
 * Returns the URL of the API once `/ready` succeeds, which is when a Service would send requests to
 * it. An API that only listens may still respond with 503: on a busy machine, its first connection
 * to PostgreSQL times out while the routes are set up.
 *
 * @param readLog the output of the process so far, with `LOG_FORMAT=text`
 * @throws an error with that output, after three minutes
 */
export function waitForReadyApi(readLog: () => string): Promise<string> {
  return eventually(async () => {
    const [, url] = /api_listening url=(\S+)\s/.exec(readLog()) ?? [];
    if (url === undefined) return null;
    const response = await fetch(`${url}/ready`);
    await response.body?.cancel();
    return response.ok ? url : null;
  }, startDeadline).catch((cause: unknown) => {
    throw new Error(`the API has not become ready: ${readLog()}`, { cause });
  });
}
