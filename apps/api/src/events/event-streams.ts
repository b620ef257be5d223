/**
 * Server-sent events: one stream per client. All streams share one reader of the activity feed.
 *
 * A resumed stream first reads the events that it missed from PostgreSQL, and holds back new ones.
 * Then it goes live. No event is lost, because the stream joins the feed before it reads. No event
 * is sent twice, because IDs that were already sent are skipped.
 */

import { PassThrough } from 'node:stream';
import { WindlassError } from '@windlass/errors';
import { withDeadline } from '@windlass/lifecycle';
import { isInScope, isNameOf, type Scope } from '@windlass/team-model';
import { type ActivityFilter, type ActivityRecord, type Journal } from '@windlass/team-store';
import type { Log, Metrics } from '@windlass/telemetry';
import { type Caller, getCurrentScope } from '../common/http/caller.ts';
import { toClaimant } from '../common/http/claimant.ts';
import { createSlots, describeLimit } from '../common/http/slots.ts';
import {
  getSentPreviewId,
  isPreviewClosed,
  type PreviewReader,
  previewClosed,
} from '../common/use-cases/open-preview.ts';
import type { ActivityFeed, Membership } from './activity-feed.ts';
import { activityFrame, gapFrame, heartbeatFrame, readyFrame } from './frames.ts';
import { endWithPreview } from './preview-stream.ts';

/** Records per read while catching up. */
const recordsPerPageMax = 200;
/** Maximum missed events per stream. The stream then ends, and the client resumes from there. */
const resumeEventsMax = 10_000;
/** Maximum events buffered while catching up. Beyond it, the stream ends; the client resumes. */
const pendingEventsMax = 10_000;
/** If this many bytes are unsent, the client is too slow. About 2,000 events. */
export const streamBufferBytesMax = 1_048_576;
/** A client that reads nothing for this long while catching up counts as disconnected. */
const stalledMs = 30_000;
/** Longest delay of a JavaScript timer. Later expiry times are capped. */
const timerMsMax = 2_147_483_647;

export type EventStreams = {
  /**
   * With `X-Preview-ID`, the stream only has the events of that preview, and ends with it.
   *
   * @param lastEventId where to resume; null: from now on
   * @throws WindlassError `rate-limited` if too many streams are open, `deadline` during an outage
   *   of PostgreSQL, `preview-closed`
   */
  readonly open: (
    caller: Caller,
    filter: ActivityFilter,
    lastEventId: string | null,
  ) => Promise<PassThrough>;
  /** Ends all streams, and rejects new ones. */
  readonly stop: () => void;
};

type EventStreamOptions = {
  readonly journal: Pick<Journal, 'readActivity'>;
  readonly feed: ActivityFeed;
  readonly previews: PreviewReader;
  readonly streamsMax: number;
  readonly streamsPerUserMax: number;
  readonly heartbeatMs: number;
  /** PostgreSQL must respond within this time when a stream is opened. */
  readonly joinDeadlineMs: number;
  readonly nowMs: () => number;
  readonly log: Log;
  readonly metrics: Metrics;
};

export function createEventStreams(options: EventStreamOptions): EventStreams {
  const { feed, previews, log } = options;
  const open = new Set<PassThrough>();
  const limits = { max: options.streamsMax, perUserMax: options.streamsPerUserMax };
  const slots = createSlots(limits);
  let stopped = false;
  const ended = options.metrics.counter(
    'event_streams_closed_total',
    'Event streams that were closed because the client was too slow, by reason.',
    ['reason'],
  );
  options.metrics.gauge('event_streams_open', 'Event streams that are open now.', [], (gauge) =>
    gauge.set(open.size),
  );
  const heartbeat = setInterval(() => {
    for (const stream of open) if (!stream.writableEnded) stream.write(heartbeatFrame);
  }, options.heartbeatMs);

  return {
    open: async (caller, filter, lastEventId) => {
      const id = getSentPreviewId(caller);
      if (id === undefined) return openStream(caller, filter, lastEventId);
      const since = (await previews.findPreview({ id }))?.createdAt;
      if (!since) throw previewClosed();
      const stream = await openStream(caller, { ...filter, since }, lastEventId);
      return endWithPreview(stream, () => isPreviewClosed(previews, caller));
    },
    stop: () => {
      stopped = true;
      clearInterval(heartbeat);
      for (const stream of open) stream.end();
    },
  };

  async function openStream(
    caller: Caller,
    filter: ActivityFilter,
    lastEventId: string | null,
  ): Promise<PassThrough> {
    if (stopped) throw stopping();
    const release = reserve(caller);
    const stream = new PassThrough();
    try {
      const client = createClient(options, stream, caller, filter, (reason) => {
        if (stream.destroyed) return;
        ended.inc({ reason });
        stream.destroy();
      });
      const membership = await withDeadline(
        (signal) => feed.join(client.receive, signal),
        options.joinDeadlineMs,
        'joining the activity feed',
      );
      if (stopped) {
        membership.leave();
        throw stopping();
      }
      open.add(stream);
      const expiry = endAt(stream, caller.expiresAtMs, options.nowMs);
      stream.once('close', () => {
        membership.leave();
        clearTimeout(expiry);
        open.delete(stream);
        release();
      });
      stream.write(readyFrame(lastEventId ?? membership.position));
      client.start(lastEventId).catch((error: unknown) => {
        log.warn('event_stream_failed', { user_id: caller.userId, error });
        stream.destroy();
      });
      return stream;
    } catch (error) {
      release();
      throw error;
    }
  }

  function reserve(caller: Caller): () => void {
    const slot = slots.take(toClaimant(caller, null));
    if (slot.ok) return slot.value;
    const detail = `Too many event streams are open. ${describeLimit(slot.error, limits)}`;
    throw new WindlassError('rate-limited', detail, { retryAfterMs: 5_000 });
  }
}

const sharedFrames = new WeakMap<ActivityRecord, Buffer>();

/** All streams get the same bytes, so that hundreds of unread streams don't each hold a copy. */
function getSharedFrame(record: ActivityRecord): Buffer {
  return sharedFrames.getOrInsertComputed(record, () => Buffer.from(activityFrame(record)));
}

function stopping(): WindlassError {
  return new WindlassError('unavailable', 'The server is shutting down.');
}

/**
 * The state of one stream: which events it gets, in which order, and whether it is too slow.
 *
 * @param cut closes the stream of a client that can't keep up
 */
function createClient(
  options: EventStreamOptions,
  stream: PassThrough,
  caller: Caller,
  filter: ActivityFilter,
  cut: (reason: 'slow' | 'behind') => void,
) {
  const { journal, feed } = options;
  const scopeNow = (): Scope => getCurrentScope(caller);
  const hasEnded = (): boolean => stream.destroyed || stream.writableEnded;
  /** IDs that were sent while catching up, and may also come from the feed. */
  const sent = new Set<string>();
  /** The new events that are held back while catching up. Null once the stream is live. */
  let pending: ActivityRecord[] | null = [];

  function sendNew(record: ActivityRecord): void {
    const wasAlreadySent = sent.delete(record.id);
    if (wasAlreadySent || !stream.writable) return;
    stream.write(getSharedFrame(record));
    if (stream.writableLength + stream.readableLength > streamBufferBytesMax) cut('slow');
  }

  /** Takes new events from the feed. */
  function receive(records: readonly ActivityRecord[]): void {
    if (!stream.writable) return;
    // The feed has missed events: they were deleted before it read them, or lost in a failover.
    if (records.length === 0) stream.write(gapFrame(null));
    const scope = scopeNow();
    for (const record of records) {
      if (matches(record, scope, filter)) sendOrHoldBack(record);
    }
  }

  function sendOrHoldBack(record: ActivityRecord): void {
    if (pending === null) sendNew(record);
    else if (pending.length < pendingEventsMax) pending.push(record);
    else cut('behind');
  }

  async function start(lastEventId: string | null): Promise<void> {
    if (lastEventId !== null) {
      const hasCaughtUp = await catchUp(lastEventId);
      if (!hasCaughtUp) return;
    }
    goLive();
    if (sent.size > 0) await forgetSentIds();
  }

  /** Sends the missed events, page by page. Returns false if the stream has ended meanwhile. */
  async function catchUp(lastEventId: string): Promise<boolean> {
    let position = lastEventId;
    while (sent.size < resumeEventsMax) {
      const page = await journal.readActivity(scopeNow(), filter, position, recordsPerPageMax);
      if (hasEnded()) return false;
      if (page.gap) stream.write(gapFrame(lastEventId));
      await sendMissed(page.items);
      if (hasEnded()) return false;
      const isLastPage = page.items.length < recordsPerPageMax;
      if (isLastPage) return true;
      position = page.lastId;
    }
    stream.end();
    return false;
  }

  /** Sends only as fast as the client reads, and stops if the stream ends. */
  async function sendMissed(records: readonly ActivityRecord[]): Promise<void> {
    for (const record of records) {
      // A slow client can take minutes for one page, and lose access in that time.
      if (!isInScope(scopeNow(), record)) continue;
      sent.add(record.id);
      const hasRoom = stream.write(activityFrame(record));
      if (!hasRoom) await drained(stream);
      if (hasEnded()) return;
    }
  }

  /** This must not wait for anything, or a new event could overtake those that were held back. */
  function goLive(): void {
    const heldBack = pending ?? [];
    pending = null;
    for (const record of heldBack) {
      if (isInScope(scopeNow(), record)) sendNew(record);
    }
  }

  /** Joining waits until the feed is up to date. After that, it can't deliver these IDs again. */
  async function forgetSentIds(): Promise<void> {
    const membership: Membership = await feed.join(() => undefined, null);
    membership.leave();
    sent.clear();
  }

  return { receive, start };
}

function matches(record: ActivityRecord, scope: Scope, filter: ActivityFilter): boolean {
  return (
    isInScope(scope, record) &&
    (filter.request === undefined || record.request === filter.request) &&
    (filter.kind === undefined || record.kind === filter.kind) &&
    (filter.identifier === undefined || isNameOf(filter.identifier, record)) &&
    (filter.since === undefined || record.at >= filter.since)
  );
}

/** Resolves when the stream accepts more data or is closed. Closes stalled streams. */
async function drained(stream: PassThrough): Promise<void> {
  await new Promise<void>((resolve) => {
    const timer = setTimeout(() => stream.destroy(), stalledMs);
    const done = () => {
      clearTimeout(timer);
      stream.off('drain', done);
      stream.off('close', done);
      resolve();
    };
    stream.once('drain', done);
    stream.once('close', done);
  });
}

/** Ends the stream when the token that opened it expires. */
function endAt(
  stream: PassThrough,
  expiresAtMs: number | null,
  nowMs: () => number,
): NodeJS.Timeout | undefined {
  if (expiresAtMs === null) return undefined;
  const delayMs = Math.max(0, Math.min(expiresAtMs - nowMs(), timerMsMax));
  return setTimeout(() => stream.end(), delayMs);
}
