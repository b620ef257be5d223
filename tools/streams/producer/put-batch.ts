/** Repeats PutRecords for one batch until all entries are stored. Sends only failed ones again. */
import { PutRecordsCommand, type PutRecordsRequestEntry } from '@aws-sdk/client-kinesis';
import {
  type BackoffPolicy,
  fail,
  formatDuration,
  fullJitterMs,
  ok,
  type Result,
} from '@windlass/base';
import {
  callWithRetries,
  type KinesisConnection,
  type KinesisFailure,
  systemTiming,
} from '@windlass/kinesis';

/** Throttling ends within seconds. A reshard takes slightly longer. */
const batchDeadlineMs = 60_000;
const attemptTimeoutMs = 10_000;
const retryDelays: BackoffPolicy = { initialMs: 50, maxMs: 2_000 };

/**
 * If a request times out, it is retried as a whole. Its records may then be in the stream twice,
 * with two sequence numbers. It can't be cancelled, because the records have already been counted.
 *
 * @returns how many entries were sent again, counting each time
 */
export async function putBatch(
  { client }: KinesisConnection,
  streamName: string,
  entries: readonly PutRecordsRequestEntry[],
): Promise<Result<number, KinesisFailure>> {
  const timing = systemTiming;
  const { signal } = new AbortController();
  const endMs = timing.clock.monotonicMs() + batchDeadlineMs;
  let waiting = [...entries];
  let repeated = 0;
  for (let rounds = 1; ; rounds += 1) {
    const deadlineMs = endMs - timing.clock.monotonicMs();
    const command = new PutRecordsCommand({ StreamName: streamName, Records: waiting });
    const response = await callWithRetries((sendOptions) => client.send(command, sendOptions), {
      attemptTimeoutMs,
      deadlineMs,
      signal,
      timing,
    });
    if (!response.ok) return response;
    const results = response.value.Records ?? [];
    const failed = waiting.filter((_, index) => (results[index]?.SequenceNumber ?? '') === '');
    if (failed.length === 0) return ok(repeated);
    repeated += failed.length;
    waiting = failed;
    const pauseMs = fullJitterMs(rounds, retryDelays, timing.random);
    if (timing.clock.monotonicMs() + pauseMs > endMs) {
      const reason = results.find(({ ErrorCode }) => ErrorCode !== undefined)?.ErrorCode;
      const message = `Kinesis rejected ${failed.length} records for ${formatDuration(batchDeadlineMs)} (${reason})`;
      return fail({ kind: 'deadline', message });
    }
    await timing.sleep(pauseMs, signal);
  }
}
