/**
 * The locks part of the tour. One client takes a lock, and another one waits and gets it next. The
 * tokens tell the protected resource who holds the lock now. The tour leaves nothing behind.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createFencingGuard, createLockClient, type LockClient } from '@windlass/lock-client';
import { TourFailure } from './api.ts';

export type LocksTour = {
  readonly addresses: readonly string[];
  /** If there are several regions, the tour also takes a lock that covers all of them. */
  readonly hasRegions: boolean;
  /** CA certificate as a PEM file. Null for plain text. */
  readonly caFile: string | null;
  /** Shows a line as soon as it is ready. */
  readonly show: (step: Promise<string>) => Promise<void>;
};

const key = 'windlass-tour/invoice-42';
/** Long enough for an interrupted tour's locks to expire, or a new cluster's first grant. */
const waitMs = 30_000;
const preferredTtlMs = 10_000;
const queuedDeadlineMs = 10_000;
const pollMs = 20;

/** @throws TourFailure if the lock manager doesn't do what it should */
export async function tourLocks(tour: LocksTour): Promise<void> {
  const { addresses, caFile, hasRegions, show } = tour;
  const tls = caFile === null ? {} : { tls: { ca: readFileSync(caFile) } };
  const options = { addresses, preferredTtlMs, ...tls };
  await using ada = createLockClient({ ...options, clientName: 'tour: ada' });
  await using bob = createLockClient({ ...options, clientName: 'tour: bob' });
  const taking = ada.acquire(key, { waitMs });
  await show(taking.then(({ token }) => `ada acquired the lock ${key} (fencing token ${token})`));
  const first = await taking;

  const waiting = bob.acquire(key, { waitMs });
  // The error is handled where this is awaited. It may occur before that.
  waiting.catch(() => undefined);
  await show(untilQueued(ada));

  const releasedMs = performance.now();
  const handover = first.release().then(() => waiting);
  await show(handover.then(({ token }) => describeHandover(first.token, token, releasedMs)));
  const second = await handover;

  const guard = createFencingGuard();
  guard.check(second);
  if (guard.check(first)) {
    throw new TourFailure(`token ${first.token} was accepted after ${second.token}`);
  }
  await second.release();
  await show(
    Promise.resolve(
      `A late write by ada is rejected: token ${first.token} is lower than ${second.token}`,
    ),
  );
  if (!hasRegions) return;
  await using everywhere = createLockClient({ ...options, scope: 'global', clientName: 'tour' });
  const locked = everywhere.withLock(key, ({ token }) => Promise.resolve(token), { waitMs });
  await show(
    locked.then((token) => `Acquired the lock across all regions (fencing token ${token})`),
  );
}

async function untilQueued(client: LockClient): Promise<string> {
  const endMs = performance.now() + queuedDeadlineMs;
  for (;;) {
    const { waiterCount } = (await client.get(key)).lock;
    if (waiterCount > 0) return `bob is waiting for the lock (queue length: ${waiterCount})`;
    if (performance.now() > endMs) throw new TourFailure('the second client is not in the queue');
    await sleep(pollMs);
  }
}

function describeHandover(before: number, after: number, releasedMs: number): string {
  if (after <= before) throw new TourFailure(`token ${after} was granted after ${before}`);
  const took = Math.round(performance.now() - releasedMs);
  return `ada released the lock, and bob acquired it ${took} ms later (fencing token ${after})`;
}
