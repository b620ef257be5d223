import { seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { LockError } from '../lock-error.ts';
import { AddressPlan } from './address-plan.ts';
import { brokenSuspicionMs, timeoutSuspicionMs } from './limits.ts';

const broken = new LockError('Unavailable', 'ECONNREFUSED');

function createPlan(addresses: readonly string[]): AddressPlan {
  return new AddressPlan(addresses, 0, seededRandom(1));
}

it('skips a node that has just failed, until it may be back', () => {
  const plan = createPlan(['a', 'b', 'c']);
  expect(plan.take(0).address).toBe('a');
  plan.failed(broken, 0, true);
  const next = [1, 1, 1, 1].map((nowMs) => plan.take(nowMs).address);
  expect(next).toEqual(['b', 'c', 'b', 'c']);
  expect(plan.take(timeoutSuspicionMs).address).toBe('a');
});

it('rotates through the nodes if all of them have failed', () => {
  const plan = createPlan(['a', 'b']);
  for (const address of ['a', 'b', 'a', 'b']) {
    expect(plan.take(0).address).toBe(address);
    plan.failed(broken, 0);
  }
});

it('reports why no node serves the session', () => {
  const plan = createPlan(['a', 'b']);
  const reasons = () => plan.reasons.map(({ address, error }) => `${address}: ${error.message}`);
  plan.take(0);
  expect(reasons()).toEqual(['a: no response yet']);
  plan.failed(broken, 0);
  plan.take(0);
  plan.redirected('', 0);
  expect(reasons()).toEqual(['a: ECONNREFUSED', 'b: no leader']);
  plan.take(0);
  plan.served();
  expect(reasons()).toEqual([]);
});

describe('if the leader is unreachable, the node that redirected to it', () => {
  const direct = (address: string) => ({ address, isForwarded: false });
  const through = (address: string) => ({ address, isForwarded: true });

  /** The only known node names a leader that can't be reached, until it may be back. */
  function cutOff() {
    const plan = createPlan(['a']);
    plan.take(0);
    plan.redirected('leader', 0);
    expect(plan.take(0)).toEqual(direct('leader'));
    // A wrong certificate is no reason to give up, because nothing was sent to the leader.
    expect(plan.blocked()).toBe(false);
    plan.failed(broken, 0);
    expect(plan.take(0)).toEqual(direct('a'));
    expect(plan.redirected('leader', 0)).toBeGreaterThan(0);
    expect(plan.take(brokenSuspicionMs)).toEqual(direct('a'));
    expect(plan.redirected('leader', brokenSuspicionMs)).toBe(0);
    return plan;
  }

  it('forwards the session', () => {
    const plan = cutOff();
    expect(plan.take(brokenSuspicionMs)).toEqual(through('a'));
    plan.served();
    // The next leader may be reachable.
    plan.failed(broken, 1_000);
    expect(plan.take(1_000)).toEqual(direct('a'));
    plan.redirected('next', 1_000);
    expect(plan.take(1_000)).toEqual(direct('next'));
  });

  it('forwards the session right after a timeout, because it may expire soon', () => {
    const plan = createPlan(['a']);
    plan.take(0);
    plan.redirected('leader', 0);
    plan.take(0);
    plan.failed(broken, 800, true);
    plan.take(800);
    expect(plan.redirected('leader', 800)).toBe(0);
    expect(plan.take(800)).toEqual(through('a'));
  });

  it('may fail to forward the session, so the leader is still retried', () => {
    const plan = cutOff();
    plan.take(brokenSuspicionMs);
    plan.failed(broken, brokenSuspicionMs);
    expect(plan.take(brokenSuspicionMs)).toEqual(direct('a'));
    plan.redirected('leader', brokenSuspicionMs);
    expect(plan.take(brokenSuspicionMs)).toEqual(direct('leader'));
  });

  it('may run an older version, and redirect again', () => {
    const plan = cutOff();
    plan.take(brokenSuspicionMs);
    plan.redirected('leader', brokenSuspicionMs);
    expect(plan.take(brokenSuspicionMs)).toEqual(direct('leader'));
  });

  it('forwards the session if the leader address leads back to it, as in a tunnel', () => {
    const plan = createPlan(['a']);
    plan.take(0);
    // It is asked again if the first attempt fails, for example during an election.
    for (const nowMs of [0, 1_000]) {
      plan.redirected('a', nowMs);
      expect(plan.take(nowMs)).toEqual(through('a'));
      plan.failed(broken, nowMs);
      expect(plan.take(nowMs)).toEqual(direct('a'));
    }
  });

  it('is not needed if only an open connection broke', () => {
    const plan = createPlan(['leader', 'a']);
    plan.take(0);
    plan.served();
    plan.failed(broken, 0);
    plan.take(0);
    plan.redirected('leader', brokenSuspicionMs);
    expect(plan.take(brokenSuspicionMs)).toEqual(direct('leader'));
  });
});
