import { describe, expect, it } from 'vitest';
import { describeStuckPod, findNodeProblem, NodeReason } from './node-problems.ts';
import {
  buildPod,
  inTimeMs,
  markedByNodeController,
  overdueMs,
  ready,
} from './pods.test-support.ts';

const volumeConflict = '1 node(s) had volume node affinity conflict';

function buildPendingPod(rejections: string) {
  const message = `0/3 nodes are available: ${rejections}. preemption: 0/3 nodes are available.`;
  const unschedulable = { type: 'PodScheduled', status: 'False', message };
  return buildPod([unschedulable], { node: '', phase: 'Pending', volumeClaims: ['data'] });
}

describe('findNodeProblem', () => {
  it('reports a lost node, even if the pod is also stuck terminating', () => {
    const pod = buildPod(markedByNodeController, { isDeleted: true });
    expect(findNodeProblem(pod, overdueMs)?.reason).toBe(NodeReason.NotResponding);
  });

  it('gives a node a minute to confirm that a deleted pod has stopped', () => {
    const pod = buildPod(ready, { isDeleted: true });
    expect(findNodeProblem(pod, inTimeMs)).toBeNull();
    expect(findNodeProblem(pod, overdueMs)?.reason).toBe(NodeReason.StuckTerminating);
  });

  it('ignores a pending pod whose volume rules out no node', () => {
    expect(findNodeProblem(buildPendingPod('3 Insufficient cpu'), inTimeMs)).toBeNull();
  });

  it('names the lost node on which a volume was last used', () => {
    const lost = buildPod(markedByNodeController, { volumeClaims: ['data'] });
    expect(findNodeProblem(buildPendingPod(volumeConflict), inTimeMs, [lost])).toEqual({
      reason: NodeReason.VolumeUnreachable,
      message: expect.stringContaining('was last used on node a'),
    });
  });

  it("otherwise lists the scheduler's other reasons, except for taints", () => {
    const taint = '1 node(s) had untolerated taint {node.kubernetes.io/unreachable: }';
    const pod = buildPendingPod(`1 Insufficient cpu, ${taint}, ${volumeConflict}`);
    expect(findNodeProblem(pod, inTimeMs)?.message).toMatch(/ \(1 Insufficient cpu\)$/);
  });
});

describe('describeStuckPod', () => {
  it('ignores a pod on a lost node until the pod is deleted', () => {
    expect(describeStuckPod([buildPod(markedByNodeController)], overdueMs)).toBeNull();
  });

  it('advises on the first stuck pod, and counts the others', () => {
    const lost = buildPod(markedByNodeController, { isDeleted: true });
    const late = buildPod(ready, { isDeleted: true });
    expect(describeStuckPod([lost, late], overdueMs)).toMatch(/and 1 more.*Bring the node back/);
    expect(describeStuckPod([late], overdueMs)).toContain('Check the node');
  });
});
