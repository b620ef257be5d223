import type { Deployment } from '@windlass/kube-model';
import { readPod } from '../pod/index.ts';
import { withoutFiles } from '../spec/files.ts';
import { type DeploymentSpec, readRolloutFields } from '../spec/index.ts';

/**
 * Converts a live Deployment to a spec. Omits Kubernetes defaults, and `paused`, which a PUT can't
 * set. Kubernetes allows more than a spec does, so the caller must validate the result.
 */
export function readSpec(
  { spec = { selector: {}, template: {} } }: Deployment,
  container: string,
): DeploymentSpec {
  const fields = Object.entries({
    ...readPod(withoutFiles(spec.template, container), container),
    ...readRolloutFields(spec),
    replicas: spec.replicas ?? 1,
  }).filter(([, value]) => value !== null);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the caller validates it
  return Object.fromEntries(fields) as DeploymentSpec;
}
