/** Sends the writes that deployment-model has planned, one at a time. */
import { pause } from '@windlass/base';
import {
  dependentRows,
  isShared,
  type PlannedCall,
  type PlannedKind,
} from '@windlass/deployment-model';
import {
  type CallOptions,
  classifyKubeError,
  fieldManager,
  type KubeClient,
  KubeError,
  type KubeInput,
} from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { resources } from './resources.ts';

type Writer = Pick<KubeClient, 'create' | 'mergePatch' | 'delete'>;

type Target = {
  readonly identity: { readonly namespace: string };
  /**
   * The Deployment; null until it exists. It owns the dependent objects, so Kubernetes deletes them
   * with it.
   */
  readonly owner: KubeObject | null;
};

type SendOptions = CallOptions & {
  /** The cluster validates and responds as usual, but writes nothing. */
  readonly dryRun?: boolean;
};

/**
 * How long to wait for a deleted object to disappear: 10 seconds. Kubernetes removes an unused volume
 * claim at once, unless its controller is busy.
 */
const removalChecksMax = 50;
const removalCheckIntervalMs = 200;

/** @returns the resulting object; null if it no longer exists, and for the dry run of `own` */
export async function sendPlanned(
  kube: Writer,
  call: PlannedCall,
  target: Target,
  options: SendOptions,
): Promise<KubeObject | null> {
  const resource = resources[call.kind];
  const key = { namespace: target.identity.namespace, name: call.name };
  const writeOptions = { ...options, fieldManager };
  const withOwner = (object: Partial<KubeInput>) => addOwner(object, call.kind, target.owner);
  switch (call.verb) {
    case 'create': {
      const create = () => kube.create(resource, withOwner(call.object), writeOptions);
      if (call.after === undefined) return create();
      // This deletes nothing, so it only shows whether the cluster has other objections.
      const dryRun = { ...writeOptions, dryRun: true };
      await kube.create(resource, withOwner(call.object), dryRun).catch(ignorePredecessor);
      if (options.dryRun) return { metadata: {}, ...call.object };
      await sendPlanned(kube, call.after, target, options);
      return createAfterRemoval(create, options);
    }
    case 'patch':
      return kube.mergePatch(resource, key, withOwner(call.patch), writeOptions);
    case 'own':
      // In a dry run, the earlier call hasn't really created the object.
      if (options.dryRun) return null;
      return kube.mergePatch(resource, key, withOwner({}), writeOptions);
    case 'delete': {
      const { uid, resourceVersion } = call;
      return kube.delete(resource, key, { ...options, preconditions: { uid, resourceVersion } });
    }
    default:
      return call satisfies never;
  }
}

/** Retries until the deleted object is gone, and no longer counts towards a quota. */
async function createAfterRemoval(
  create: () => Promise<KubeObject>,
  { signal }: SendOptions,
): Promise<KubeObject> {
  for (let checks = 0; checks < removalChecksMax; checks += 1) {
    const created = await create().catch(ignorePredecessor);
    if (created !== null) return created;
    await pause(removalCheckIntervalMs, signal);
  }
  return create();
}

/** Rethrows the error, unless the replaced object may have caused it. */
function ignorePredecessor(error: unknown): null {
  if (!(error instanceof KubeError)) throw error;
  const isNameTaken = classifyKubeError(error) === 'already-exists';
  if (isNameTaken || error.quota === 'exceeded') return null;
  throw error;
}

/** Shared objects, such as volume claims, get no owner, because they must outlive the Deployment. */
function addOwner(
  { metadata, ...fields }: Partial<KubeInput>,
  kind: PlannedKind,
  owner: KubeObject | null,
): KubeInput {
  const { name, uid } = owner?.metadata ?? {};
  const isOwnedKind = dependentRows.some((row) => row.kind === kind && !isShared(row));
  if (!isOwnedKind || name === undefined || uid === undefined) {
    return { ...fields, metadata: { ...metadata } };
  }
  const reference = { apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true };
  return { ...fields, metadata: { ...metadata, ownerReferences: [reference] } };
}
