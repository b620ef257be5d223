/** Reads and changes a deployment with keep-alive and no retries. Argument: the API's URL. */
import { setTimeout as sleep } from 'node:timers/promises';

export type ApiLoad = {
  readonly reads: number;
  /** The last change has set `terminationGracePeriodSeconds` to this number. */
  readonly changes: number;
  /** The numbers of the changes that the API has accepted. */
  readonly accepted: readonly number[];
  readonly failures: readonly string[];
  readonly slowestMs: number;
};

const [url, image] = process.argv.slice(2);
const headers = { 'x-user-id': 'admin', 'content-type': 'application/json' };
const failures: string[] = [];
const accepted: number[] = [];
let slowestMs = 0;

process.stdin.resume();
console.log('started');
const [reads, changes] = await Promise.all([
  repeat(100, 'deployments', () => ({})),
  repeat(500, 'deployments/load', (count) => ({
    method: 'PUT',
    body: JSON.stringify({ image, replicas: 0, terminationGracePeriodSeconds: count }),
  })),
]);
console.log(JSON.stringify({ reads, changes, accepted, failures, slowestMs } satisfies ApiLoad));

async function repeat(
  pauseMs: number,
  path: string,
  init: (count: number) => RequestInit,
): Promise<number> {
  let count = 0;
  while (!process.stdin.readableEnded) {
    count += 1;
    const startMs = Date.now();
    try {
      const signal = AbortSignal.timeout(10_000);
      const response = await fetch(`${url}/api/v1/${path}`, { ...init(count), headers, signal });
      const body = await response.text();
      if (!response.ok) failures.push(`${path}: ${response.status} ${body}`);
      else if (init(count).method === 'PUT') accepted.push(count);
    } catch (error) {
      failures.push(`${path}: ${String(error instanceof Error ? (error.cause ?? error) : error)}`);
    }
    slowestMs = Math.max(slowestMs, Date.now() - startMs);
    await sleep(pauseMs);
  }
  return count;
}
