/**
 * The time until which the session is guaranteed to be alive: when the last acknowledged frame was
 * SENT, plus the TTL, minus a margin for clock drift. No other message extends it.
 */
import { responseTimeoutMaxMs, responseTimeoutMs, unacknowledgedFramesMax } from './limits.ts';

export class SessionDeadline {
  #frames: number[] = [];
  /** When the frame at the same index was sent. */
  #sentMs: number[] = [];
  /** All frames before this index are acknowledged. */
  #first = 0;
  /** When the newest acknowledged frame was sent. */
  #renewedMs = Number.NEGATIVE_INFINITY;

  /** Call this when a frame is sent. */
  sent(frame: number, nowMs: number): void {
    // It counts as sent with the frame before it. That is earlier, and therefore safe.
    if (this.#frames.length - this.#first >= unacknowledgedFramesMax) return;
    this.#frames.push(frame);
    this.#sentMs.push(nowMs);
  }

  /** The node confirmed the session after it received this frame. */
  acknowledged(frame: number): void {
    let sentMs = this.#renewedMs;
    let first = this.#first;
    for (; (this.#frames[first] ?? Number.POSITIVE_INFINITY) <= frame; first += 1) {
      sentMs = this.#sentMs[first] ?? sentMs;
    }
    this.#first = first;
    if (sentMs > this.#renewedMs) this.#renewedMs = sentMs;
    if (first === this.#frames.length) this.#forget();
    else if (first > unacknowledgedFramesMax) this.#dropAcknowledged();
  }

  /** The stream has closed, so its frames won't be acknowledged any more. */
  streamLost(): void {
    this.#forget();
  }

  /** Call this for a new session, about which nothing is known yet. */
  reset(): void {
    this.#forget();
    this.#renewedMs = Number.NEGATIVE_INFINITY;
  }

  /** When the oldest frame without an acknowledgement was sent; Infinity if there is none. */
  get waitingSinceMs(): number {
    return this.#sentMs[this.#first] ?? Number.POSITIVE_INFINITY;
  }

  /** The session is only guaranteed until this time. -Infinity before the first acknowledgement. */
  endMs(ttlMs: number): number {
    return this.#renewedMs + ttlMs - clockMarginMs(ttlMs);
  }

  #dropAcknowledged(): void {
    this.#frames = this.#frames.slice(this.#first);
    this.#sentMs = this.#sentMs.slice(this.#first);
    this.#first = 0;
  }

  #forget(): void {
    this.#frames.length = 0;
    this.#sentMs.length = 0;
    this.#first = 0;
  }
}

/** 1 % + 50 ms. Below a TTL of 1 s, the 50 ms shrink, or no time would be left to renew. */
function clockMarginMs(ttlMs: number): number {
  return ttlMs * 0.01 + Math.min(50, ttlMs / 20);
}

/**
 * When to notify the holders. This is before the deadline, because timers can be some milliseconds
 * late, and the holders need a moment to stop.
 */
export function getNotifyAtMs(endMs: number, ttlMs: number): number {
  return endMs - ttlMs / 20;
}

/** The response timeout after this many consecutive timeouts. `ttlMs` is 0 without a session. */
export function getResponseTimeoutMs(timeouts: number, ttlMs: number): number {
  // With a session, there must be time to try other nodes before it ends.
  const sessionMaxMs = ttlMs === 0 ? Infinity : Math.max(responseTimeoutMs, ttlMs / 4);
  return Math.min(
    responseTimeoutMs * 2 ** Math.min(timeouts, 10),
    sessionMaxMs,
    responseTimeoutMaxMs,
  );
}

/**
 * Maximum time between two frames. Three can be lost before the session is in danger. The lock
 * manager writes a log entry if a session is idle for a quarter of its TTL, so this is shorter.
 */
export function renewalIntervalMs(ttlMs: number): number {
  return ttlMs / 5;
}
