import { fail, ok, type Result } from '@windlass/base';
import type { KinesisFailure, StreamSummary } from '@windlass/kinesis';
import { expect, it } from 'vitest';
import { followRetention } from './retention.ts';

it('reports the retention period at the start and after each check, even after errors', async () => {
  const away = fail({ kind: 'unavailable', message: 'away' } as const);
  const { asked, failures, told } = await followed([summary(24), away, summary(168)]);
  expect(told).toEqual([86_400_000, 604_800_000]);
  expect(failures).toEqual(['unavailable']);
  expect(asked).toBe(3);
});

it('keeps checking without the permission, and reports this only once', async () => {
  const denied = fail({ kind: 'denied', message: 'no' } as const);
  const { failures, told } = await followed([denied, denied, summary(24), denied]);
  expect({ failures, told }).toEqual({ failures: ['denied', 'denied'], told: [86_400_000] });
});

/** Runs until there are no more answers. */
async function followed(responses: readonly Result<StreamSummary, KinesisFailure>[]) {
  const ending = new AbortController();
  const told: number[] = [];
  const failures: string[] = [];
  let asked = 0;
  await followRetention({
    directory: {
      describe: () => {
        const response = responses[asked];
        asked += 1;
        return Promise.resolve(response ?? fail({ kind: 'aborted', message: '' }));
      },
    },
    timing: {
      sleep: () => {
        if (asked === responses.length) ending.abort();
        return Promise.resolve();
      },
    },
    signal: ending.signal,
    told: (retentionMs) => void told.push(retentionMs),
    notTold: ({ kind }) => void failures.push(kind),
  });
  return { asked, failures, told };
}

function summary(retentionHours: number): Result<StreamSummary, never> {
  const names = { streamName: 's', streamArn: 'arn', status: 'ACTIVE' } as const;
  return ok({ ...names, openShardCount: 1, retentionHours, createdMs: 0 });
}
