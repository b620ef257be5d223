/** Decides whether a change needs a release, and renders its Job. */
import { compareText, fail, ok, type Result } from '@windlass/base';
import type { Job } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import type { ClusterState, DesiredChange, PlannedCall } from '../changes/objects.ts';
import { toMergedDeployment } from '../changes/plan-dependents.ts';
import { planDatabaseWait, toJobLabels, toJobSpec } from '../jobs/index.ts';
import { toPod } from '../pod/index.ts';
import { operationProperties } from '../requests/index.ts';
import { listUsedDatabases } from '../spec/database-variables.ts';
import {
  containerName,
  type DeploymentIdentity,
  type DeploymentSpec,
  databaseNames,
  ownAnnotations,
  selectorLabels,
  toNormalForm,
} from '../spec/index.ts';
import { readRestored } from '../spec/operation-change.ts';
import type { ReleaseCommandFailure } from './next-step.ts';
import type { ReleaseCommandRecord } from './record.ts';

/** Compares specs, because any operation may be the first to succeed, and create the Deployment. */
export function needsReleaseCommand(
  change: Omit<DesiredChange, 'identity' | 'uid'>,
  namespace: string,
): boolean {
  const { operation, spec, patch, applied } = change;
  if (spec.release === undefined || !operationProperties[operation].mayRunRelease) return false;
  // The replay of a rollback has another operation, but the same patch.
  if (readRestored(patch)) return false;
  return applied === null || toKey(spec, namespace) !== toKey(applied.spec, namespace);
}

function toKey(spec: DeploymentSpec, namespace: string) {
  const databaseIds = [...listUsedDatabases(spec, namespace).keys()].toSorted(compareText);
  return toNormalForm([spec.image, spec.release ?? null, databaseIds], 'release');
}

/** At most 63 characters, because pods have it as a label. @param suffix 8 characters */
export function toReleaseCommandName(
  { identifier, revision }: Pick<DeploymentIdentity, 'identifier' | 'revision'>,
  suffix: string,
): string {
  return `${shortName(identifier).slice(0, 30)}-release-${revision}-${suffix}`;
}

export function toReleaseCommandRecord(
  job: string,
  spec: DeploymentSpec,
  nowMs: number,
): ReleaseCommandRecord {
  const result = { exitCode: null, reason: null, schemaVersion: null };
  const startedAt = new Date(nowMs).toISOString();
  return {
    job,
    startedAt,
    databases: databaseNames(spec).toSorted(compareText),
    uid: null,
    status: 'running',
    ...result,
  };
}

/** The Job, with the pod that the Deployment will have after these calls. It is suspended: see next-step.ts. */
export function planReleaseCommand(
  { identity, settings, spec: { release, ...fields } }: DesiredChange,
  { deployment: live }: Pick<ClusterState, 'deployment'>,
  calls: readonly PlannedCall[],
  name: string,
): Result<Job, ReleaseCommandFailure> {
  const { template = {}, selector, paused } = toMergedDeployment(live, calls).spec ?? {};
  if (paused === true) {
    const message = 'This change needs a release, but the rollout is paused. Resume it first.';
    return fail({ code: 'release-paused', message });
  }
  const marks = { requestId: identity.requestId, type: 'release' } as const;
  const main = containerName(identity);
  const declared = toPod(fields, main).spec;
  const wait = planDatabaseWait(fields, identity.namespace, settings?.databaseWaitImage);
  const options = { ...release, ...marks, main, selector, declared, wait };
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: live?.metadata.name ?? '' };
  const metadata = {
    name,
    namespace: identity.namespace,
    labels: { ...selectorLabels(identity), ...toJobLabels(marks) },
    annotations: ownAnnotations(identity),
    ownerReferences: live?.metadata.uid ? [{ ...owner, uid: live.metadata.uid }] : [],
  };
  const spec = { ...toJobSpec(template, options), suspend: true };
  return ok({ apiVersion: 'batch/v1', kind: 'Job', metadata, spec });
}
