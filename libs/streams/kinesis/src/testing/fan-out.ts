/** Creates enhanced fan-out readers behind the fault-injection proxy. */
import { afterAll, beforeAll, beforeEach, onTestFinished } from 'vitest';
import { streamDirectory } from '../directory/stream-directory.ts';
import type { StreamDirectory } from '../directory/types.ts';
import { type FanOutOptions, fanOutSource } from '../fan-out/fan-out-reader.ts';
import type { OpenShard, ShardRead, ShardReader } from '../reader/types.ts';
import { must } from './change-shards.ts';
import type { Fault, FaultRule, ProxyCall, StreamEnd } from './fault-proxy.ts';
import { decodeTexts, type Harness, putNumbered, startHarness, wait } from './harness.ts';

export const trimHorizon = { kind: 'trim-horizon' } as const;
/** The stand-in allows a new subscription when it notices that the old one broke, not after 5 s. */
export const quickPacing = {
  callIntervalMs: 200,
  heldMs: 0,
  retryDelays: { initialMs: 100, maxMs: 500 },
};
export const inUse = { kind: 'reject', status: 400, exception: 'ResourceInUseException' } as const;

/** These waits take about a second, but much longer on a busy machine. */
export const longWait = { deadlineMs: 60_000 } as const;

const readsMax = 300;

type ReaderOptions = Partial<FanOutOptions> & { readonly from?: OpenShard['from'] };

export type FanOutTest = {
  readonly harness: () => Harness;
  /** A stream with one shard, records key/0 to key/<count - 1>, and a function to add more. */
  readonly filledShard: (count: number) => Promise<{
    readonly directory: StreamDirectory;
    readonly shardId: string;
    readonly put: (first: number, count: number) => Promise<void>;
  }>;
  /** Behind the proxy. Closed at the end of the test. */
  readonly openReader: (
    directory: StreamDirectory,
    shardId: string,
    options?: ReaderOptions,
  ) => ShardReader;
  /** The calls that the proxy received in this test. */
  readonly calls: () => readonly ProxyCall[];
  readonly subscriptions: () => readonly ProxyCall[];
};

/** Call it at the top of a test file. */
export function testFanOut(): FanOutTest {
  let started: Harness | null = null;
  let callsBefore = 0;
  const harness = () => {
    if (started === null) throw new Error('the servers are started by beforeAll');
    return started;
  };
  beforeAll(async () => {
    started = await startHarness();
  });
  afterAll(() => started?.drop());
  beforeEach(() => {
    harness().proxy.setRule(() => null);
    callsBefore = harness().proxy.calls.length;
  });
  const calls = () => harness().proxy.calls.slice(callsBefore);
  return {
    harness,
    calls,
    subscriptions: () => calls().filter(({ action }) => action === 'SubscribeToShard'),
    filledShard: async (filled) => {
      const directory = await harness().createStream(1);
      const put = (first: number, count: number) =>
        putNumbered(harness(), directory.streamName, ['key'], first, count);
      if (filled > 0) await put(0, filled);
      const [shard] = must(await directory.listShards(wait));
      return { directory, shardId: shard?.shardId ?? '', put };
    },
    openReader: ({ streamName }, shardId, { from = trimHorizon, ...options } = {}) => {
      const { proxied } = harness();
      const over = new AbortController();
      const source = fanOutSource(proxied, streamDirectory(proxied, { streamName }), {
        consumer: { kind: 'named', name: 'app' },
        signal: over.signal,
        pacing: quickPacing,
        ...options,
      });
      const reader = source.open({ shardId, from });
      onTestFinished(() => {
        over.abort();
        reader.close();
      });
      return reader;
    },
  };
}

export function texts(count: number, first = 0): string[] {
  return Array.from({ length: count }, (_, n) => `key/${first + n}`);
}

/** Reads until there are `count` texts, and then one more event, to detect duplicates. */
export async function readTexts(reader: ShardReader, count: number): Promise<string[]> {
  const found: string[] = [];
  for (let reads = 1; found.length < count; reads += 1) {
    const read = await reader.next(wait.signal);
    if (read.kind === 'records') found.push(...decodeTexts(read.records));
    if (reads > readsMax) throw new Error(`only ${found.length}: ${JSON.stringify(read)}`);
  }
  return [...found, ...decodeTexts((await nextEvent(reader)).records)];
}

/** Returns the next event, and ignores errors before it. */
export async function nextEvent(
  reader: ShardReader,
): Promise<Extract<ShardRead, { kind: 'records' }>> {
  for (let reads = 1; ; reads += 1) {
    const read = await reader.next(wait.signal);
    if (read.kind === 'records') return read;
    if (reads > readsMax) throw new Error(`no event: ${JSON.stringify(read)}`);
  }
}

/** Applies one fault to each of the first SubscribeToShard calls. */
export function inTurn(...faults: readonly Fault[]): FaultRule {
  const left = [...faults];
  return (action) => (action === 'SubscribeToShard' ? (left.shift() ?? null) : null);
}

/** A fault after a number of events. */
export function streamFault(events: number, end: StreamEnd): Fault {
  return { kind: 'stream', events, end };
}
