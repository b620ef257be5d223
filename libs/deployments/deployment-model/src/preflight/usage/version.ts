import type { Container, Deployment, HttpRoute, Ingress } from '@windlass/kube-model';
import type { PlannedCall } from '../../changes/objects.ts';
import type { DeploymentIdentity, DeploymentSpec } from '../../spec/index.ts';
import type { ObjectName } from '../types.ts';

/** A deployment before or after a change. Its objects include what other tools have added. */
export type Version = {
  readonly identity: DeploymentIdentity;
  readonly spec: DeploymentSpec;
  readonly deployment: Deployment;
  readonly ingress: Ingress | null;
  readonly httpRoute: HttpRoute | null;
  /** The calls that lead to this version. Empty if it isn't the result of the change. */
  readonly calls: readonly PlannedCall[];
};

/** Includes the init containers. Jobs run a copy of this pod, so they use nothing else. */
export function listContainers({ spec }: Deployment): Container[] {
  const { containers = [], initContainers = [] } = spec?.template.spec ?? {};
  return [...containers, ...initContainers];
}

type Creation = Extract<PlannedCall, { verb: 'create' }>;

export function findCreation({ calls }: Version, { kind, name }: ObjectName): Creation | undefined {
  return calls
    .filter((call) => call.verb === 'create')
    .find((call) => call.kind === kind && call.name === name);
}
