/**
 * Makes three or more replicas synchronous, unless the user has chosen. The worker decides this,
 * because only a dry run in the cluster shows whether the operator is new enough.
 */
import { attempt } from '../../cluster/snapshot.ts';
import { type ClusterWrite, toJsonPatch } from '../../cluster/writes.ts';
import { listUnsupportedFields } from '../../drivers/check-change.ts';
import { lacksSynchronous } from '../../drivers/cloudnative-pg/scaling.ts';
import { applyChange } from '../../spec/index.ts';
import { endDefaultSynchronous, wantsSynchronous } from '../../spec/synchronous.ts';
import { type OperationContext, toChangeInput, toIdentity } from './context.ts';
import { wasSubmitted } from './observe.ts';

const turnOn = { synchronous: true, synchronousByDefault: true } as const;

/** For a creation. The resource is made from the spec, so the spec gets the choice. */
export function addSynchronousSpec(context: OperationContext): OperationContext {
  const { driver, operation, resource, spec } = context;
  const keepsReplicas = context.wasCreated && operation.change.replicas === undefined;
  if (keepsReplicas || !mayChoose(context)) return context;
  const chosen = { ...context, spec: applyChange(spec, turnOn) };
  // An earlier check may have created the resource, and crashed before it recorded the choice.
  if (resource !== null) return driver.read(resource).spec.synchronous ? chosen : context;
  const manifest = driver.toResource(toIdentity(context), chosen.spec);
  return isSupported(context, [{ verb: 'create', kind: driver.resource, manifest }])
    ? chosen
    : context;
}

/** For a `scale`. It also ends the default, if one replica is left. */
export function addSynchronousChange(context: OperationContext): OperationContext {
  const { driver, operation, resource, spec } = context;
  const { change } = operation;
  const withChange = (next: typeof change) => ({
    ...context,
    operation: { ...operation, change: next },
  });
  const changesReplicas = (change.replicas ?? spec.replicas) !== spec.replicas;
  if (operation.origin !== 'user' || resource === null || !changesReplicas) return context;
  if (!mayChoose(context)) return withChange(endDefaultSynchronous(spec, change));
  // The same choice is made again after a crash. But once it is recorded, it stands.
  if (wasSubmitted({ ...context, resource: null })) return context;
  const chosen = withChange({ ...change, ...turnOn });
  const { operations, deferred = [] } = driver.changes.make(toChangeInput(chosen), resource);
  const writes = toJsonPatch(driver.resource, resource, [...operations, ...deferred]);
  return isSupported(context, writes) ? chosen : context;
}

/** Another tool's resource may have its own kind of synchronous replication. */
function mayChoose({ database, driver, operation, spec }: OperationContext): boolean {
  const isOffered = listUnsupportedFields(driver, turnOn).length === 0;
  const isOurs = operation.origin === 'user' && !database.adopted?.isForeign;
  return isOffered && isOurs && wantsSynchronous(applyChange(spec, operation.change));
}

/** The real write reports any other rejection, and a missing permission. */
function isSupported({ cluster }: OperationContext, writes: readonly ClusterWrite[]): boolean {
  const rejections = attempt(() => writes.map(cluster.findRejection), ['denied']);
  return !rejections.ok || !rejections.value.some((message) => lacksSynchronous(message ?? ''));
}
