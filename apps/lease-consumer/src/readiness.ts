/** Readiness fails while Kinesis, or one of the two tables, can't be reached. */
import type { Clock } from '@windlass/base';
import type { ConsumerEvent } from '@windlass/kinesis-consumer';
import { type CallReport, metadataTableName } from '@windlass/lease-table';
import type { Health } from '@windlass/lifecycle';
import type { LeaseConsumerSettings } from './config.ts';

export type AwsWatch = {
  readonly dynamodb: (report: Pick<CallReport, 'outcome' | 'tableName'>) => void;
  readonly observe: (event: ConsumerEvent) => void;
};

/** Both tables are read several times per failover time. */
export function watchAws(
  health: Pick<Health, 'readiness'>,
  clock: Pick<Clock, 'monotonicMs'>,
  { applicationName, failoverMs }: Pick<LeaseConsumerSettings, 'applicationName' | 'failoverMs'>,
): AwsWatch {
  const startedMs = clock.monotonicMs();
  const lastResponseMs = new Map([
    [applicationName, startedMs],
    [metadataTableName(applicationName), startedMs],
  ]);
  let isStreamUnreachable = false;
  health.readiness('dynamodb', () => {
    for (const [tableName, ms] of lastResponseMs) {
      if (clock.monotonicMs() - ms < failoverMs) continue;
      throw new Error(`no response from the table ${tableName} for ${failoverMs} ms`);
    }
  });
  health.readiness('kinesis', () => {
    if (isStreamUnreachable) throw new Error(`no list of shards for ${failoverMs} ms`);
  });
  return {
    dynamodb: ({ outcome, tableName }) => {
      const isResponse = outcome === 'done' || outcome === 'condition-failed';
      if (isResponse && lastResponseMs.has(tableName))
        lastResponseMs.set(tableName, clock.monotonicMs());
    },
    observe: (event) => {
      if (event.kind === 'ability-changed') isStreamUnreachable = event.away.includes('stream');
    },
  };
}
