/**
 * The replicas of a Cluster, and their synchronous replication.
 * See docs/design-decisions/0096-synchronous-replication.md.
 */
import type { PatchOperation } from '../../cluster/writes.ts';
import { defaultsAnnotation } from '../../spec/names.ts';
import { isCreation, type SpecChange } from '../../spec/operations.ts';
import { listUnsafeParameters, synchronousReplicasMin } from '../../spec/synchronous.ts';
import type { ClusterObject, DatabaseSpec, ObjectKind } from '../../spec/types.ts';
import type { Change, ChangeInput, ChangeProgress, LiveState } from '../driver.ts';
import { field, listField } from '../fields.ts';
import { toObjectKind } from '../manifests.ts';

/** Without `failoverQuorum`, the operator can promote the standby that lacks the last commits. */
export const synchronousSettings = {
  method: 'any',
  number: 1,
  dataDurability: 'required',
  failoverQuorum: true,
} as const;

const settingsPath = '/spec/postgresql/synchronous';
/** This annotation of CloudNativePG 1.27 still overrides `failoverQuorum`. */
const overrideName = 'alpha.cnpg.io/failoverQuorum';
const failoverQuorums = toObjectKind('postgresql.cnpg.io', 'v1', 'FailoverQuorum');

/** With a disruption budget, a single instance would block the drain of its node forever. */
export function toInstances({ replicas }: DatabaseSpec): Readonly<Record<string, unknown>> {
  return { instances: replicas, enablePDB: replicas > 1 };
}

/** Whether the Cluster has the guarantee, with our settings or with others. */
export function isSynchronous({ spec }: ClusterObject): boolean {
  const settings = field(spec, 'postgresql', 'synchronous');
  return (
    field(settings, 'failoverQuorum') === true &&
    field(settings, 'dataDurability') !== 'preferred' &&
    listUnsafeParameters(field(spec, 'postgresql', 'parameters') ?? {}).length === 0
  );
}

/** Another tool may manage the field that a `scale` doesn't name. An empty change restores both. */
function writes(change: SpecChange, name: 'replicas' | 'synchronous'): boolean {
  return name in change || Object.keys(change).length === 0;
}

/** The patch of a `scale`. */
export function toScaling(input: ChangeInput, resource: ClusterObject): Change {
  const desired = { ...input.spec, ...input.change };
  const values = writes(input.change, 'replicas') ? toInstances(desired) : {};
  const instances = Object.entries(values).map(
    ([name, value]): PatchOperation => ({ op: 'add', path: `/spec/${name}`, value }),
  );
  const replication = planReplication(input, resource);
  return replication.length > 0 && needsStandbysFirst(desired, resource)
    ? { operations: instances, deferred: replication }
    : { operations: [...instances, ...replication] };
}

/** Otherwise, all writes would wait until the first standby has copied the data. */
function needsStandbysFirst(desired: DatabaseSpec, { spec, status }: ClusterObject): boolean {
  if (!desired.synchronous || desired.halted) return false;
  // The status may still count instances that the operator is about to remove.
  const counts = [field(spec, 'instances'), field(status, 'readyInstances') ?? 0];
  return Math.min(...counts.map(Number)) < Math.min(desired.replicas, synchronousReplicasMin);
}

/** Empty if nothing differs. An adopted Cluster keeps its own settings until the field changes. */
function planReplication(
  { spec, change }: ChangeInput,
  resource: ClusterObject,
): readonly PatchOperation[] {
  if (!writes(change, 'synchronous')) return [];
  const postgresql = field(resource.spec, 'postgresql');
  const hasOverride = resource.metadata.annotations?.[overrideName] !== undefined;
  const overrides = hasOverride ? [`/metadata/annotations/${overrideName.replace('/', '~1')}`] : [];
  if (!(change.synchronous ?? spec.synchronous)) {
    const wasOn = spec.synchronous || isSynchronous(resource);
    const hasSettings = field(postgresql, 'synchronous') !== undefined;
    return wasOn && hasSettings ? [...overrides, settingsPath].map(toRemoval) : [];
  }
  if (isSynchronous(resource)) return [];
  // The spec has no such parameters, so they come from a direct edit.
  const parameters = listUnsafeParameters(field(postgresql, 'parameters') ?? {}).map(
    (name): PatchOperation => {
      const path = `/spec/postgresql/parameters/${name}`;
      return name in spec.config ? { op: 'add', path, value: spec.config[name] } : toRemoval(path);
    },
  );
  return [
    ...overrides.map(toRemoval),
    ...parameters,
    { op: 'add', path: settingsPath, value: synchronousSettings },
  ];
}

function toRemoval(path: string): PatchOperation {
  return { op: 'remove', path };
}

/** The progress of a `scale`. Null if everything is written, and the rest depends on the pods. */
export function readScalingProgress(input: ChangeInput, live: LiveState): ChangeProgress | null {
  const { spec, change } = input;
  const desired = { ...spec, ...change };
  const instances = field(live.resource.spec, 'instances');
  if (writes(change, 'replicas') && instances !== desired.replicas) return 'unwritten';
  if (planReplication(input, live.resource).length > 0) {
    if (!live.wasSubmitted) return 'unwritten';
    return needsStandbysFirst(desired, live.resource) ? 'written' : 'next-write-due';
  }
  // This is the way out while standbys are down, so it must not wait for them.
  const onlyTurnsOff =
    spec.synchronous && !desired.synchronous && desired.replicas === spec.replicas;
  const onlyDeclines = change.synchronous === false && change.replicas === undefined;
  if (!onlyTurnsOff && !onlyDeclines) return null;
  return live.quorum === null ? 'reached' : 'written';
}

/** Only operations that write the settings wait for the Cluster's FailoverQuorum. */
export function findQuorumKind({ type, spec, change }: ChangeInput): ObjectKind | null {
  const writesSettings = 'synchronous' in change || isCreation(type);
  return writesSettings && (spec.synchronous || change.synchronous) ? failoverQuorums : null;
}

/**
 * True until the primary reports that its commits wait for a standby. It reads that from the
 * running PostgreSQL, whereas the Cluster's status is the same before and after the change.
 */
export function awaitsQuorum(input: ChangeInput, { resource, quorum }: LiveState): boolean {
  if (!isSynchronous(resource) || findQuorumKind(input) === null) return false;
  const isCurrent = field(quorum?.status, 'primary') === field(resource.status, 'currentPrimary');
  return !isCurrent || listField(quorum?.status, 'standbyNames').length === 0;
}

/** Whether a write was rejected because the operator is older than 1.28. */
export function lacksSynchronous(message: string): boolean {
  return /unknown field \W*spec\.postgresql\.synchronous/.test(message);
}

/** The reason for the user. Writes use strict validation, so Kubernetes never drops an unknown field. */
export function describeRejectedWrite(message: string): string {
  if (lacksSynchronous(message))
    return 'The field synchronous needs CloudNativePG 1.28 or later. Ask an admin to update the operator.';
  if (/unknown field \W*spec\.serviceAccountName/.test(message))
    return "The account for this namespace's databases needs CloudNativePG 1.29 or later. Ask an admin to update the operator.";
  if (/spec\.(?:affinity|inheritedMetadata)/.test(message))
    return `Ask an admin to correct the namespace's annotation ${defaultsAnnotation}. Kubernetes rejected the change: ${message}`;
  return `Kubernetes rejected the change: ${message}`;
}
