/**
 * Init containers are replaced as a list, because their order matters. This keeps what others have
 * added to them and a spec can't have.
 */
import type { Container, PodSpec } from '@windlass/kube-types';
import type { ContainerFields } from '../pod/index.ts';
import {
  containerName,
  type DeploymentIdentity,
  foreignInitParts,
  isSameInit,
  keptMount,
} from '../spec/index.ts';
import { withForeignItems } from './foreign-items.ts';

type Named = { readonly name?: string };

/**
 * The list that replaces the live one.
 *
 * @param replaced the names of the containers that the change removes or sets
 */
export function withForeignInit(
  wanted: readonly Container[],
  replaced: ReadonlySet<string>,
  pod: PodSpec,
  identity: DeploymentIdentity,
): readonly object[] {
  const live = pod.initContainers ?? [];
  const ours = wanted.map((container) => withForeignFields(container, pod, identity));
  const foreign = live.filter((container) => !replaced.has(nameOf(container)));
  return withForeignItems<Named>(ours, foreign, live, nameOf);
}

function withForeignFields(wanted: Container, pod: PodSpec, identity: DeploymentIdentity): Named {
  const main = containerName(identity);
  const live = pod.initContainers?.find(({ name }) => name === wanted.name);
  const foreign = live === undefined ? null : foreignInitParts(live, pod, main);
  if (live === undefined || foreign === null) return wanted;
  const others = Object.entries(live).filter(([name]) => !Object.hasOwn(specFields, name));
  // Its volumes may hold what the owner must not read. Only teams and admins adopt, and they may read all.
  if (!identity.adopted && !isSameInit(wanted, live, pod, main)) {
    return {
      ...Object.fromEntries(others.filter(([name]) => name !== 'volumeDevices')),
      ...wanted,
    };
  }
  const { env = [], volumeMounts = [] } = wanted;
  const lists = {
    env: withForeignItems<Named>(env, foreign.env, live.env ?? [], nameOf),
    volumeMounts: withForeignItems(
      volumeMounts.map((mount) => keptMount(mount, live.volumeMounts)),
      foreign.volumeMounts,
      live.volumeMounts ?? [],
      ({ mountPath }) => mountPath,
    ),
  };
  return {
    ...Object.fromEntries(others),
    ...wanted,
    ...Object.fromEntries(Object.entries(lists).filter(([, items]) => items.length > 0)),
  };
}

const specFields: Partial<Record<keyof ContainerFields, true>> = {
  name: true,
  image: true,
  command: true,
  args: true,
  env: true,
  envFrom: true,
  resources: true,
  volumeMounts: true,
  securityContext: true,
};

function nameOf({ name = '' }: Named): string {
  return name;
}
