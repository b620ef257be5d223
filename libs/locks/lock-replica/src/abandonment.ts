/** Answers all waiting clients when a leadership ends. The outcome of their requests is unknown. */
import { LockCode } from '@windlass/lock-wire';
import type { RaftStatus } from '@windlass/raft';
import type { ReadWaiter } from './batch.ts';
import type { Leader } from './leader.ts';
import type { Outbox } from './outbox.ts';
import type { Routes } from './routes.ts';
import type { CallId } from './types.ts';

/** Answers everything that waits. The caller redirects the streams to the next leader. */
export function abandon(
  leader: Leader,
  { commit, configuration, term }: Pick<RaftStatus, 'commit' | 'configuration' | 'term'>,
  routes: Routes,
  outbox: Outbox,
  leaderAddress: string,
): void {
  for (const batch of leader.abandoned()) {
    for (const read of batch.reads) giveUpRead(read, outbox, leaderAddress);
    for (const waiter of batch.openWaiters.values()) {
      if (waiter.kind === 'call') reject(waiter.call, outbox, leaderAddress);
    }
    for (const call of batch.forceReleases) reject(call, outbox, leaderAddress);
  }
  for (const reads of leader.reads.values()) {
    for (const read of reads) giveUpRead(read, outbox, leaderAddress);
  }
  // A leader that is removed steps down as soon as its removal is committed. While the term is the
  // same, no committed change is undone.
  const isSettled = term === leader.term && configuration.outgoing.length === 0;
  for (const { call, index } of leader.membershipCalls) {
    if (isSettled && index <= commit) outbox.answer(call, { kind: 'members', configuration });
    else reject(call, outbox, leaderAddress);
  }
  for (const call of routes.takeCalls()) reject(call, outbox, leaderAddress);
}

export function giveUpRead(read: ReadWaiter, outbox: Outbox, leaderAddress: string): void {
  // Renewals of a stream need no answer: they end with the stream.
  if ('call' in read) reject(read.call, outbox, leaderAddress);
}

function reject(call: CallId, outbox: Outbox, leaderAddress: string): void {
  const message = 'the leadership ended before the outcome was known';
  outbox.reject(call, LockCode.Unavailable, message, leaderAddress);
}
