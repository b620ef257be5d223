/** Lists the shards of the stream, and reads them by polling or enhanced fan-out. */
import { fail, ok } from '@windlass/base';
import {
  type FanOutConsumer,
  fanOutSource,
  type KinesisConnection,
  type KinesisFailure,
  pollingSource,
  type StreamDirectory,
} from '@windlass/kinesis';
import type { ShardSource } from '../ports/index.ts';

/**
 * A page has 1,000 shards, and takes about 50 ms. The deadline is long because nothing else is
 * blocked meanwhile. With a short one, a very busy machine would never get a list, and the children
 * of finished shards would get no leases.
 */
const listDeadlineMs = 30_000;

export type Retrieval =
  | {
      /** Uses GetRecords. */
      readonly mode: 'polling';
      /** Reads per second and shard. Kinesis allows 5, shared by all applications. */
      readonly readsPerSecondMax?: number;
      /** Time between two reads of a shard without new records, while reads are quick. */
      readonly idleReadMs?: number;
    }
  | {
      /** Uses enhanced fan-out (SubscribeToShard). */
      readonly mode: 'fanout';
      /** ARN of a registered consumer. Default: registers one with the name of the application. */
      readonly consumerArn?: string;
    };

type RetrievalDeps = {
  readonly application: string;
  readonly retrieval: Retrieval;
  /** Aborts when no more shards are read. */
  readonly signal: AbortSignal;
};

export function createShardSource(
  connection: KinesisConnection,
  directory: StreamDirectory,
  deps: RetrievalDeps,
): ShardSource {
  const { signal } = deps;
  return {
    ...createReaders(connection, directory, deps),
    serviceMs: connection.serviceMs,
    list: oneAtATime(async () => {
      const listed = await directory.listShards({ deadlineMs: listDeadlineMs, signal });
      if (listed.ok) return ok(listed.value);
      const { kind, message: reason } = listed.error;
      const isMissing = kind === 'not-found';
      return fail({ kind: 'unavailable', reason, ...(isMissing ? { isMissing } : {}) });
    }),
  };
}

function createReaders(
  connection: KinesisConnection,
  directory: StreamDirectory,
  { application, retrieval, signal }: RetrievalDeps,
): Pick<ShardSource, 'firstReadBytes' | 'open' | 'openTrial'> {
  switch (retrieval.mode) {
    case 'polling': {
      const { idleReadMs, readsPerSecondMax } = retrieval;
      const pacing = {
        ...(readsPerSecondMax === undefined ? {} : { callsPerSecondMax: readsPerSecondMax }),
        ...(idleReadMs === undefined ? {} : { idlePauseMs: idleReadMs }),
      };
      return pollingSource(connection, directory, { pacing });
    }
    case 'fanout': {
      const consumer: FanOutConsumer =
        retrieval.consumerArn === undefined
          ? { kind: 'named', name: application }
          : { kind: 'given', arn: retrieval.consumerArn };
      const { checkAccess, ...source } = fanOutSource(connection, directory, { consumer, signal });
      const polling = pollingSource(connection, directory);
      return { ...source, openTrial: checkBeforeReads(polling, oneAtATime(checkAccess)) };
    }
    default:
      return retrieval satisfies never;
  }
}

/** A trial can't subscribe to a shard that another worker reads, so it polls to test the key. */
function checkBeforeReads(
  polling: Pick<ShardSource, 'open'>,
  checkAccess: () => Promise<KinesisFailure | null>,
): ShardSource['open'] {
  return (shard) => {
    const reader = polling.open(shard);
    return {
      next: async (signal, recordsMax) => {
        const failure = await checkAccess();
        return failure === null ? reader.next(signal, recordsMax) : { kind: 'failed', failure };
      },
    };
  };
}

/**
 * After a reshard, hundreds of shards end at the same time, and each needs the list. Callers that
 * arrive during a request share the next request, because the current result may be too old for
 * them.
 */
function oneAtATime<Value>(call: () => Promise<Value>): () => Promise<Value> {
  let current: Promise<Value> | null = null;
  let next: Promise<Value> | null = null;
  function start(): Promise<Value> {
    next = null;
    const started = call().finally(() => {
      if (current === started) current = null;
    });
    current = started;
    return started;
  }
  return () => {
    if (current === null) return start();
    next ??= current.then(start, start);
    return next;
  };
}
