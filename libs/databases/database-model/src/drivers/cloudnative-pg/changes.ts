/**
 * How each operation changes a Cluster, and how to tell that CloudNativePG has applied the change.
 * The status may still describe the state before the change, so the pods, their logs and the volumes
 * are checked too.
 */

import { required } from '@windlass/base';
import { attempt, type Cluster } from '../../cluster/snapshot.ts';
import type { ClusterWrite, PatchOperation } from '../../cluster/writes.ts';
import { staysUnscheduled } from '../../spec/backup-schedule.ts';
import {
  isAppliedTo,
  isLarger,
  isLoginChange,
  isSameValue,
  OperationType,
} from '../../spec/operations.ts';
import { type ClusterObject, DatabaseHealth } from '../../spec/types.ts';
import type {
  Change,
  ChangeDriver,
  ChangeInput,
  ChangeProgress,
  LiveObjects,
  LiveState,
} from '../driver.ts';
import { asString, field, findContainer, listField } from '../fields.ts';
import { toResources } from '../manifests.ts';
import { type Marker, readServerLog } from '../server-log.ts';
import {
  cloudNativePgKinds,
  findArchive,
  hasSidecar,
  toArchivingPatch,
  toUpdatePatch,
} from './backups.ts';
import { readLastWrites, resumption, wasStoppedForUpload } from './last-writes.ts';
import { cloudNativePgLogin, readLoginProgress } from './login.ts';
import { findSecret, listClaims, listInstances, removeSurplusJoins } from './objects.ts';
import {
  container,
  findCondition,
  healthyPhase,
  hibernationName,
  pluginDownPhases,
  readCluster,
  toHibernation,
  toImageFields,
} from './resource.ts';
import { hasNewPassword, isSecretDeleted, planRotation, toOwnerSecretName } from './rotation.ts';
import { awaitsQuorum, findQuorumKind, readScalingProgress, toScaling } from './scaling.ts';
import { lowerSize } from './validation.ts';

const restartName = 'kubectl.kubernetes.io/restartedAt';
/**
 * A parameter that `reconfigure` adds, with two timestamps: `<accepted>/<written>`. PostgreSQL logs
 * its new value, so a late reload for an earlier operation isn't mistaken for this one.
 */
export const markerName = 'windlass.reconfigured';

/** A log can be rotated, too long, or turned off. After this time, the operator's status is enough. */
const logWaitMsMax = 60_000;
/** The operator retries a plugin every 15 s, and single errors are normal. */
const pluginWaitMsMax = 60_000;

type Handler = Partial<Pick<ChangeDriver, 'prepare' | 'make'>> & {
  /** The progress, if it doesn't depend on the next two. Otherwise null. */
  readonly readProgress?: (input: ChangeInput, live: LiveState) => ChangeProgress | null;
  /** Whether the Cluster has the change. By default, the fields of the spec are compared. */
  readonly isWritten?: (input: ChangeInput, live: LiveState) => boolean;
  /** Whether the database runs with the change. By default, it is enough that all instances are ready. */
  readonly runsWith?: (input: ChangeInput, live: LiveState) => boolean;
};

const hibernation: Handler = {
  make: ({ spec, change }, resource) =>
    annotate(resource, hibernationName, toHibernation({ ...spec, ...change })),
};

const handlers: Record<OperationType, Handler> = {
  create: { isWritten: () => true },
  recreate: { isWritten: () => true },
  scale: { make: toScaling, readProgress: readScalingProgress },
  resize: {
    make: ({ spec, change }, resource) =>
      patch(
        '/spec/resources',
        toResources({ ...spec, ...change }, field(resource.spec, 'resources')),
      ),
    runsWith: (_input, live) => live.pods.every((pod) => hasResources(pod, live.resource)),
  },
  grow: {
    prepare: prepareSize,
    make: ({ spec, change }) => patch('/spec/storage/size', change.storage ?? spec.storage),
    runsWith: hasCapacity,
  },
  update: { make: toUpdate, readProgress: readUploadProgress, runsWith: runsImage },
  restart: {
    make: ({ acceptedAt }, resource) => annotate(resource, restartName, acceptedAt.toISOString()),
    isWritten: (input, { resource }) => isRestarted(input, resource),
    runsWith: (input, { pods }) => pods.every((pod) => isRestarted(input, pod)),
  },
  reconfigure: { make: toParameters, isWritten: hasParameters },
  // Only its Database changes.
  'set-extensions': { readProgress: () => 'reached' },
  'rotate-credentials': {
    prepare: planRotation,
    make: () => ({ operations: [] }),
    isWritten: isSecretDeleted,
    runsWith: hasNewPassword,
  },
  'schedule-backups': {
    make: ({ spec, change, now }, resource) => ({
      operations: toArchivingPatch(resource, { ...spec, ...change }, now),
    }),
    readProgress: readArchivingProgress,
  },
  halt: hibernation,
  resume: hibernation,
  // These leave the Cluster alone, or change it in their own steps.
  delete: {},
  adopt: {},
  unadopt: {},
  backup: {},
  'set-access': {},
  'rotate-read-only-credentials': {},
};

export const cloudNativePgChanges: ChangeDriver = {
  prepare: (input, resource, cluster) =>
    handlers[input.type].prepare?.(input, resource, cluster) ?? [],
  make: (input, resource) => {
    const make = required(handlers[input.type].make, `a patch for ${input.type}`);
    return make(input, resource);
  },
  readObjects,
  progress,
  removeSurplus: removeSurplusJoins,
};

function readObjects(input: ChangeInput, resource: ClusterObject, cluster: Cluster): LiveObjects {
  const { name = '' } = resource.metadata;
  const quorum = findQuorum(input, name, cluster);
  const pods = listInstances(resource, cluster);
  const secretName =
    input.type === OperationType.RotateCredentials
      ? toOwnerSecretName(name)
      : cloudNativePgLogin.getSecrets(name).secret.name;
  const since = findMarker(input, resource)?.writtenAt;
  const sources = since === undefined ? [] : pods.map((pod) => ({ pod, container, since }));
  const isUpdate = input.type === OperationType.Update;
  return {
    quorum,
    pods,
    volumeClaims: listClaims(resource, cluster),
    secret: findSecret(resource, cluster, secretName)?.metadata ?? null,
    catalogue: isUpdate ? cluster.list(cloudNativePgKinds.catalogues) : [],
    logs: cluster.readLogs(sources),
  };
}

function findQuorum(input: ChangeInput, name: string, cluster: Cluster): ClusterObject | null {
  const kind = findQuorumKind(input);
  if (kind === null) return null;
  const found = attempt(() => cluster.get(kind, name), ['unserved']);
  // If an old operator lacks the kind, the write fails, with a better reason.
  return found.ok ? found.value : null;
}

function progress(input: ChangeInput, live: LiveState): ChangeProgress {
  const { readProgress, isWritten = hasFields, runsWith = () => true } = handlers[input.type];
  const login = readLoginProgress(input, live);
  if (login !== 'reached' || isLoginChange(input.type)) return login;
  const own = readProgress?.(input, live) ?? null;
  if (own !== null) return own;
  if (!isWritten(input, live)) return 'unwritten';
  const logged = readProgressFromLogs(input, live);
  if (logged !== 'reached') return logged;
  const { halted } = { ...input.spec, ...input.change };
  const isReached = halted
    ? readCluster(live.resource).health === DatabaseHealth.Halted
    : isSettled(live) && runsWith(input, live) && !awaitsQuorum(input, live);
  return isReached ? 'reached' : 'written';
}

function hasFields({ change }: ChangeInput, { resource }: LiveState): boolean {
  return isAppliedTo(change, readCluster(resource).spec);
}

/** All instances are ready, and the controller has nothing left to do. */
function isSettled({ resource: { spec, status }, pods }: LiveState): boolean {
  const replicas = field(spec, 'instances');
  return (
    field(status, 'phase') === healthyPhase &&
    field(status, 'readyInstances') === replicas &&
    pods.length === replicas &&
    pods.every(
      (pod) =>
        pod.metadata.deletionTimestamp === undefined &&
        field(findCondition(pod.status, 'Ready'), 'status') === 'True',
    )
  );
}

function patch(path: string, value: unknown): Change {
  return { operations: [{ op: 'add', path, value }] };
}

function annotate({ metadata }: ClusterObject, name: string, value: string): Change {
  return metadata.annotations === undefined
    ? patch('/metadata/annotations', { [name]: value })
    : patch(`/metadata/annotations/${name.replaceAll('/', '~1')}`, value);
}

function hasResources(pod: ClusterObject, { spec }: ClusterObject): boolean {
  const found = field(findContainer(pod.spec, container), 'resources');
  return (['cpu', 'memory'] as const).every((name) => {
    // Without a request, Kubernetes uses the limit.
    const desired =
      field(spec, 'resources', 'requests', name) ?? field(spec, 'resources', 'limits', name);
    return desired === undefined || isSameValue(name, field(found, 'requests', name), desired);
  });
}

function prepareSize({ change }: ChangeInput, resource: ClusterObject): readonly ClusterWrite[] {
  const size = change.storage;
  const isLower = size !== undefined && isLarger(readCluster(resource).spec.storage, size);
  return isLower ? lowerSize(resource, size) : [];
}

function hasCapacity({ change }: ChangeInput, { volumeClaims }: LiveState): boolean {
  const capacities = volumeClaims.map(({ status }) =>
    asString(field(status, 'capacity', 'storage')),
  );
  return capacities.every((capacity) => !isLarger(change.storage ?? '0', capacity));
}

/** A major update starts a new archive, so the old one gets its last writes first. */
function toUpdate(input: ChangeInput, resource: ClusterObject): Change {
  const { version } = { ...input.spec, ...input.change };
  const archive = toUpdatePatch(resource, version ?? '');
  const operations = [...imageOperations(resource, version), ...archive];
  if (wasStoppedForUpload(resource)) return { operations: [...operations, ...resumption] };
  const upload = readLastWrites(input, resource);
  if (archive.length === 0 || upload.state !== 'due') return { operations };
  return { operations: upload.operations, deferred: [...operations, ...resumption] };
}

function readUploadProgress(input: ChangeInput, { resource }: LiveState): ChangeProgress | null {
  if (!wasStoppedForUpload(resource)) return null;
  return readLastWrites(input, resource).state === 'uploading' ? 'written' : 'next-write-due';
}

/**
 * The resource can't have both fields. Without a version from a catalogue, the operator has set
 * `imageName` itself.
 */
function imageOperations(
  { spec }: ClusterObject,
  version: string | null,
): readonly PatchOperation[] {
  const desired = toImageFields(version);
  return ['imageName', 'imageCatalogRef'].flatMap((name): readonly PatchOperation[] => {
    const path = `/spec/${name}`;
    if (name in desired) return [{ op: 'add', path, value: desired[name] }];
    return field(spec, name) === undefined ? [] : [{ op: 'remove', path }];
  });
}

function runsImage(_input: ChangeInput, { resource, pods, catalogue }: LiveState): boolean {
  const reference = field(resource.spec, 'imageCatalogRef');
  const major = field(reference, 'major');
  const isNewMajor = field(resource.status, 'pgDataImageInfo', 'majorVersion') === major;
  const image = findImage(catalogue, reference) ?? field(resource.spec, 'imageName');
  return (
    (reference === undefined || isNewMajor) &&
    pods.every((pod) => field(findContainer(pod.spec, container), 'image') === image)
  );
}

/** The image that a reference stands for. Undefined if the catalogue has none. */
function findImage(catalogue: LiveState['catalogue'], reference: unknown): unknown {
  const found = catalogue.find(({ metadata }) => metadata.name === field(reference, 'name'));
  const isMeant = (image: unknown) => field(image, 'major') === field(reference, 'major');
  return field(listField(found?.spec, 'images').find(isMeant), 'image');
}

function isRestarted({ acceptedAt }: ChangeInput, { metadata }: ClusterObject): boolean {
  return metadata.annotations?.[restartName] === acceptedAt.toISOString();
}

function toParameters({ spec, change, acceptedAt, now }: ChangeInput): Change {
  return patch('/spec/postgresql/parameters', {
    ...(change.config ?? spec.config),
    [markerName]: `${acceptedAt.toISOString()}/${now.toISOString()}`,
  });
}

/** The controller adds its own parameters, so this only compares those of the spec. */
function hasParameters(input: ChangeInput, { resource }: LiveState): boolean {
  const { change, spec } = input;
  const found = field(resource.spec, 'postgresql', 'parameters');
  const isOurs = findMarker(input, resource) !== null;
  // A superseded operation may have left parameters that are in no spec.
  if (field(found, markerName) && !isOurs) return false;
  const desired = change.config ?? {};
  // The controller also re-adds a removed parameter, and its default may equal the old value.
  const removed = isOurs ? {} : spec.config;
  return Object.keys({ ...removed, ...desired }).every((name) =>
    name in desired
      ? field(found, name) === desired[name]
      : field(found, name) !== spec.config[name],
  );
}

/** Null if this operation hasn't written new parameters. */
function findMarker({ acceptedAt }: ChangeInput, { spec }: ClusterObject): Marker | null {
  const value = asString(field(spec, 'postgresql', 'parameters', markerName));
  const [accepted, written = ''] = value.split('/');
  const writtenAt = new Date(written);
  const isOurs = accepted === acceptedAt.toISOString() && !Number.isNaN(writtenAt.getTime());
  return isOurs ? { value, writtenAt } : null;
}

/** For new parameters, PostgreSQL reloads or restarts inside its pod. Only its log shows this. */
function readProgressFromLogs(input: ChangeInput, { resource, logs }: LiveState): ChangeProgress {
  const marker = findMarker(input, resource);
  if (marker === null) return 'reached';
  const states = logs.map((log) => readServerLog(log, marker));
  const rejected = states.find((state) => state.kind === 'rejected');
  if (rejected !== undefined) {
    return { rejection: `PostgreSQL rejected the parameters: ${rejected.message}.` };
  }
  const isLogged = states.every(({ kind }) => kind === 'applied');
  const waitedMs = input.now.getTime() - marker.writtenAt.getTime();
  return isLogged || waitedMs >= logWaitMsMax ? 'reached' : 'written';
}

/** A backup fails without a retry if its pod has no sidecar yet. So the schedule is only written afterwards. */
function readArchivingProgress(input: ChangeInput, live: LiveState): ChangeProgress {
  const { resource, pods, wasSubmitted } = live;
  const [wasOn, isOn] = [input.spec.backupSchedule !== null, input.change.backupSchedule !== null];
  if (isOn !== (findArchive(resource) !== null)) return 'unwritten';
  if (staysUnscheduled(input)) return 'reached';
  // Nothing changes in the resource, but the write checks that the store exists.
  if (wasOn && isOn && !wasSubmitted) return 'unwritten';
  const isRolledOut = pods.length > 0 && pods.every((pod) => hasSidecar(pod) === isOn);
  if (isRolledOut && (wasOn === isOn || isSettled(live))) return 'reached';
  // Without the plugin, archiving would fail until the disk is full.
  const since = asString(field(findCondition(resource.status, 'Ready'), 'lastTransitionTime'));
  const isDown =
    pluginDownPhases.includes(field(resource.status, 'phase')) &&
    input.now.getTime() - Date.parse(since) >= pluginWaitMsMax;
  const rejection = "The Barman Cloud plugin doesn't respond, so backups can't be turned on.";
  return isDown && !wasOn ? { rejection } : 'written';
}
