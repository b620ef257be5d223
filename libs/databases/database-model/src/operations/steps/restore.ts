/** What a restore needs in addition to the steps of a creation. */

import { type ClusterWrite, toMergePatch } from '../../cluster/writes.ts';
import type { RestoreReading } from '../../drivers/driver.ts';
import { DatabaseHealth, type RestoreSource } from '../../spec/index.ts';
import type { Step } from '../next-step.ts';
import type { Problem } from '../operation-codes.ts';
import { readWithPods } from './backups.ts';
import type { OperationContext } from './context.ts';
import { findData, hasVolumes, readBackupObjects } from './observe.ts';
import { planResourceDeletion } from './submit.ts';

/** The step to take after these writes. The context has what the restore has added to the spec. */
export type Revision = {
  readonly context: OperationContext;
  readonly writes: readonly ClusterWrite[];
  readonly step: Step;
};

/** An earlier attempt may already have created the database that a backup is restored into. */
export function checkRestoreTarget(context: OperationContext): Problem | null {
  const { driver, resource } = context;
  const { restoreKind } = driver.backups.objects;
  const restore = readBackupObjects(context).find(({ kind }) => kind === restoreKind);
  if (restore === undefined) return null;
  const hasData =
    resource === null
      ? hasVolumes(context)
      : restore.reading === null && driver.read(resource).health !== DatabaseHealth.Provisioning;
  if (!hasData) return null;
  const reason =
    "The database already has data, so the backup isn't restored again. If its resource is missing, recreate it.";
  return { code: 'data-exists', reason };
}

/** The operator would take the volume of an abandoned restore for that of the next attempt. */
export function hasAbandonedRestore(context: OperationContext): boolean {
  if (context.resource !== null || context.spec.restoredFrom?.archive === undefined) return false;
  const hasObjects = readBackupObjects(context).some(({ reading }) => reading !== null);
  return hasObjects || findData(context).length > 0;
}

/** Corrects the next step of a creation with the state of its restore from an archive. */
export function followRestore(context: OperationContext, step: Step): Revision {
  const reading = readRestore(context);
  if (reading === null) return { context, writes: [], step };
  // Nobody has seen the result of a new attempt.
  if (reading.kind === 'running')
    return { context: withSource(context, withoutResult(context)), writes: [], step };
  if (reading.kind === 'quiet') return restartWithoutTarget(context);
  if (reading.kind === 'failed') return abandon(context, reading.reason);
  return { ...conclude(context, step, reading), writes: planEvidence(context, reading) };
}

/** Null if the creation is no restore from an archive. */
function readRestore(context: OperationContext): RestoreReading | null {
  const { cluster, database, driver, resource, spec } = context;
  const { restore, store } = driver.backups;
  const source = spec.restoredFrom;
  if (!source?.store || restore === null || store === null) return null;
  if (resource !== null) {
    if (source.toEnd && restore.hasTarget(resource)) return { kind: 'quiet' };
    const copy = readWithPods(context, resource);
    const reading = restore.read(source, copy, cluster.readLogs(restore.listLogs(copy)));
    if (reading.kind !== 'running') return reading;
  }
  if (cluster.get(store.kind, source.store) !== null) return { kind: 'running' };
  const reason = `The backup store ${source.store} doesn't exist in ${database.namespace}.`;
  return { kind: 'failed', reason };
}

/** Deletes the resource, which would keep trying, and look like progress. */
function abandon(context: OperationContext, reason: string): Revision {
  const { toEnd: _toEnd, ...source } = context.spec.restoredFrom ?? {};
  return {
    context: withSource({ ...context, resource: null }, source),
    writes: planDeletion(context),
    step: { kind: 'end', status: 'failed', code: 'failed', reason },
  };
}

/**
 * The source has no transaction after the requested time, so the restore starts again with all
 * data. One check records that, and the next one deletes the resource. So it survives a crash.
 */
function restartWithoutTarget(context: OperationContext): Revision {
  const source = context.spec.restoredFrom;
  const reason = 'Nothing has changed since that time, so all archived data is restored.';
  return {
    context: withSource({ ...context, resource: null }, { ...source, toEnd: true }),
    writes: source?.toEnd ? planDeletion(context) : [],
    step: { kind: 'wait-to-start', reason },
  };
}

function planDeletion({ driver, resource }: OperationContext): readonly ClusterWrite[] {
  return resource === null ? [] : planResourceDeletion(driver, resource, { keepsData: false });
}

type RestoredData = Extract<RestoreReading, { readonly annotations: unknown }>;

function planEvidence({ driver, resource }: OperationContext, { annotations }: RestoredData) {
  if (resource === null || annotations === null) return [];
  return [toMergePatch(driver.resource, resource, { metadata: { annotations } })];
}

/**
 * Adds the result of a restore to the last step of its creation. Incomplete data fails once, and is
 * kept, because it may be all that is left. A retry accepts it.
 */
function conclude(
  context: OperationContext,
  step: Step,
  { kind, reason }: RestoredData,
): Omit<Revision, 'writes'> {
  if (step.kind !== 'end') return { context, step };
  const source = withoutResult(context);
  if (kind === 'short' && !context.spec.restoredFrom?.isIncomplete) {
    const incomplete = withSource(context, { ...source, isIncomplete: true });
    const code = 'restore-incomplete';
    return { context: incomplete, step: { ...step, status: 'failed', code, reason } };
  }
  if (step.status !== 'done') return { context, step };
  if (kind !== 'proven' || source.mark === undefined) return { context, step: { ...step, reason } };
  const proven = withSource(context, { ...source, provenUntil: source.mark.at });
  return { context: proven, step: { ...step, reason } };
}

function withoutResult({ spec }: OperationContext): RestoreSource {
  const { isIncomplete: _isIncomplete, ...source } = spec.restoredFrom ?? {};
  return source;
}

function withSource(context: OperationContext, restoredFrom: RestoreSource): OperationContext {
  return { ...context, spec: { ...context.spec, restoredFrom } };
}
