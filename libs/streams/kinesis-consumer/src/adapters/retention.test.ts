import { fail, ok, type Result } from '@windlass/base';
import type { KinesisFailure, StreamSummary } from '@windlass/kinesis';
import { expect, it } from 'vitest';
import { followRetention } from './retention.ts';

it('reports the retention period at the start and after each check, even after errors', async () => {
  const unreachable = fail({ kind: 'unavailable', message: 'unreachable' } as const);
  const { requests, failures, reported } = await followed([summary(24), unreachable, summary(168)]);
  expect(reported).toEqual([86_400_000, 604_800_000]);
  expect(failures).toEqual(['unavailable']);
  expect(requests).toBe(3);
});

it('keeps checking without the permission, and reports this only once', async () => {
  const denied = fail({ kind: 'denied', message: 'no' } as const);
  const { failures, reported } = await followed([denied, denied, summary(24), denied]);
  expect({ failures, reported }).toEqual({
    failures: ['denied', 'denied'],
    reported: [86_400_000],
  });
});

/** Runs until there are no more responses. */
async function followed(responses: readonly Result<StreamSummary, KinesisFailure>[]) {
  const stopping = new AbortController();
  const reported: number[] = [];
  const failures: string[] = [];
  let requests = 0;
  await followRetention({
    directory: {
      describe: () => {
        const response = responses[requests];
        requests += 1;
        return Promise.resolve(response ?? fail({ kind: 'aborted', message: '' }));
      },
    },
    timing: {
      sleep: () => {
        if (requests === responses.length) stopping.abort();
        return Promise.resolve();
      },
    },
    signal: stopping.signal,
    onRetention: (retentionMs) => void reported.push(retentionMs),
    onFailure: ({ kind }) => void failures.push(kind),
  });
  return { requests, failures, reported };
}

function summary(retentionHours: number): Result<StreamSummary, never> {
  const names = { streamName: 's', streamArn: 'arn', status: 'ACTIVE' } as const;
  return ok({ ...names, openShardCount: 1, retentionHours, createdMs: 0 });
}
