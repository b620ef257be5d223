/** How the operations on a deployment change its spec. Each one creates a new revision. */

import { unreachable } from '@windlass/base';
import { getMember, split } from '../pod/fields.ts';
import { type Operation, operationProperties } from '../requests/index.ts';
import { listMissingCpuRequests } from './checks/scaling.ts';
import { findExclusiveVolumeClaim } from './checks/volume-claims.ts';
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
};

/**
 * A restart's patch has its cause as a key with the value null. That removes a field that doesn't
 * exist, so it never becomes part of a spec.
 */
const causePrefix = 'cause:';

export type OperationCall =
  | readonly ['SCALE', DeploymentSpec, { readonly replicas: number }]
  /** nowMs: the wall clock. cause: what has changed, such as `secret shop`. */
  | readonly ['RESTART', DeploymentSpec, { readonly nowMs: number; readonly cause?: string }]
  | readonly ['PAUSE' | 'RESUME', DeploymentSpec]
  /** spec: the spec to restore. */
  | readonly ['ROLLBACK', DeploymentSpec, Restored & { readonly spec: DeploymentSpec }];

/**
 * The change that an operation makes, such as `operationChange('SCALE', current, { replicas: 3 })`.
 *
 * - SCALE sets the replicas.
 * - RESTART sets restartedAt, which replaces the pods.
 * - PAUSE pauses the rollout, RESUME continues it.
 * - ROLLBACK restores the pods of an earlier spec, and the Service's target ports. For a named revision, it also
 *   restores the other fields, except the volume claims, the number of replicas and whether the rollout is paused.
 */
export function operationChange(...[operation, current, args]: OperationCall): SpecChange {
  switch (operation) {
    case 'SCALE':
      return toPatchChange(current, { replicas: args.replicas });
    case 'RESTART':
      return toPatchChange(current, {
        restartedAt: new Date(args.nowMs).toISOString(),
        ...(args.cause !== undefined && { [causePrefix + args.cause]: null }),
      });
    case 'PAUSE':
      return toPatchChange(current, { paused: true });
    case 'RESUME':
      return toPatchChange(current, { paused: null });
    case 'ROLLBACK': {
      const { spec, ...version } = args;
      const restores = { ...version, ...(spec.service && { service: spec.service }) };
      const patch = { ...toRollbackPatch(current, spec, restores.isNamed), restores };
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
  'strategy',
  'minReadySeconds',
  'progressDeadlineSeconds',
  'revisionHistoryLimit',
]);

/** Sets or removes each field to restore. */
function toRollbackPatch(current: DeploymentSpec, restored: DeploymentSpec, isNamed: boolean) {
  const absent = [...Object.keys(current), ...nonPodFields].map((name) => [name, null] as const);
  const fields = { ...Object.fromEntries(absent), ...restored };
  // Volume claims stay, and so does what they require.
  const required = findExclusiveVolumeClaim(current) ? ['strategy', 'autoscale'] : [];
  const [, patch] = split(
    fields,
    isNamed ? new Set(['replicas', 'paused', 'volumeClaims', ...required]) : nonPodFields,
  );
  // An autoscaler can't scale pods without a CPU request, and that must not block the rollback.
  const isUnscalable = current.autoscale && listMissingCpuRequests(restored).length > 0;
  return isUnscalable ? { ...patch, autoscale: null } : patch;
}

/**
 * Replaces the pod fields and the patched fields entirely. A merge would keep labels that the old
 * spec didn't have.
 */
function applyRollback(current: DeploymentSpec, patch: object): DeploymentSpec {
  const service = restoreTargets(current, readRestored(patch)?.service);
  const fields = Object.entries<unknown>({
    ...split(current, nonPodFields)[0],
    service,
    ...patch,
  }).filter(([name, value]) => value !== null && name !== 'restores');
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a rollback keeps the shape
  return Object.fromEntries(fields) as DeploymentSpec;
}

/** Clients keep the ports that they use now. Only the targets belong to the pods. */
function restoreTargets({ service }: DeploymentSpec, former: DeploymentSpec['service']) {
  if (service === undefined) return null;
  const ports = service.ports.map((port, index) => {
    const alike = former?.ports.filter((it) => (it.protocol ?? 'TCP') === (port.protocol ?? 'TCP'));
    const old =
      alike?.find((each) => each.name === port.name) ??
      alike?.find((each) => each.port === port.port) ??
      // The first port is the one that the Ingress publishes.
      alike?.find((each) => index === 0 && service.ports.every((it) => it.port !== each.port));
    const targetPort = old?.targetPort ?? old?.port;
    return !targetPort || targetPort === (port.targetPort ?? port.port)
      ? port
      : { ...port, targetPort };
  });
  return { ...service, ports };
}

/** @param patch that of a restart. Returns null if a user has requested it. */
export function readRestartCause(patch: SpecChange['patch']): string | null {
  const key = Object.keys(patch ?? {}).find((name) => name.startsWith(causePrefix));
  return key?.slice(causePrefix.length) ?? null;
}

/** Undefined for other operations. */
export function readRestored(patch: SpecChange['patch']): Restored | undefined {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only operationChange sets it
  return getMember(patch, 'restores') as Restored | undefined;
}
