/** The verdict of a handler about a message, and the resulting decision. Pure. */
import { type BackoffPolicy, backoffDelayMs, type Random } from '@windlass/base';

export type Verdict =
  /** Done: removes the message. */
  | { readonly kind: 'ack' }
  /** Redelivers it after the delay. By default, the delay grows. */
  | { readonly kind: 'retry'; readonly reason: string; readonly delayMs?: number }
  /** Stores it as a dead letter, and removes it. */
  | { readonly kind: 'dead'; readonly reason: string };

export type Decision =
  | { readonly kind: 'ack' }
  | { readonly kind: 'retry'; readonly reason: string; readonly delayMs: number }
  | { readonly kind: 'dead'; readonly reason: string };

export type RetryPolicy = {
  /** Maximum number of deliveries before a message is dead-lettered, at least 1. */
  readonly deliveriesMax: number;
  readonly backoff: BackoffPolicy;
};

/**
 * Decides what to do after a verdict. A retry gets its delay. After the last delivery, it becomes a
 * dead letter.
 *
 * @param deliveries number of deliveries of the message, at least 1
 */
export function decide(
  verdict: Verdict,
  deliveries: number,
  policy: RetryPolicy,
  random: Pick<Random, 'next'>,
): Decision {
  if (verdict.kind !== 'retry') return verdict;
  if (deliveries >= policy.deliveriesMax) {
    return { kind: 'dead', reason: `failed after ${deliveries} deliveries: ${verdict.reason}` };
  }
  const delayMs = verdict.delayMs ?? backoffDelayMs(deliveries, policy.backoff, random);
  return { kind: 'retry', reason: verdict.reason, delayMs };
}
