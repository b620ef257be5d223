/**
 * Converts a spec into a Kubernetes Deployment. The result only has the fields that the user or
 * Windlass sets, so it doesn't overwrite the defaults of Kubernetes or the fields of others.
 */

import { canonicalJson, isObject } from '@windlass/base';
import { compact, type Fields, toFields } from '../pod/fields.ts';
import { toPod } from '../pod/index.ts';
import { withFiles } from './files.ts';
import type { DeploymentManifest } from './manifest-types.ts';
import {
  annotationNames,
  containerName,
  objectName,
  ownAnnotations,
  ownLabels,
  selectorLabels,
} from './names.ts';
import { withPreStop } from './pre-stop.ts';
import type { DeploymentIdentity, DeploymentSpec } from './types.ts';

/** Written unless the spec has the field. */
export const specDefaults = {
  // Otherwise, a Service of another user could set variables here, such as HTTP_PORT.
  enableServiceLinks: false,
  strategy: { type: 'RollingUpdate' },
  paused: false,
};

/**
 * @param selector the existing Deployment's selector, if any. Pods only get our labels when the
 *   Deployment is created, because adding a label would restart them
 */
export function toDeployment(
  spec: DeploymentSpec,
  identity: DeploymentIdentity,
  selector?: Readonly<Record<string, string>>,
): DeploymentManifest {
  const labels = { ...spec.labels, ...ownLabels(identity) };
  const podLabels = selector === undefined ? labels : { ...selector, ...spec.labels };
  const fields = { ...specDefaults, ...spec, labels: podLabels };
  const rendered = toDeploymentSpec(fields, containerName(identity));
  const template = withFiles(toFields(rendered['template']), spec.files, identity);
  const release = spec.release && { [annotationNames.release]: canonicalJson(spec.release) };
  const manifest = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: {
      name: objectName(identity),
      namespace: identity.namespace,
      labels,
      annotations: { ...spec.annotations, ...ownAnnotations(identity), ...release },
    },
    spec: {
      selector: { matchLabels: selector ?? selectorLabels(identity) },
      ...rendered,
      template: spec.service ? withPreStop(template, spec, containerName(identity)) : template,
    },
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a whole spec has all required fields
  return manifest as DeploymentManifest;
}

/**
 * Moves the fields of a spec, or of a patch, to their places in the `spec` of a Deployment. The pods get the time of the
 * last restart. They don't get the revision, because each change would then restart them.
 */
export function toDeploymentSpec(fields: Fields, main: string): Fields {
  const { replicas, minReadySeconds, progressDeadlineSeconds, revisionHistoryLimit, paused } =
    fields;
  const annotations = compact({
    ...toFields(fields['annotations']),
    [annotationNames.restartedAt]: fields['restartedAt'],
  });
  return compact({
    replicas,
    template: toPod({ ...fields, annotations }, main),
    strategy: toStrategy(fields['strategy']),
    minReadySeconds,
    progressDeadlineSeconds,
    revisionHistoryLimit,
    paused,
  });
}

function toStrategy(strategy: unknown): unknown {
  if (!isObject(strategy)) return strategy;
  const { type, ...rollingUpdate } = strategy;
  return type === 'Recreate' ? { type } : { type, rollingUpdate };
}
