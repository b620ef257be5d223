/** Splits the bytes of a watch into lines, and parses lines as events. No I/O. */
import { fail, ok, type Result } from '@windlass/base';
import type { KubeObject, KubeStatus } from '@windlass/kube-model';
import { type CallSubject, errorFromStatus, type KubeError } from './kube-error.ts';

export type WatchedObject = {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly object: KubeObject;
};

export type WatchProgress =
  | { readonly type: 'changed' | 'deleted'; readonly watched: WatchedObject }
  /** There were no other events up to this version. */
  | { readonly type: 'bookmark'; readonly resourceVersion: string };

/** With an error, the API server ends the watch. */
export type WatchEvent = WatchProgress | { readonly type: 'error'; readonly error: KubeError };

/** The line isn't a watch event: it was truncated, or comes from a proxy. */
export type MalformedLine = { readonly message: string };

/** Maximum line length. etcd allows 1.5 MiB per object by default, and JSON escapes double it. */
const lineBytesMax = 4 * 1024 * 1024;

const newline = 0x0a;

/**
 * Takes chunks from the socket, split anywhere, and returns complete lines. Keeps the text after
 * the last line break. If the stream ends there, that text is dropped.
 */
export function createLineSplitter(
  bytesMax: number = lineBytesMax,
): (chunk: Buffer) => Result<readonly string[], MalformedLine> {
  let pending: Buffer[] = [];
  let pendingBytes = 0;
  return (chunk) => {
    const lines: string[] = [];
    let start = 0;
    for (let end = chunk.indexOf(newline); end !== -1; end = chunk.indexOf(newline, start)) {
      const tail = chunk.subarray(start, end);
      const line = pendingBytes === 0 ? tail : Buffer.concat([...pending, tail]);
      pending = [];
      pendingBytes = 0;
      start = end + 1;
      if (line.length > bytesMax) return tooLong(bytesMax);
      if (line.length > 0) lines.push(line.toString('utf8'));
    }
    if (start < chunk.length) {
      pending.push(chunk.subarray(start));
      pendingBytes += chunk.length - start;
    }
    return pendingBytes > bytesMax ? tooLong(bytesMax) : ok(lines);
  };
}

function tooLong(bytesMax: number): Result<never, MalformedLine> {
  return fail({ message: `a line of the watch is longer than ${bytesMax} bytes` });
}

/** The event as received, so all fields must be checked first. */
type RawEvent = {
  readonly type?: unknown;
  readonly object?: (Partial<KubeObject> & KubeStatus) | null;
} | null;

/** Returns null for an unknown type of event, because newer servers may send more types. */
export function parseWatchLine(
  subject: CallSubject,
  line: string,
): Result<WatchEvent | null, MalformedLine> {
  let raw: RawEvent;
  try {
    raw = JSON.parse(line);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return fail({ message: 'a line of the watch is not JSON' });
  }
  const object = raw?.object;
  if (typeof raw?.type !== 'string' || typeof object !== 'object' || object === null) {
    return fail({ message: 'a line of the watch is not an event' });
  }
  switch (raw.type) {
    case 'ADDED':
    case 'MODIFIED':
      return withObject('changed', object);
    case 'DELETED':
      return withObject('deleted', object);
    case 'BOOKMARK': {
      const resourceVersion = object.metadata?.resourceVersion;
      if (!resourceVersion) return fail({ message: 'a bookmark without a resource version' });
      return ok({ type: 'bookmark', resourceVersion });
    }
    case 'ERROR': {
      const fallback = { retryAfterMs: null, text: 'the watch ended with an error' };
      const error = errorFromStatus(subject, 500, object, fallback);
      return ok({ type: 'error', error });
    }
    default:
      return ok(null);
  }
}

/** Reads a list's item or an event's object. Null if a field is missing. */
export function toWatchedObject(object: Partial<KubeObject>): WatchedObject | null {
  const { metadata } = object;
  const { namespace = '', name, uid, resourceVersion } = metadata ?? {};
  if (!metadata || !name || !uid || !resourceVersion) return null;
  return { namespace, name, uid, resourceVersion, object: { ...object, metadata } };
}

function withObject(
  type: 'changed' | 'deleted',
  object: Partial<KubeObject>,
): Result<WatchEvent, MalformedLine> {
  const watched = toWatchedObject(object);
  if (watched === null) return fail({ message: 'an event without name, uid or resource version' });
  return ok({ type, watched });
}
