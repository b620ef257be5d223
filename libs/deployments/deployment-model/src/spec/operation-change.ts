/** How the operations on a deployment change its spec. Each one creates a new revision. */

import { unreachable } from '@windlass/base';
import { getMember, split } from '../pod/fields.ts';
import { type Operation, operationProperties } from '../requests/index.ts';
import { fitScaling, fitService, fitVolumeClaims } from './fit-rollback.ts';
import { applyMergePatch } from './merge-spec.ts';
import type { DeploymentSpec } from './types.ts';

export type SpecChange = {
  /** The spec after the change. */
  readonly spec: DeploymentSpec;
  /**
   * The change as a JSON Merge Patch (RFC 7396) of the spec. Only these fields are changed in the cluster. Null: all
   * fields.
   */
  readonly patch: object | null;
};

/** The `restores` entry in a rollback's patch. It isn't a spec field. */
export type Restored = {
  /** Identifies the replica set. Null: unknown. */
  readonly podHash: string | null;
  /** The annotations of its pods, including those of others. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** Whether the user has named the revision. */
  readonly isNamed: boolean;
  /** The revision that introduced the pods, or the named one. */
  readonly revision?: number;
  /** The Service that was in front of these pods. */
  readonly service?: DeploymentSpec['service'];
  /** The claims that this version listed. They aren't in the patch, so a rollback never writes to one. */
  readonly volumeClaims?: DeploymentSpec['volumeClaims'];
};

/**
 * A restart's patch has its cause as a key with the value null. That removes a field that doesn't
 * exist, so it never becomes part of a spec.
 */
const causePrefix = 'cause:';

/** What has changed, if Windlass restarts the pods for it: a secret, or a database's password. */
export type RestartCause = { readonly kind: 'secret' | 'database'; readonly name: string };

/** The key is `cause:TAG NAME`. The tags are a stored format, which older versions read too. */
const causeTags = { secret: 'secret', database: 'password of database' } as const;

export type OperationCall =
  | readonly ['SCALE', DeploymentSpec, { readonly replicas: number }]
  /** nowMs: the wall clock. */
  | readonly ['RESTART', DeploymentSpec, { readonly nowMs: number; readonly cause?: RestartCause }]
  | readonly ['PAUSE' | 'RESUME', DeploymentSpec]
  /** spec: the spec to restore. */
  | readonly ['ROLLBACK', DeploymentSpec, Restored & { readonly spec: DeploymentSpec }];

/**
 * The change that an operation makes, such as `operationChange('SCALE', current, { replicas: 3 })`.
 *
 * - SCALE sets the replicas.
 * - RESTART sets restartedAt, which replaces the pods.
 * - PAUSE pauses the rollout, RESUME continues it.
 * - ROLLBACK restores the pods of an earlier spec, and what depends on them (see fit-rollback.ts). For a named revision,
 *   it also restores the other fields, except the volume claims, the number of replicas and whether the rollout is paused.
 */
export function operationChange(...[operation, current, args]: OperationCall): SpecChange {
  switch (operation) {
    case 'SCALE':
      return toPatchChange(current, { replicas: args.replicas });
    case 'RESTART':
      return toPatchChange(current, {
        restartedAt: new Date(args.nowMs).toISOString(),
        ...(args.cause !== undefined && { [toCauseKey(args.cause)]: null }),
      });
    case 'PAUSE':
      return toPatchChange(current, { paused: true });
    case 'RESUME':
      return toPatchChange(current, { paused: null });
    case 'ROLLBACK': {
      const { spec, ...version } = args;
      const { service, volumeClaims } = spec;
      const restores = {
        ...version,
        ...(service && { service }),
        ...(volumeClaims && { volumeClaims }),
      };
      const requested = { ...toRollbackPatch(current, spec, restores.isNamed), restores };
      const patch = {
        ...requested,
        ...fitScaling(current, spec, applyRollback(current, requested)),
      };
      return { spec: applyRollback(current, patch), patch };
    }
    default:
      return unreachable(operation);
  }
}

/**
 * The new spec of a queued change, if an earlier change in the queue has failed. `base` is the current spec, without
 * the failed change.
 */
export function rebaseSpec(
  base: DeploymentSpec,
  operation: Operation,
  { spec, patch }: SpecChange,
): DeploymentSpec {
  if (operationProperties[operation].isRemoval) return base;
  if (patch === null) return spec;
  // The number of replicas after the removal of an autoscaler isn't in the patch.
  const isRemoved = base.autoscale && getMember(patch, 'autoscale') === null;
  const last = isRemoved ? { ...base, replicas: spec.replicas } : base;
  if (readRestored(patch)) return applyRollback(last, patch);
  const rebased = toPatchChange(last, patch).spec;
  // A new image keeps the release that it was accepted with, even if the failed change added it.
  const { release } = spec;
  return release && rebased.image !== base.image ? { ...rebased, release } : rebased;
}

function toPatchChange(current: DeploymentSpec, patch: object): SpecChange {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a change keeps the shape
  return { spec: applyMergePatch(current, patch) as DeploymentSpec, patch };
}

/** Fields that don't belong to the pods. */
const nonPodFields: ReadonlySet<string> = new Set([
  'replicas',
  'paused',
  'service',
  'ingress',
  'autoscale',
  'disruptionBudget',
  'volumeClaims',
  'preStopSleep',
  'defaultReadinessProbe',
  'strategy',
  'minReadySeconds',
  'progressDeadlineSeconds',
  'revisionHistoryLimit',
]);

/** Sets or removes each field to restore. */
function toRollbackPatch(current: DeploymentSpec, restored: DeploymentSpec, isNamed: boolean) {
  const absent = [...Object.keys(current), ...nonPodFields].map((name) => [name, null] as const);
  const fields = { ...Object.fromEntries(absent), ...restored };
  const kept = isNamed ? new Set(['replicas', 'paused', 'volumeClaims']) : nonPodFields;
  const [, patch] = split(fields, kept);
  return patch;
}

/**
 * Replaces the pod fields and the patched fields entirely. A merge would keep labels that the old
 * spec didn't have.
 */
function applyRollback(current: DeploymentSpec, patch: object): DeploymentSpec {
  const restored = readRestored(patch);
  const pods = toSpec({ ...split(current, nonPodFields)[0], ...patch });
  const service = fitService(current, pods, restored?.service);
  const volumeClaims = fitVolumeClaims(current, pods, restored?.volumeClaims);
  return toSpec({ ...pods, service, volumeClaims, ...patch });
}

function toSpec(fields: object): DeploymentSpec {
  const entries = Object.entries(fields).filter(
    ([name, value]) => value !== null && name !== 'restores',
  );
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a rollback keeps the shape
  return Object.fromEntries(entries) as DeploymentSpec;
}

function toCauseKey({ kind, name }: RestartCause): string {
  return [causePrefix + causeTags[kind], name].join(' ');
}

/** @param patch that of a restart. Returns null if a user has requested it. */
export function readRestartCause(patch: SpecChange['patch']): RestartCause | null {
  const key = Object.keys(patch ?? {}).find((each) => each.startsWith(causePrefix));
  if (key === undefined) return null;
  const name = key.slice(key.lastIndexOf(' ') + 1);
  return { kind: key === toCauseKey({ kind: 'secret', name }) ? 'secret' : 'database', name };
}

/** Undefined for other operations. */
export function readRestored(patch: SpecChange['patch']): Restored | undefined {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only operationChange sets it
  return getMember(patch, 'restores') as Restored | undefined;
}
