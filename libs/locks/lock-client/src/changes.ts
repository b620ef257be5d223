/** What watch() and observe() report. Read next: follow.ts, which keeps their streams open. */
import { fromBinary } from '@bufbuild/protobuf';
import { LockService } from '@windlass/proto/lock/v1';
import { encodeMessage, getMethodPath, type NodeCalls } from './call-node.ts';
import { follow } from './follow.ts';
import type { LockError } from './lock-error.ts';
import { type LockEvent, toLockEvent } from './views.ts';

const { observe, watch } = LockService.method;

export type WatchOptions = {
  /** Only keys with this prefix. */
  readonly prefix?: string;
  /** Only events after this log index. Default: from when the watch reaches a node. */
  readonly afterIndex?: number;
  /** Ends the iteration. */
  readonly signal?: AbortSignal;
};

export type WatchItem =
  | {
      readonly kind: 'events';
      /** To continue after these events. */
      readonly index: number;
      readonly events: readonly LockEvent[];
    }
  /**
   * Events up to this index may be missing: the nodes no longer have them, or the watch couldn't
   * start at once. Read the locks again with list().
   */
  | { readonly kind: 'gap'; readonly index: number }
  /** No node has responded for 3 s, so locks may have changed. The index is 0 if none ever has. */
  | { readonly kind: 'stale'; readonly index: number; readonly error: LockError }
  /** Ends `stale`. The missed events are delivered, or reported as a gap. */
  | { readonly kind: 'current'; readonly index: number };

export type ObserveOptions = Pick<WatchOptions, 'signal'>;

/** The current leader, or none. */
export type ObservedLeader = {
  /** 0: there is no leader. */
  readonly term: number;
  readonly sessionId: number;
  readonly value: Uint8Array;
  readonly text: string;
};

export type Observation =
  /** Comes first, after each change, and after `stale` even if nothing has changed. */
  | (ObservedLeader & { readonly kind: 'current' })
  /**
   * No node has responded for 3 s, so the leader is unknown. It repeats the fields of the previous
   * item, if there was one, so code that ignores `kind` sees no change of leader.
   */
  | (Partial<ObservedLeader> & { readonly kind: 'stale'; readonly error: LockError });

/**
 * Events come in order, even if connections or nodes fail. Some may come twice after a reconnect.
 */
export async function* watchLocks(
  calls: NodeCalls,
  { afterIndex = 0, prefix = '', signal }: WatchOptions,
): AsyncGenerator<WatchItem, void, undefined> {
  const { scope } = calls;
  let index = afterIndex;
  let isStale = false;
  let attempts = 0;
  const request = () => {
    attempts += 1;
    return encodeMessage(watch.input, { prefix, afterIndex: BigInt(index), scope });
  };
  for await (const item of follow(calls, { path: getMethodPath(watch), request, signal })) {
    if (item.kind === 'stale') {
      if (!isStale) yield { ...item, index };
      isStale = true;
      continue;
    }
    const response = fromBinary(watch.output, item.bytes);
    const { events, gap } = response;
    // Without an index, the watch starts when a node responds, and misses the events before that.
    const hasStartedLate = index === 0 && (isStale || attempts > 1);
    index = Number(response.index);
    if (gap || hasStartedLate) yield { kind: 'gap', index };
    if (events.length > 0) yield { kind: 'events', index, events: events.map(toLockEvent) };
    const isHeartbeat = !gap && events.length === 0;
    if (isStale && isHeartbeat) {
      isStale = false;
      yield { kind: 'current', index };
    }
  }
}

/** A node catches up before it responds, so a reconnect never brings back a former leader. */
export async function* observeLeader(
  calls: NodeCalls,
  election: string,
  { signal }: ObserveOptions,
): AsyncGenerator<Observation, void, undefined> {
  let last: ObservedLeader | null = null;
  let isStale = false;
  const request = () => encodeMessage(observe.input, { election, scope: calls.scope });
  for await (const item of follow(calls, { path: getMethodPath(observe), request, signal })) {
    if (item.kind === 'stale') {
      isStale = true;
      yield { ...item, ...last };
      continue;
    }
    const leader = parseLeader(item.bytes);
    // Nodes repeat their last response as a heartbeat.
    const isRepeat = last !== null && isSameLeader(last, leader);
    if (isStale || !isRepeat) yield { kind: 'current', ...leader };
    last = leader;
    isStale = false;
  }
}

function parseLeader(bytes: Uint8Array): ObservedLeader {
  const { sessionId, term, value } = fromBinary(observe.output, bytes);
  const text = Buffer.from(value).toString('utf8');
  return { term: Number(term), sessionId: Number(sessionId), value, text };
}

function isSameLeader(left: ObservedLeader, right: ObservedLeader): boolean {
  return left.term === right.term && Buffer.compare(left.value, right.value) === 0;
}
