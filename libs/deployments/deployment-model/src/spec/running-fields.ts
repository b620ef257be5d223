/** The reverse of deployment-manifest.ts: reads a Deployment in the form of a spec. */
import type { PodTemplate } from '@windlass/kube-types';
import { withoutDefaults } from '../pod/defaults.ts';
import { type Fields, toFields } from '../pod/fields.ts';
import { type PodFields, readPod } from '../pod/index.ts';

/**
 * Reads the live pod fields, including outside changes. The result always has `containers`. Records
 * from older Windlass versions don't: they have only some fields, with null for unset ones.
 *
 * @param main see `containerName`
 */
export function readRunningFields(template: PodTemplate, main: string): PodFields {
  return { containers: [], ...readPod(template, main) };
}

/** The fields in the `spec` of a Deployment that don't belong to its pods. Null: the default of Kubernetes. */
export function readRolloutFields(spec: object): Fields {
  const fields = toFields(withoutDefaults(spec, 'spec'));
  const { type = 'RollingUpdate', rollingUpdate } = toFields(fields['strategy']);
  const isDefault = type === 'RollingUpdate' && Object.keys(toFields(rollingUpdate)).length === 0;
  return {
    strategy: isDefault ? null : { type, ...toFields(rollingUpdate) },
    minReadySeconds: fields['minReadySeconds'] ?? null,
    progressDeadlineSeconds: fields['progressDeadlineSeconds'] ?? null,
    revisionHistoryLimit: fields['revisionHistoryLimit'] ?? null,
  };
}
