import { type Deployment, isManaged, type Pod, type PodTemplate } from '@windlass/kube-model';
import { jobLabelNames } from '../jobs/index.ts';
import { toPod } from '../pod/index.ts';
import { listVolumeClaimNames } from '../policy/index.ts';
import { type DeploymentSpec, readOwnership } from '../spec/index.ts';

type Others = {
  readonly specs: readonly { readonly identifier: string; readonly spec: DeploymentSpec }[];
  readonly workloads: readonly Deployment[];
  readonly pods: readonly Pod[];
};

/** Who needs a volume claim once the Deployment `own` is deleted, such as `pod backup`. */
export function listVolumeClaimUsers(
  claim: string,
  own: string,
  { specs, workloads, pods }: Others,
): string[] {
  const mounts = (pod: PodTemplate = {}) => listVolumeClaimNames(pod).includes(claim);
  const lists = (spec: DeploymentSpec) => spec.volumeClaims?.some(({ name }) => name === claim);
  // The pods of a deleted deployment and its jobs outlive it for a moment.
  const isLeftOver = ({ metadata }: Pod) => {
    const { [jobLabelNames.request]: request, 'pod-template-hash': hash } = metadata.labels ?? {};
    if (request) return !workloads.some((w) => readOwnership(w.metadata).requestId === request);
    const isOf = (name = '') => metadata.ownerReferences?.[0]?.name === `${name}-${hash}`;
    const isOurs = isOf(own) || (hash && isManaged(metadata));
    return isOurs && !workloads.some((each) => isOf(each.metadata.name));
  };
  const users = [
    ...specs
      .filter(({ spec }) => lists(spec) || mounts(toPod(spec, '')))
      .map(({ identifier }) => `deployment ${identifier}`),
    ...workloads.flatMap((w) => (mounts(w.spec?.template) ? `Deployment ${w.metadata.name}` : [])),
    ...pods.flatMap((pod) => (mounts(pod) && !isLeftOver(pod) ? `pod ${pod.metadata.name}` : [])),
  ];
  return [...new Set(users)].toSorted();
}
