/** What a restore from an archive needs in addition to the steps of a creation. */
import {
  type ArchiveMark,
  type Driver,
  OperationType,
  operationRules,
  type RestoreInput,
  type RestoreReading,
  type RestoreSource,
  type Step,
} from '@windlass/database-model';
import { fieldManager, findObject, KubeError, pods } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { type Cluster, type OperationContext, readLog } from './observe.ts';

export async function cleanUpRestore(
  { kube, signal }: Cluster,
  driver: Driver,
  resource: KubeObject | null,
): Promise<void> {
  const patch = (resource && driver.backups.restore?.planCleanup(resource)) ?? [];
  if (resource === null || patch.length === 0) return;
  const { namespace = null, name = '' } = resource.metadata;
  await kube.jsonPatch(driver.resource, { namespace, name }, patch, { fieldManager, signal });
}

/** The mark to save for later restores, while the pod and its log still exist. Otherwise null. */
export async function readLastMark(
  cluster: Cluster,
  context: OperationContext,
): Promise<ArchiveMark | null> {
  const {
    operation: { type },
    driver: { backups },
    resource,
  } = context;
  const { stopsPods } = operationRules[type];
  if (!stopsPods || resource === null || backups.restore === null) return null;
  try {
    const log = backups.restore.findMarkLog(await readPods(cluster, context, resource));
    return log && backups.restore.readMark(resource, await readLog(cluster, log.pod, log));
  } catch (error) {
    if (error instanceof KubeError) return null;
    throw error;
  }
}

/** Null if the operation is no restore from an archive. */
export async function observeRestore(
  cluster: Cluster,
  context: OperationContext,
): Promise<RestoreReading | null> {
  const { kube, signal } = cluster;
  const {
    database: { namespace, resourceName: name },
    operation,
    driver,
    spec,
    resource,
  } = context;
  const { restore, store } = driver.backups;
  const source = spec.restoredFrom;
  if (operation.type !== OperationType.Create || !source?.store || !restore || !store) return null;
  if (resource !== null) {
    if (source.toEnd && restore.hasTarget(resource)) return { kind: 'quiet' };
    const copy = await readPods(cluster, context, resource);
    const logs = restore.listLogs(copy).map((log) => readLog(cluster, log.pod, log));
    const reading = restore.read(source, copy, await Promise.all(logs));
    if ('annotations' in reading && reading.annotations !== null) {
      const patch = { metadata: { annotations: reading.annotations } };
      await kube.mergePatch(driver.resource, { namespace, name }, patch, { fieldManager, signal });
    }
    if (reading.kind !== 'running') return reading;
  }
  return (await findObject(kube, store.kind, { namespace, name: source.store, signal })) === null
    ? { kind: 'failed', reason: `The backup store ${source.store} doesn't exist in ${namespace}.` }
    : { kind: 'running' };
}

/**
 * Adds the result of a restore to the last step of its creation. Incomplete data fails once, and is
 * kept, because it may be all that is left. A retry accepts it.
 */
export function concludeRestore(
  context: OperationContext,
  step: Step,
  reading: RestoreReading | null,
): { readonly context: OperationContext; readonly step: Step } {
  const { isIncomplete, ...source } = context.spec.restoredFrom ?? {};
  // Nobody has seen the result of a new attempt.
  if (reading?.kind === 'running') return { context: withSource(context, source), step };
  if (reading === null || !('reason' in reading) || step.kind !== 'end') return { context, step };
  const { kind, reason } = reading;
  if (kind === 'short' && !isIncomplete) {
    const failed = { ...step, status: 'failed', reason } as const;
    return { context: withSource(context, { ...source, isIncomplete: true }), step: failed };
  }
  if (step.status !== 'done') return { context, step };
  const proof = kind === 'proven' && source.mark && { ...source, provenUntil: source.mark.at };
  return { context: proof ? withSource(context, proof) : context, step: { ...step, reason } };
}

export function withSource(
  context: OperationContext,
  restoredFrom: RestoreSource,
): OperationContext {
  return { ...context, spec: { ...context.spec, restoredFrom } };
}

async function readPods(
  cluster: Cluster,
  { database: { namespace, resourceName }, driver }: OperationContext,
  resource: KubeObject,
): Promise<RestoreInput> {
  const labelSelector = driver.adoption.toSelector(resourceName);
  const { items } = await cluster.kube.listAll(pods, {
    namespace,
    labelSelector,
    signal: cluster.signal,
  });
  return { resource, pods: items };
}
