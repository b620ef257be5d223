import { create, type MessageInitShape } from '@bufbuild/protobuf';
import type { AcquireOutcome, LockSession } from '@windlass/lock-client/testing';
import { StatusResponseSchema } from '@windlass/proto/lock/v1/cluster';
import { describe, expect, it } from 'vitest';
import { checkAvailable, checkCaughtUp, checkRemaining, checkStatuses } from './check-cluster.ts';

const status = (fields: MessageInitShape<typeof StatusResponseSchema>) =>
  create(StatusResponseSchema, { term: 3n, leaderId: 1n, ...fields });
const leader = status({ memberId: 1n, role: 'leader', commitIndex: 50n, appliedIndex: 50n });
const follower = status({ memberId: 2n, role: 'follower', commitIndex: 50n, appliedIndex: 50n });

const rules = (violations: readonly { readonly rule: string }[]) =>
  violations.map(({ rule }) => rule);

describe('the nodes of a healed cluster', () => {
  it('pass if all of them follow the newest leader', () => {
    const old = status({ memberId: 3n, role: 'leader', term: 2n, leaderId: 1n });
    expect(
      checkStatuses(
        new Map([
          ['a', leader],
          ['b', follower],
          ['c', old],
        ]),
      ),
    ).toEqual([]);
  });

  it('fail if one does not respond, or follows another leader or none', () => {
    const stray = status({ memberId: 3n, role: 'follower', leaderId: 9n });
    const statuses = new Map([
      ['a', leader],
      ['b', null],
      ['c', stray],
    ]);
    expect(rules(checkStatuses(statuses))).toEqual(['node-unresponsive', 'no-leader']);
    expect(rules(checkStatuses(new Map([['b', follower]])))).toEqual(['no-leader']);
  });

  it('have applied what was committed some time ago', () => {
    const earlier = new Map([
      ['a', leader],
      ['b', null],
    ]);
    const later = new Map([
      ['a', leader],
      ['b', follower],
    ]);
    expect(checkCaughtUp(earlier, later)).toEqual([]);
    const behind = new Map([['b', status({ appliedIndex: 49n })]]);
    expect(rules(checkCaughtUp(earlier, behind))).toEqual(['node-behind']);
  });
});

describe('the locks of a healed cluster', () => {
  const requests = [{ key: 'k', kind: { mode: 'exclusive', limit: 0 } }] as const;
  const session = (outcome: AcquireOutcome): LockSession => ({
    ttlMs: 1_000,
    acquire: () => Promise.resolve(outcome),
    stopRenewing: () => Promise.resolve(),
    close: () => Promise.resolve(),
  });
  const granted = (token: number): AcquireOutcome => ({
    kind: 'granted',
    held: {
      token,
      remainingMs: () => 1_000,
      release: () => Promise.resolve({ kind: 'released' }),
    },
  });

  it('have no holders', () => {
    expect(checkRemaining([])).toEqual([]);
    expect(rules(checkRemaining([{ key: 'k', holders: 0, waiters: 1 }]))).toEqual(['stuck']);
  });

  it('can be taken, with a token higher than all others', async () => {
    expect(await checkAvailable(session(granted(8)), requests, 7)).toEqual([]);
    expect(rules(await checkAvailable(session(granted(7)), requests, 7))).toEqual([
      'token-decreased',
    ]);
    expect(rules(await checkAvailable(session({ kind: 'not-granted' }), requests, 7))).toEqual([
      'stuck',
    ]);
  });
});
