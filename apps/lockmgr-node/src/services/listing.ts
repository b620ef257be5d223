/** Lists a page of locks. Works in slices, so that it doesn't block the event loop. */
import { create } from '@bufbuild/protobuf';
import type { LockScan, LockView } from '@windlass/lock-machine';
import { type ListRequest, type ListResponse, ListResponseSchema } from '@windlass/proto/lock/v1';
import { invalidArgument } from '../base/lock-failure.ts';
import { type CallContext, type LockCalls, toLockFailure } from '../group/lock-calls.ts';
import { toLockMessage } from './lock-messages.ts';
import type { TokenAges } from './token-ages.ts';

const pageSizeDefault = 100;
const pageSizeMax = 1_000;

/** Size limit of a page, which must fit into 4 MiB. Further locks are on the next page. */
const pageBytesMax = 3 * 1024 * 1024;

/** Records read per turn: about 1 ms of work. */
const sliceRecords = 5_000;

/** @param showsSessions as for toLockMessage; default: false */
type ListLocks = (
  request: ListRequest,
  context: CallContext,
  showsSessions?: boolean,
) => Promise<ListResponse>;

/**
 * Reads one page at a time. Otherwise, hundreds of callers together would block the event loop, and
 * none of them would get its page before its deadline.
 */
export function createListing(calls: LockCalls, ages: TokenAges): ListLocks {
  let newest: Promise<unknown> = Promise.resolve();
  return async ({ pageSize, pageToken, prefix, waitedOnly }, context, showsSessions = false) => {
    if (pageSize > pageSizeMax) {
      throw invalidArgument(`page_size: must be at most ${pageSizeMax}, not ${pageSize}`);
    }
    const afterKey = decodePageToken(pageToken);
    const limit = pageSize === 0 ? pageSizeDefault : pageSize;
    const response = await calls.submit({ kind: 'barrier' }, context);
    if (response.kind !== 'barrier') throw toLockFailure(response);
    const reading = newest.then(() => {
      const { machine } = calls.runner().replica;
      return readPage(machine.scan(prefix, afterKey, limit, waitedOnly), context.signal);
    });
    newest = reading.catch(() => undefined);
    const { lastKey, views } = await reading;
    const shown = views.slice(0, countWithin(views));
    const lastShown = shown.length < views.length ? shown.at(-1)?.key : lastKey;
    return create(ListResponseSchema, {
      locks: shown.map((view) => toLockMessage(view.key, view, showsSessions, ages)),
      nextPageToken: Buffer.from(lastShown ?? '').toString('base64url'),
      index: BigInt(response.index),
    });
  };
}

async function readPage(scan: LockScan, signal: AbortSignal) {
  for (;;) {
    await new Promise<void>((resolve) => setImmediate(resolve));
    signal.throwIfAborted();
    const views = scan.step(sliceRecords);
    if (views !== null) return { views, lastKey: scan.lastKey };
  }
}

/** How many of the locks fit, at least one. */
function countWithin(page: readonly LockView[]): number {
  let bytes = 0;
  const end = page.findIndex((view) => {
    bytes += estimateViewBytes(view);
    return bytes > pageBytesMax;
  });
  return end === -1 ? page.length : Math.max(end, 1);
}

/** Maximum size of the numbers in a lock, holder or waiter. */
const numbersBytes = 64;

/** Estimated size in a message. Never too low. */
function estimateViewBytes({ holders, key, waiters }: LockView): number {
  let bytes = numbersBytes + 3 * key.length;
  for (const { clientName, identity } of [...holders, ...waiters]) {
    bytes += numbersBytes + 3 * (clientName.length + identity.length);
  }
  for (const { metadata } of holders) bytes += metadata.length;
  return bytes;
}

/** The last key of the previous page. */
function decodePageToken(pageToken: string): string {
  const key = Buffer.from(pageToken, 'base64url').toString('utf8');
  if (Buffer.from(key).toString('base64url') === pageToken) return key;
  throw invalidArgument('page_token: must be the next_page_token of the previous page');
}
