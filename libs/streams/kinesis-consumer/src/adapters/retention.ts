/** The retention period of the stream. Records are lost if a consumer is further behind. */
import type { KinesisFailure, StreamDirectory, Timing } from '@windlass/kinesis';

/** It can change at any time. DescribeStreamSummary allows 20 calls/s per account. */
const refreshMs = 300_000;
const responseDeadlineMs = 30_000;

type RetentionDeps = {
  readonly directory: Pick<StreamDirectory, 'describe'>;
  readonly timing: Pick<Timing, 'sleep'>;
  readonly signal: AbortSignal;
  readonly onRetention: (retentionMs: number) => void;
  /** Called once for each reason. */
  readonly onFailure: (failure: KinesisFailure) => void;
};

/** Runs until the signal aborts, and retries after all errors: permissions may be granted later. */
export async function followRetention(deps: RetentionDeps): Promise<void> {
  const { directory, onFailure, signal, timing, onRetention } = deps;
  let lastFailure = '';
  while (!signal.aborted) {
    const described = await directory.describe({ deadlineMs: responseDeadlineMs, signal });
    if (signal.aborted) return;
    if (described.ok) onRetention(described.value.retentionHours * 3_600_000);
    else if (described.error.message !== lastFailure) onFailure(described.error);
    lastFailure = described.ok ? '' : described.error.message;
    await timing.sleep(refreshMs, signal);
  }
}
