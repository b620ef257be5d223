import { withoutDefaults } from '../pod/defaults.ts';
import { type Fields, toFields } from '../pod/fields.ts';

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
