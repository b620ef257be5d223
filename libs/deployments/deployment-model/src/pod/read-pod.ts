/** The inverse of to-pod.ts, for adoptions, exports and status. Changes aren't planned from it. */
import { canonicalJson, isObject } from '@windlass/base';
import type { PodTemplate } from '@windlass/kube-model';
import { withoutDefaults } from './defaults.ts';
import { podSecurityNames } from './field-names.ts';
import { compact, type Fields, split, toFields, toItems, unlessEmpty } from './fields.ts';
import { collapseLocks } from './locks.ts';
import { toPod } from './to-pod.ts';
import type { PodFields } from './types.ts';
import { isUserName } from './user-names.ts';

/**
 * Reads all fields of the template, except for Kubernetes defaults, reserved labels and
 * annotations, and the main container's name and position.
 *
 * @param main the main container's name; falls back to the first container
 */
export function readPod(template: PodTemplate, main: string): PodFields;
export function readPod({ metadata, spec }: PodTemplate, main: string): object {
  const { serviceAccount: _alias, resources, ...pod } = toFields(withoutDefaults(spec, 'spec'));
  const containers = toItems(pod['containers']).map(readContainer);
  const ours = containers.find(({ name }) => name === main) ?? containers[0] ?? {};
  const { name: _name, restartPolicy, securityContext, volumeMounts, ...flat } = ours;
  const [own, plain] = split(securityContext, podSecurityNames);
  const sidecars = containers.filter((each) => each !== ours);
  const initContainers = toItems(pod['initContainers']).map(readContainer);
  const lists = collapseLocks(
    {
      env: toItems(flat['env']),
      volumes: toItems(pod['volumes']),
      volumeMounts: toItems(volumeMounts),
    },
    [...sidecars, ...initContainers],
  );
  return compact({
    ...flat,
    ...pod,
    ...readVolumes(lists.volumes, lists.volumeMounts),
    env: lists.env,
    locks: lists.locks,
    containers: sidecars,
    initContainers,
    imagePullSecrets: toItems(pod['imagePullSecrets']).map(({ name }) => name),
    securityContext: unlessEmpty({ ...toFields(pod['securityContext']), ...plain }),
    containerSecurityContext: unlessEmpty(plain) ? unlessEmpty(own) : securityContext,
    containerRestartPolicy: restartPolicy,
    podResources: resources,
    // Windlass defaults to false, and Kubernetes to true. Writing an explicit true would restart
    // the pods.
    enableServiceLinks: pod['enableServiceLinks'] === true ? true : undefined,
    labels: readUserEntries(metadata?.labels),
    annotations: readUserEntries(metadata?.annotations),
  });
}

function readContainer({ env, resources, ...fields }: Fields): Fields {
  return compact({
    ...fields,
    env: toItems(env).map(readVariable),
    resources: unlessEmpty(toFields(resources)),
  });
}

function readVariable({ name, value = '', valueFrom }: Fields): Fields {
  if (!isObject(valueFrom)) return { name, value };
  const hasShorthand = 'secretKeyRef' in valueFrom || 'configMapKeyRef' in valueFrom;
  return hasShorthand ? { name, ...valueFrom } : { name, valueFrom };
}

/** Joins each volume with its mounts, unless that reorders one of the two lists, which would restart the pods. */
function readVolumes(volumes: readonly Fields[], volumeMounts: readonly Fields[]): Fields {
  const unmounted = volumes.filter(
    ({ name }) => !volumeMounts.some((each) => each['name'] === name),
  );
  const separate = { volumes, volumeMounts };
  const joined = [
    { volumes: [...volumeMounts.flatMap((mount) => join(mount, volumes)), ...unmounted] },
    { volumes: volumes.flatMap((volume) => join(volume, volumeMounts)) },
  ];
  const pod = canonicalJson(toPod(separate, ''));
  return joined.find((each) => canonicalJson(toPod(each, '')) === pod) ?? separate;
}

function join(volume: Fields, others: readonly Fields[]): readonly Fields[] {
  const namesakes = others.filter(({ name }) => name === volume['name']);
  return namesakes.length === 0 ? [volume] : namesakes.map((each) => ({ ...volume, ...each }));
}

function readUserEntries(entries: Fields = {}): Fields | undefined {
  return unlessEmpty(
    Object.fromEntries(Object.entries(entries).filter(([name]) => isUserName(name))),
  );
}
