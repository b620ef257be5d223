import type { Deployment } from '@windlass/kube-types';
import { readPod } from '../pod/index.ts';
import { type DeploymentSpec, readRolloutFields } from '../spec/index.ts';

/**
 * What a Deployment runs, without the defaults of Kubernetes. It leaves out `paused`, which a PUT can't have. Kubernetes
 * allows more than a spec does, so the caller must validate the result like a new spec.
 */
export function readSpec(
  { spec = { selector: {}, template: {} } }: Deployment,
  container: string,
): DeploymentSpec {
  const fields = Object.entries({
    ...readPod(spec.template, container),
    ...readRolloutFields(spec),
    replicas: spec.replicas ?? 1,
  }).filter(([, value]) => value !== null);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the caller validates it
  return Object.fromEntries(fields) as DeploymentSpec;
}
