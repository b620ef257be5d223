/** Plans changes of a deployment that was created as revision 1. */
import type { KubeObject } from '@windlass/kube-model';
import {
  applyMergePatch,
  type DeploymentIdentity,
  type DeploymentSpec,
  toDeployment,
} from '../../spec/index.ts';
import type { ClusterState, DesiredChange } from '../objects.ts';
import { planChange } from '../plan-change.ts';

export const identity: DeploymentIdentity = {
  identifier: 'web',
  adopted: null,
  namespace: 'default',
  userId: 'ada',
  userLabel: 'ada',
  requestId: 'r-1',
  installation: 'i-1',
  revision: 1,
};
export const adoptedIdentity: DeploymentIdentity = {
  ...identity,
  adopted: {
    name: 'web',
    container: 'web',
    uid: 'u-1',
    podHash: 'h-1',
    selectorLabels: {},
    managedBy: null,
  },
};
export const spec: DeploymentSpec = {
  image: 'nginx:1.27',
  replicas: 2,
  env: [{ name: 'MODE', value: 'fast' }],
  resources: { limits: { cpu: '1' } },
};

/** The object in the cluster, after edits by others: each is a JSON Merge Patch. */
export function live(desired: object | null, ...edits: readonly object[]): KubeObject {
  const version = { metadata: { uid: 'u-1', resourceVersion: '7' } };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it has metadata
  return [version, ...edits].reduce(applyMergePatch, desired) as KubeObject;
}

export type Change = Partial<DesiredChange> & { readonly patch: object | null };

type Exposed = Partial<Record<'service' | 'ingress', KubeObject | null | undefined>>;
export type State = Partial<ClusterState> & Exposed;

/** Objects without a name get this one. */
export function toDependents({ service, ingress }: Exposed, name = 'web') {
  const toList = (object?: KubeObject | null) =>
    object ? [{ ...object, metadata: { name, ...object.metadata } }] : [];
  return { Service: toList(service), Ingress: toList(ingress) };
}

/** Plans the second revision, after the first one was applied. */
export function plan(change: Change, { service, ingress, ...state }: State = {}) {
  return planChange(
    {
      identity: { ...identity, revision: 2 },
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the patches are valid
      spec: applyMergePatch(spec, change.patch ?? {}) as DeploymentSpec,
      operation: 'UPDATE',
      uid: 'u-1',
      applied: { revision: 1, spec },
      ...change,
    },
    {
      deployment: live(toDeployment(spec, identity)),
      dependents: toDependents({ service, ingress }),
      isRevisionOurs: true,
      autoscaler: null,
      formerTemplate: null,
      ...state,
    },
  );
}
