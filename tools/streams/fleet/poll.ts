import { setTimeout as sleep } from 'node:timers/promises';
import { formatDuration } from '@windlass/base';

/** Each poll takes the stand-in for DynamoDB about 10 ms. */
const pollMs = 150;

/**
 * Polls until `problem` returns null. Resolves with the time since `startedMs`.
 *
 * @throws Error with the last problem, after the deadline
 */
export async function pollUntilOk(
  deadlineMs: number,
  problem: () => Promise<string | null>,
  startedMs = performance.now(),
): Promise<number> {
  for (;;) {
    // If a read fails, it is retried.
    const why = await problem().catch(String);
    const elapsedMs = performance.now() - startedMs;
    if (why === null) return elapsedMs;
    if (elapsedMs > deadlineMs)
      throw new Error(`timed out after ${formatDuration(deadlineMs)}: ${why}`);
    await sleep(pollMs);
  }
}
