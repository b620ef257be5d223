import { canonicalJson, parseQuantityNanos } from '@windlass/base';
import type { Quantities, Resources } from '../pod/index.ts';
import { toDeployment } from './deployment-manifest.ts';
import type { DeploymentSpec } from './types.ts';

/** For manifests that are only compared. */
export const nobody = {
  identifier: '',
  namespace: '',
  userId: '',
  userLabel: '',
  requestId: '',
  installation: '',
  revision: 0,
};

/** Whether both specs have the same pods, apart from the time of the last restart. */
export function runsTheSame(left: DeploymentSpec, right: DeploymentSpec): boolean {
  return podsKey(left) === podsKey(right);
}

/** The same text for all specs with the same pods. */
function podsKey(spec: DeploymentSpec): string {
  return canonicalJson(podsOf(spec));
}

function podsOf({ restartedAt: _restartedAt, ...spec }: DeploymentSpec) {
  const { tolerations = [] } = spec;
  // Kubernetes leaves out an empty value.
  const complete = tolerations.map((each) => ({ operator: 'Equal' as const, value: '', ...each }));
  return toDeployment({ ...withAmounts(spec), tolerations: complete }, nobody).spec.template;
}

type Sized = {
  readonly resources?: Resources | null;
  readonly initContainers?: readonly Sized[] | null;
};

/** A spec or an init container, with the same text for equal quantities. */
function withAmounts<Fields extends Sized>(fields: Fields): Fields {
  const { requests, limits } = fields.resources ?? {};
  return {
    ...fields,
    resources: { requests: amountsOf(requests), limits: amountsOf(limits) },
    initContainers: (fields.initContainers ?? []).map(withAmounts),
  };
}

/** Kubernetes writes 0.5 as 500m. */
function amountsOf(quantities: Quantities = {}) {
  const amounts = Object.entries(quantities).map(([name, text]) => [
    name,
    String(parseQuantityNanos(text)),
  ]);
  return Object.fromEntries(amounts);
}
