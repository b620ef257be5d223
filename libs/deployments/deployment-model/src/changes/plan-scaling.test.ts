import type { KubeObject } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import {
  applyMergePatch,
  checkSpec,
  type DeploymentSpec,
  operationChange,
  rebaseSpec,
  settleReplicas,
  toDeployment,
} from '../spec/index.ts';
import type { ClusterState } from './objects.ts';
import { planPut } from './plan-put.ts';
import { autoscalerRow, budgetRow } from './scaling-rows.ts';
import { identity, live, plan, spec } from './testing/plan.ts';

const autoscale = { min: 2, max: 10, cpu: 70 };
const disruptionBudget = { maxUnavailable: 1 };
const scaled: DeploymentSpec = { ...spec, autoscale, disruptionBudget };
const owner = { metadata: { ownerReferences: [{ kind: 'Deployment', uid: 'u-1' }] } };
const deployment = live(toDeployment(scaled, identity), { spec: { replicas: 7 } });
const autoscaler = live(autoscalerRow.render(scaled, identity, deployment)[0] ?? {}, owner);
const budget = live(budgetRow.render(scaled, identity, deployment)[0] ?? {}, owner);
const dependents = { HorizontalPodAutoscaler: [autoscaler], PodDisruptionBudget: [budget] };

function planned(patch: object, state: Partial<ClusterState> = {}, before = scaled) {
  const desired = applyMergePatch(before, patch) as DeploymentSpec;
  const change = { patch, spec: desired, applied: { revision: 1, spec: before } };
  return plan(change, { deployment, dependents, ...state });
}

function after(object: KubeObject, index: number, result: ReturnType<typeof planned>): unknown {
  const call = result.kind === 'calls' ? result.calls[index] : undefined;
  return call?.verb === 'patch' ? applyMergePatch(object, call.patch) : null;
}

describe('an autoscaler', () => {
  it.each([
    [{ image: 'b' }, 7],
    [{ autoscale: { ...autoscale, min: 8 } }, 8],
    [{ autoscale: { ...autoscale, max: 4 } }, 4],
    [{ autoscale: null, replicas: 2 }, 2],
    [{ replicas: 0 }, 0],
  ])('that has set 7 replicas has, after %j, %i', (patch, replicas) => {
    expect(after(deployment, 0, planned(patch))).toHaveProperty('spec.replicas', replicas);
  });

  it.each([7, 3])('leaves the %i replicas that the quota has counted', (liveReplicas) => {
    const patch = { autoscale: null };
    const removal = settleReplicas({ spec: scaled, liveReplicas }, { spec, patch });
    // An earlier change in the queue has failed.
    const desired = rebaseSpec(scaled, 'UPDATE', removal);
    const change = { patch, spec: desired, applied: { revision: 1, spec: scaled } };
    const result = plan(change, { deployment, dependents });
    expect(desired.replicas).toBe(liveReplicas);
    expect(after(deployment, 0, result)).toHaveProperty('spec.replicas', liveReplicas);
  });

  it('starts a new Deployment at min', () => {
    const result = planned({}, { deployment: null, dependents: {} }, { ...scaled, replicas: 5 });
    expect(result).toHaveProperty('calls.0.object.spec.replicas', 2);
  });

  it('is deleted after the other calls', () => {
    const calls = ['patch', 'patch', 'delete'].map((verb) => ({ verb }));
    expect(planned({ autoscale: null })).toMatchObject({ calls });
  });

  it('keeps the metrics of others', () => {
    const memory = { type: 'Resource', resource: { name: 'memory' } };
    const edited = live(autoscaler, { spec: { metrics: [memory] } });
    const state = { dependents: { HorizontalPodAutoscaler: [edited] } };
    expect(after(edited, 1, planned({ autoscale }, state))).toMatchObject({
      spec: { metrics: [{ resource: { name: 'cpu' } }, memory] },
    });
  });

  it('is replaced by the replicas of a PUT, even if the stored number is the same', () => {
    const state = { last: scaled, applied: scaled, hasFailed: false, open: [], seen: null };
    expect(planPut(spec, state)?.patch).toMatchObject({ autoscale: null, replicas: 2 });
  });

  it('stays in a plain rollback, unless the pods lose their CPU request', () => {
    const back = (target: DeploymentSpec) =>
      operationChange('ROLLBACK', scaled, { spec: target, podHash: null, isNamed: false }).spec;
    expect(back(spec)).toEqual(scaled);
    const bare = { image: 'a', replicas: 2 };
    expect(back(bare)).toEqual({ ...bare, disruptionBudget });
  });
});

describe('a disruption budget', () => {
  it('replaces a minimum that others have set', () => {
    const edited = live(budget, { spec: { maxUnavailable: null, minAvailable: 9 } });
    const result = planned({ disruptionBudget }, { dependents: { PodDisruptionBudget: [edited] } });
    expect(after(edited, 1, result)).toHaveProperty('spec', Reflect.get(budget, 'spec'));
  });

  const key = 'app.kubernetes.io/name';
  it.each([
    [{}, 'obstacle'],
    [{ matchLabels: { [key]: 'web' } }, 'obstacle'],
    [{ matchExpressions: [{ key, operator: 'NotIn', values: ['shop'] }] }, 'obstacle'],
    [{ matchLabels: { [key]: 'shop' } }, 'calls'],
    [{ matchExpressions: [{ key, operator: 'DoesNotExist' }] }, 'calls'],
    [undefined, 'calls'],
  ])('next to one with the selector %j gives: %s', (selector, kind) => {
    const neighbors = { PodDisruptionBudget: [live({ spec: { selector } })] };
    expect(planned({ disruptionBudget }, { dependents: {}, neighbors }).kind).toBe(kind);
  });
});

const sidecar = { name: 'proxy', image: 'proxy:1' };
it.each([
  [{ resources: null }, ['resources.requests.cpu']],
  [{ resources: { requests: { cpu: '0' } } }, ['resources.requests.cpu']],
  [{ containers: [sidecar] }, ['containers[0].resources.requests.cpu']],
  [{ initContainers: [sidecar] }, []],
  [{ containers: [sidecar], podResources: { requests: { cpu: '1' } } }, []],
  [{ autoscale: { max: 1 } }, ['autoscale.max']],
  ...[0, '0%', '101%'].map((maxUnavailable): [object, string[]] => [
    { disruptionBudget: { maxUnavailable } },
    ['disruptionBudget.maxUnavailable'],
  ]),
])('a spec with an autoscaler, a budget and %j has problems in %j', (patch, fields) => {
  const problems = checkSpec(applyMergePatch(scaled, patch) as DeploymentSpec);
  expect(problems.map(({ field }) => field)).toEqual(fields);
});
