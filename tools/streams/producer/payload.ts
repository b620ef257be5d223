/**
 * The content of a record, so that a check can count them: the run, the key, and a number for each
 * key, from 0 without gaps. It is JSON, so that any tool can read it.
 */
import { isObject } from '@windlass/base';

export type Payload = {
  readonly runId: string;
  readonly key: string;
  /** 0, 1, 2 … for each key of a run, in the order of the stream. */
  readonly number: number;
  /** The producer's wall clock when it made the record, to measure latencies on one machine. */
  readonly madeMs: number;
};

/** Has at least `bytesMin` bytes. The padding consists of dots. */
export function encodePayload(payload: Payload, bytesMin: number): Uint8Array {
  const { key, madeMs, number, runId } = payload;
  const bare = JSON.stringify({ run: runId, key, n: number, ms: madeMs, pad: '' });
  const missing = Math.max(0, bytesMin - Buffer.byteLength(bare));
  return Buffer.from(`${bare.slice(0, -2)}${'.'.repeat(missing)}"}`);
}

/** Null if it isn't from this producer. */
export function parsePayload(data: Uint8Array): Payload | null {
  const parsed = parseJson(Buffer.from(data).toString('utf8'));
  if (!isObject(parsed)) return null;
  const { run: runId, key, n: number, ms: madeMs } = parsed;
  if (typeof runId !== 'string' || typeof key !== 'string') return null;
  if (typeof number !== 'number' || typeof madeMs !== 'number') return null;
  return { runId, key, number, madeMs };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // A record from another program, which isn't JSON.
    return undefined;
  }
}
