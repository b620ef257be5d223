import { describe, expect, it } from 'vitest';
import { isOnLostNode } from './lost-nodes.ts';
import {
  buildPod,
  evictedByTaint,
  inTimeMs,
  lostAt,
  markedByNodeController,
  overdueMs,
  ready,
  starting,
} from './pods.test-support.ts';

describe('a pod shows that its node is lost', () => {
  it('if the node controller has marked it as not ready', () => {
    expect(isOnLostNode(buildPod(markedByNodeController), inTimeMs)).toBe(true);
  });

  it('but not if the kubelet gives a reason, such as a readiness gate', () => {
    const gated = buildPod([
      { type: 'Ready', status: 'False', reason: 'ReadinessGatesNotReady' },
      { type: 'ContainersReady', status: 'True' },
    ]);
    expect(isOnLostNode(gated, inTimeMs)).toBe(false);
  });

  it('but not after it has ended', () => {
    const failed = buildPod(markedByNodeController, { phase: 'Failed' });
    expect(isOnLostNode(failed, inTimeMs)).toBe(false);
  });

  it('if a taint has evicted it, and the node is late in confirming that', () => {
    const evicted = buildPod(evictedByTaint, { isDeleted: true });
    expect(isOnLostNode(evicted, inTimeMs)).toBe(false);
    expect(isOnLostNode(evicted, overdueMs)).toBe(true);
  });
});

describe('a pod that shows nothing itself', () => {
  const others = [buildPod(markedByNodeController)];

  it('is lost with another pod on the same node', () => {
    expect(isOnLostNode(buildPod(starting), inTimeMs)).toBe(false);
    expect(isOnLostNode(buildPod(starting), inTimeMs, others)).toBe(true);
  });

  it.each([
    ['is on another node', buildPod(starting, { node: 'b' })],
    ['is ready', buildPod(ready)],
    ['has ended', buildPod(starting, { phase: 'Succeeded' })],
    ['was created since the loss', buildPod(starting, { creationTimestamp: lostAt })],
  ])('is not lost if it %s', (_, pod) => {
    expect(isOnLostNode(pod, inTimeMs, others)).toBe(false);
  });
});
