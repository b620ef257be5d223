/** Plans a change of a deployment whose pods are ready, and runs the preflight check on the plan. */
import { assert } from '@windlass/base';
import type { KubeObject } from '@windlass/kube-model';
import { dependentRows } from '../../changes/dependents.ts';
import { planChange } from '../../changes/plan-change.ts';
import { identity, live } from '../../changes/testing/plan.ts';
import { type DeploymentSpec, operationChange, toDeployment } from '../../spec/index.ts';
import { type Preflight, preflight, type Referenced, type Surroundings } from '../index.ts';

export type Fields = Partial<DeploymentSpec>;

export type Situation = Partial<Omit<Surroundings, 'objects' | 'healthySpec'>> & {
  readonly objects?: Record<string, Referenced | null>;
  /** What others did to the deployment's objects, by kind: a merge patch, or null for a deletion. */
  readonly edits?: Record<string, object | null>;
  /** The objects that publish the running spec. By default, an Ingress. */
  readonly published?: readonly ('Ingress' | 'HTTPRoute')[];
  /** The setting GATEWAY. */
  readonly gateway?: string;
  readonly acceptedRisk?: string;
  /** Makes the change a rollback, and says which of the two specs was last healthy. */
  readonly rollback?: 'healthy now' | 'healthy then';
  /** The spec that was last healthy, if that isn't the running one. Null: there is none. */
  readonly healthy?: Fields | null;
  /** Makes it a partial change, such as that of `deploy`. */
  readonly patch?: Fields;
};

export type Case = [
  name: string,
  verdict: string,
  before: Fields,
  after: Fields,
  situation?: Situation,
];

export function judge(running: Fields, desired: Fields, situation: Situation = {}): Preflight {
  const { objects = {}, acceptedRisk = null, gateway = null } = situation;
  const before = { image: 'shop:1', replicas: 1, ...running };
  const after = { image: 'shop:2', replicas: 1, ...desired };
  const change = {
    ...toSpecChange(before, after, situation),
    identity: { ...identity, revision: 2 },
    operation: 'UPDATE' as const,
    uid: 'u-1',
    applied: { revision: 1, spec: before },
    acceptedRisk,
    settings: { gateway },
  };
  const state = toState(before, situation);
  const plan = planChange(change, state);
  assert(plan.kind === 'calls', 'the change has no obstacle');
  const surroundings = {
    nowMs: 1_000,
    storageClasses: { names: ['standard', 'fast'], defaultName: 'standard' },
    volumeClasses: [],
    ...situation,
    objects: new Map(Object.entries(objects)),
    healthySpec: chooseHealthySpec(before, after, situation),
  };
  return preflight({ change, state, calls: plan.calls }, surroundings);
}

function chooseHealthySpec(
  before: DeploymentSpec,
  after: DeploymentSpec,
  { rollback, healthy }: Situation,
): DeploymentSpec | null {
  if (healthy !== undefined) return healthy && { image: 'shop:0', replicas: 1, ...healthy };
  return rollback === 'healthy then' ? after : before;
}

function toSpecChange(
  before: DeploymentSpec,
  spec: DeploymentSpec,
  { rollback, patch }: Situation,
) {
  if (rollback) return operationChange('ROLLBACK', before, { spec, podHash: null, isNamed: true });
  return patch ? { spec: { ...before, ...patch }, patch } : { spec, patch: spec };
}

function toState(spec: DeploymentSpec, { edits = {}, published = ['Ingress'] }: Situation) {
  const { replicas } = spec;
  const status = { replicas, readyReplicas: replicas, updatedReplicas: replicas };
  const deployment = live(toDeployment(spec, identity), { status }, edits['Deployment'] ?? {});
  const ownerReferences = [{ kind: 'Deployment', name: 'web', uid: 'u-1', controller: true }];
  const dependents: Record<string, KubeObject[]> = {};
  for (const row of dependentRows) {
    const edit = edits[row.kind];
    const isAbsent = row.field === 'ingress' && !published.some((kind) => kind === row.kind);
    const rendered = row.render(withTargets(spec), identity, deployment, {
      gateway: 'edge/public',
    });
    const objects = edit === null || isAbsent ? [] : rendered;
    dependents[row.kind] = objects.map((each) =>
      live(each, { metadata: { ownerReferences } }, edit ?? {}),
    );
  }
  return { deployment, dependents, isRevisionOurs: true, autoscaler: null, formerTemplate: null };
}

/** Kubernetes fills in the targets of a Service. */
function withTargets(spec: DeploymentSpec): DeploymentSpec {
  const ports = spec.service?.ports.map((each) => ({ targetPort: each.port, ...each }));
  return ports ? { ...spec, service: { ...spec.service, ports } } : spec;
}

/** Such as `outage Secret/a` for a refusal, `warning ingress`, or `ok`. */
export function formatVerdict({ refusals, warnings }: Preflight): string {
  const refused = refusals.map((each) => `${'risk' in each ? each.risk : each.code} ${each.field}`);
  const warned = warnings.map(({ field }) => `warning ${field}`);
  const verdict = (refused.length > 0 ? refused : warned).join(', ');
  // A path's index depends on the spelling.
  return verdict.replaceAll(/(?:\.host|\.aliases|\.ports)[^,]*/g, '') || 'ok';
}
