import { compareText } from '@windlass/base';
import { pickDependentFields } from '../changes/index.ts';
import { compact, toFields } from '../pod/fields.ts';
import { readPod, toPod } from '../pod/index.ts';
import type { Warning } from '../preflight/index.ts';
import { type DeploymentSpec, isSameSpec, restoreDatabases } from '../spec/index.ts';
import { withPreStop } from '../spec/pre-stop.ts';

/**
 * Exports the stored spec if it matches the Deployment, because it keeps the user's notation.
 * Otherwise exports the live spec: after a kubectl edit or a failed change.
 */
export function chooseExport(
  stored: DeploymentSpec,
  live: DeploymentSpec,
  storedName = 'the stored spec',
): { readonly spec: DeploymentSpec; readonly warnings: readonly Warning[] } {
  // The cluster doesn't show who has created an account or a volume claim.
  const creates =
    stored.createServiceAccount && stored.serviceAccountName === live.serviceAccountName;
  const spec = {
    ...restoreDatabases(live, stored),
    ...(stored.volumeClaims && { volumeClaims: stored.volumeClaims }),
    ...(stored.preStopSleep === false && !live.service && { preStopSleep: false }),
    ...(stored.defaultReadinessProbe === false && { defaultReadinessProbe: false }),
    ...(stored.minReadySeconds === 0 && { minReadySeconds: live.minReadySeconds ?? 0 }),
    ...(creates && { createServiceAccount: true }),
  };
  const [before, after] = [toComparable(stored), toComparable(live)];
  const changed = Object.keys({ ...before, ...after }).filter((name) => {
    const pick = (fields: object) => compact({ [name]: toFields(fields)[name] });
    const base = { image: '', replicas: 0 };
    return !isSameSpec({ ...base, ...pick(before) }, { ...base, ...pick(after) });
  });
  const message = `differs from ${storedName}. The export has what is in the cluster`;
  const warnings = changed
    .toSorted()
    .map<Warning>((field) => ({ code: 'field-differs', field, message }));
  return { spec: changed.length === 0 ? stored : spec, warnings };
}

/** A pod can be written in several ways, for example with or without shorthands. */
function toComparable(spec: DeploymentSpec): object {
  const { strategy, minReadySeconds = 0, progressDeadlineSeconds, revisionHistoryLimit } = spec;
  const rollout = { strategy, minReadySeconds, progressDeadlineSeconds, revisionHistoryLimit };
  const replicas = spec.autoscale ? undefined : spec.replicas;
  const jobs = spec.jobs?.toSorted((left, right) => compareText(left.name, right.name));
  const pod = { ...readPod(withPreStop(toPod(spec, ''), spec, ''), ''), files: spec.files };
  return { ...pod, ...rollout, replicas, ...pickDependentFields(spec), jobs };
}
