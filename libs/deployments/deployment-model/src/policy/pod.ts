/** The parsed pod template that the policy rules check, and the type of their results. */
import type { PodTemplate } from '@windlass/kube-model';
import { withoutDefaults } from '../pod/defaults.ts';
import { getMember } from '../pod/fields.ts';
import { withCurrentLocksVolume } from '../pod/locks.ts';
import { type Found, find } from './paths.ts';
import type { Violation } from './policy.ts';

export type Pod = {
  readonly annotations: readonly Found[];
  /** Without the defaults of Kubernetes, so that a rendered pod equals the live one. */
  readonly spec: Found;
  /** The container whose image the deployment's owner can always replace. */
  readonly main: Found | undefined;
  /** All containers: main, sidecar, init and ephemeral. */
  readonly containers: readonly Found[];
  readonly volumes: readonly Found[];
  /** The containers and volumes, by their joined paths. */
  readonly items: ReadonlyMap<string, Found>;
  /** How containers use a volume: as a mount, as a device, or as a file of variables. */
  readonly getMounts: (
    volume: Found | undefined,
  ) => readonly (Found & { readonly container: Found })[];
};

/**
 * A possible violation, which kept.ts may still allow. Its path is relative to the pod template.
 */
export type Finding = Found &
  Omit<Violation, 'field'> & {
    /**
     * `access`: the pod would get access to a cluster resource, such as a Secret, a volume or a
     * node.
     */
    readonly kind: 'access' | 'image' | 'pod-security';
  };

/** @param main the main container's name; falls back to the first container */
export function parsePod(template: PodTemplate, main: string): Pod {
  const { metadata } = template;
  // Both forms of the volume grant the same, so a pod that has one may get the other.
  const fields = withCurrentLocksVolume(template)['spec'];
  const spec = { path: ['spec'], value: withoutDefaults(fields, 'spec') };
  const containers = find(spec, 'containers|initContainers|ephemeralContainers.*');
  const volumes = find(spec, 'volumes.*');
  const mounts = containers.flatMap((container) =>
    ['volumeMounts|volumeDevices.*', 'env.*.valueFrom.fileKeyRef']
      .flatMap((pattern) => find(container, pattern))
      .map((mount) => ({ ...mount, container })),
  );
  const byVolume = Map.groupBy(
    mounts,
    ({ value }) => getMember(value, 'volumeName') ?? getMember(value, 'name'),
  );
  return {
    annotations: find({ path: ['metadata'], value: metadata }, 'annotations.*'),
    spec,
    main: containers.find(({ value }) => getMember(value, 'name') === main) ?? containers[0],
    containers,
    volumes,
    items: new Map([...containers, ...volumes].map((item) => [item.path.join(), item])),
    getMounts: (volume) =>
      (volume?.path[1] === 'volumes' && byVolume.get(getMember(volume.value, 'name'))) || [],
  };
}

/** The container or volume that contains this value. Undefined for a pod-level value. */
export function getItem({ items }: Pod, { path }: Found): Found | undefined {
  return items.get(path.slice(0, 3).join());
}

/** The containers that a value affects. A pod-level value is attributed to the main container. */
export function listUsers(pod: Pod, found: Found): readonly (Found | undefined)[] {
  const item = getItem(pod, found);
  if (found.path[1] !== 'volumes') return [item ?? pod.main];
  return pod.getMounts(item).map(({ container }) => container);
}
