import { v5, v7 } from 'uuid';

/**
 * A version 7 UUID. These sort by time, so new rows go to the end of an index. Takes no options, so
 * that it can be a callback.
 */
export function newUuid(): string {
  return v7();
}

/**
 * Like `newUuid`, but the result sorts after another version 7 UUID, even within one millisecond,
 * or if that one comes from a clock that is ahead.
 */
export function newUuidAfter(earlier: string): string {
  const earlierMs = Number.parseInt(earlier.slice(0, 8) + earlier.slice(9, 13), 16);
  return v7({ msecs: Math.max(Date.now(), earlierMs + 1) });
}

/** Unlike `validate` of uuid, accepts any version and variant, as PostgreSQL does. */
export function isUuid(text: string): boolean {
  return /^[0-9a-f]{8}-(?:[0-9a-f]{4}-){3}[0-9a-f]{12}$/i.test(text);
}

/** 12 hex digits of a SHA-1 hash, for the names of objects. Not for secrets. It must never change. */
export function toShortHash(text: string): string {
  return v5(text, v5.URL).replace('-', '').slice(0, 12);
}
