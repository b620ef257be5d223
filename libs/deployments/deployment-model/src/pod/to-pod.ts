/** Moves the flat fields of a spec to their places in a pod template. read-pod.ts does the reverse. */
import { isObject } from '@windlass/base';
import type { PodTemplate, WithFields } from '@windlass/kube-model';
import { containerNames, mountNames, podNames, podSecurityNames } from './field-names.ts';
import {
  compact,
  type Fields,
  indexItems,
  split,
  toFields,
  toItems,
  unlessEmpty,
} from './fields.ts';
import { expandLocks } from './locks.ts';
import type { PodFields } from './types.ts';

/**
 * Values are copied unchanged, so this also renders a patch. Nulls pass through, except for maps
 * and lists that other tools also write to: the merge removes only our entries from those.
 *
 * @param main the main container's name
 */
export function toPod(fields: PodFields, main: string): WithFields<PodTemplate, 'spec'>;
export function toPod(fields: Fields, main: string): Fields;
export function toPod(given: Fields, main: string): object {
  const fields = expandLocks(given);
  const {
    containerSecurityContext: containerContext,
    imagePullSecrets,
    serviceAccountName,
  } = fields;
  const [podSecurity, containerSecurity] = split(fields['securityContext'], podSecurityNames);
  const volumes = toItems(fields['volumes']);
  const mounts = volumes.filter((volume) => 'mountPath' in volume);
  const container = {
    ...split(fields, containerNames)[0],
    name: main,
    restartPolicy: fields['containerRestartPolicy'],
    securityContext: isObject(containerContext)
      ? { ...containerSecurity, ...containerContext }
      : unlessEmpty(containerSecurity),
    volumeMounts: [
      ...mounts.map((volume) => split(volume, mountNames)[0]),
      ...toItems(fields['volumeMounts']),
    ],
  };
  return {
    metadata: compact({
      labels: unlessEmpty(toFields(fields['labels'])),
      annotations: unlessEmpty(toFields(fields['annotations'])),
    }),
    spec: compact({
      ...split(fields, podNames)[0],
      containers: [container, ...toItems(fields['containers'])].map(toContainer),
      initContainers: toItems(fields['initContainers']).map(toContainer),
      volumes: [...indexItems(volumes, 'name').values()].map(withoutMount),
      imagePullSecrets: Array.isArray(imagePullSecrets)
        ? imagePullSecrets.map((name: unknown) => ({ name }))
        : undefined,
      securityContext: unlessEmpty(podSecurity),
      resources: fields['podResources'],
      // Kubernetes restores the field from this deprecated alias, so both must be removed together.
      serviceAccount: serviceAccountName,
    }),
  };
}

function toContainer({ env, ports, ...fields }: Fields): Fields {
  return compact({
    ...fields,
    env: toItems(env).map(toVariable),
    // The protocol is part of a port's key in `managedFields`.
    ports: ports && toItems(ports).map((port) => ({ protocol: 'TCP', ...port })),
  });
}

function toVariable({ database: _database, secretKeyRef, configMapKeyRef, ...variable }: Fields) {
  const valueFrom = unlessEmpty(compact({ secretKeyRef, configMapKeyRef }));
  return valueFrom === undefined ? variable : { name: variable['name'], valueFrom };
}

function withoutMount(volume: Fields): Fields {
  return { name: volume['name'], ...split(volume, mountNames)[1] };
}
