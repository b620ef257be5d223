/**
 * CloudNativePG (postgresql.cnpg.io/v1), based on its definitions and its controller's source code. It has no
 * request objects: Windlass changes the resource itself, and the controller applies the change. The status may
 * still describe the state before the change, so the pods, their logs and the volumes are checked too.
 */

import { AssertionError } from '@windlass/base';
import { staysUnscheduled } from '../spec/backup-schedule.ts';
import { type Offer, parseVersion } from '../spec/choose-version.ts';
import {
  isAppliedTo,
  isLarger,
  isLoginChange,
  isSameValue,
  OperationType,
} from '../spec/operations.ts';
import {
  type ClusterObject,
  DatabaseHealth,
  type DatabaseIdentity,
  type DatabaseSpec,
  Engine,
  type Manifest,
  Operator,
  type Reading,
} from '../spec/types.ts';
import { cloudNativePgAdoption } from './cloudnative-pg-adoption.ts';
import { readArchiving } from './cloudnative-pg-archive.ts';
import {
  cloudNativePgBackups,
  cloudNativePgKinds,
  findArchive,
  hasSidecar,
  toArchivingFields,
  toArchivingPatch,
  toUpdatePatch,
} from './cloudnative-pg-backups.ts';
import { cloudNativePgExtensions } from './cloudnative-pg-extensions.ts';
import {
  cloudNativePgLogin,
  hasReadOnlyLogin,
  readLoginProgress,
  toLoginFields,
} from './cloudnative-pg-login.ts';
import { cloudNativePgRestore, toRecoveryFields } from './cloudnative-pg-restore.ts';
import {
  awaitsQuorum,
  findQuorumKind,
  isSynchronous,
  readScalingProgress,
  synchronousSettings,
  toInstances,
  toScaling,
} from './cloudnative-pg-scaling.ts';
import type {
  Change,
  ChangeInput,
  ChangeProgress,
  Driver,
  LiveState,
  PatchOperation,
} from './driver.ts';
import { asString, field, findContainer, listField } from './fields.ts';
import { readFullDisk } from './full-disk.ts';
import { toManifest, toObjectKind, toResources } from './manifests.ts';
import { postgresOwnParameters } from './own-parameters.ts';
import { type Marker, readServerLog } from './server-log.ts';

const group = 'postgresql.cnpg.io';
const { clusters } = cloudNativePgKinds;
const container = 'postgres';
const healthyPhase = 'Cluster in healthy state';
/** In these phases, the operator replaces no pods, and doesn't update `readyInstances`. */
const pluginDownPhases: readonly unknown[] = [
  'Cluster cannot proceed to reconciliation due to an unknown plugin being required',
  'Cluster cannot proceed to reconciliation due to an error while interacting with plugins',
];
const hibernationName = 'cnpg.io/hibernation';
const restartName = 'kubectl.kubernetes.io/restartedAt';
/**
 * A parameter that `reconfigure` adds, with two timestamps: `<accepted>/<written>`. PostgreSQL logs
 * its new value, so a late reload for an earlier operation isn't mistaken for this one.
 */
const markerName = 'windlass.reconfigured';

/** A log can be rotated, too long, or turned off. After this time, the operator's status is enough. */
const logWaitMsMax = 60_000;
/** Nothing shows when PostgreSQL gets a new password. On an overloaded node, it took about 5 s. */
const passwordDelayMs = 10_000;
/** The operator retries a plugin every 15 s, and single errors are normal. */
const pluginWaitMsMax = 60_000;

export const cloudNativePgDriver: Driver = {
  engine: Engine.Postgres,
  operator: Operator.CloudNativePg,
  resource: clusters,
  catalogue: { ...toObjectKind(group, 'v1', 'ClusterImageCatalog'), namespaced: false },
  choosesVersion: true,
  keepData: null,
  ownParameters: [...postgresOwnParameters, markerName],
  unsupportedFields: [],
  replicasProblem: () => null,
  toResource,
  read,
  instances: {
    selector: 'cnpg.io/podRole=instance',
    nameLabel: 'cnpg.io/cluster',
    container,
    claimPrefix: '',
  },
  offers,
  getMethod: (type) => {
    if (type === OperationType.Backup) return 'request';
    return type === OperationType.Delete ? 'deletion' : 'change';
  },
  requests: null,
  changes: {
    make,
    progress,
    findQuorumKind,
    labelSelectors: (name) => ({
      pods: `cnpg.io/cluster=${name},cnpg.io/podRole=instance`,
      // An adopted Cluster can have further volumes, which `storage` doesn't describe.
      volumeClaims: `cnpg.io/cluster=${name},cnpg.io/pvcRole notin (PG_WAL,PG_TABLESPACE)`,
    }),
    findLogs: (input, resource) => {
      const marker = findMarker(input, resource);
      return marker && { container, since: marker.writtenAt };
    },
  },
  adoption: cloudNativePgAdoption,
  readOnlyLogin: cloudNativePgLogin,
  backups: {
    ...cloudNativePgBackups,
    objects: cloudNativePgExtensions,
    restore: cloudNativePgRestore,
  },
  connection: ({ resourceName, namespace }) => ({
    host: `${resourceName}-rw.${namespace}.svc`,
    port: 5432,
    database: 'app',
    secret: { name: `${resourceName}-app`, usernameKey: 'username', passwordKey: 'password' },
    urlSecret: { name: `${resourceName}-app`, key: 'uri' },
  }),
};

function toResource(identity: DatabaseIdentity, spec: DatabaseSpec, recreatedAt?: Date): Manifest {
  const clusterSpec = {
    ...toInstances(spec),
    ...toImageFields(spec.version),
    storage: {
      size: spec.storage,
      ...(spec.storageClass === null ? {} : { storageClass: spec.storageClass }),
    },
    resources: toResources(spec),
    postgresql: {
      parameters: spec.config,
      ...(spec.synchronous && { synchronous: synchronousSettings }),
    },
    ...toRecoveryFields(spec.restoredFrom),
    ...toLoginFields(identity.resourceName, spec, recreatedAt !== undefined),
    ...toArchivingFields(identity.resourceName, spec, recreatedAt ?? null),
  };
  const annotations = { [hibernationName]: hibernation(spec) };
  return toManifest(clusters, identity, clusterSpec, { annotations });
}

function hibernation({ halted }: Pick<DatabaseSpec, 'halted'>): string {
  return halted ? 'on' : 'off';
}

/** `17-postgresql-standard`: major version 17 of this catalogue. Any other text is an image name. */
const catalogued = /^(\d+)-([a-z0-9][a-z0-9.-]*)$/;

function toImageFields(version: string | null): Readonly<Record<string, unknown>> {
  if (version === null) return {};
  const [, major, name] = catalogued.exec(version) ?? [];
  if (name === undefined) return { imageName: version };
  const reference = { apiGroup: group, kind: 'ClusterImageCatalog', name, major: Number(major) };
  return { imageCatalogRef: reference };
}

function getVersion({ spec, status }: ClusterObject): string {
  const reference = field(spec, 'imageCatalogRef');
  if (reference !== undefined) {
    return `${asString(field(reference, 'major'))}-${asString(field(reference, 'name'))}`;
  }
  return asString(field(spec, 'imageName')) || asString(field(status, 'image'));
}

function offers(catalogue: readonly ClusterObject[]): readonly Offer[] {
  return catalogue.flatMap(({ metadata: { name = '' }, spec }) =>
    listField(spec, 'images').map((each) => {
      const major = asString(field(each, 'major'));
      const tagged = parseVersion(asString(field(each, 'image')));
      const version = tagged?.startsWith(`${major}.`) ? tagged : major;
      return { name: `${major}-${name}`, version, flavour: name };
    }),
  );
}

function read(object: ClusterObject): Reading {
  const { metadata, spec, status } = object;
  const requests = field(spec, 'resources', 'requests');
  const replicas = Number(field(spec, 'instances') ?? 1);
  const phase = asString(field(status, 'phase'));
  const health = getHealth(object, replicas);
  return {
    health,
    reason: health === DatabaseHealth.Halted ? 'Hibernated' : phase || 'Provisioning',
    message: phase === healthyPhase ? '' : asString(field(status, 'phaseReason')),
    // The phase can outlast the problem.
    ...(health !== DatabaseHealth.Healthy &&
      health !== DatabaseHealth.Halted &&
      readFullDisk(object)),
    spec: {
      version: getVersion(object),
      replicas,
      synchronous: isSynchronous(object),
      readOnlyLogin: hasReadOnlyLogin(object),
      cpu: asString(field(requests, 'cpu')),
      memory: asString(field(requests, 'memory')),
      storage: asString(
        field(spec, 'storage', 'size') ??
          field(spec, 'storage', 'pvcTemplate', 'resources', 'requests', 'storage'),
      ),
      halted: metadata.annotations?.[hibernationName] === 'on',
    },
    isPaused: false,
    archiving: readArchiving(object),
  };
}

function getHealth({ status }: ClusterObject, replicas: number): DatabaseHealth {
  if (field(findCondition(status, hibernationName), 'reason') === 'Hibernated') {
    return DatabaseHealth.Halted;
  }
  if (pluginDownPhases.includes(field(status, 'phase'))) return DatabaseHealth.Unknown;
  const ready = Number(field(status, 'readyInstances') ?? 0);
  if (ready >= replicas) return DatabaseHealth.Healthy;
  if (ready > 0) return DatabaseHealth.Degraded;
  if (field(status, 'phase') === 'Setting up primary') return DatabaseHealth.Provisioning;
  // Set as soon as an instance has a volume, and never cleared.
  const hasRun = field(findCondition(status, 'Initialized'), 'status') === 'True';
  return hasRun ? DatabaseHealth.Unhealthy : DatabaseHealth.Provisioning;
}

function findCondition(status: unknown, type: string): unknown {
  return listField(status, 'conditions').find((each) => field(each, 'type') === type);
}

function make(input: ChangeInput, resource: ClusterObject): Change {
  const { type, change, spec, acceptedAt, now } = input;
  const desired = { ...spec, ...change };
  switch (type) {
    case OperationType.Scale:
      return toScaling(input, resource);
    case OperationType.Resize:
      return patch('/spec/resources', toResources(desired, field(resource.spec, 'resources')));
    case OperationType.Grow:
      return patch('/spec/storage/size', desired.storage);
    case OperationType.Update: {
      const archive = toUpdatePatch(resource, desired.version ?? '');
      return {
        kind: 'patch',
        operations: [...imageOperations(resource, desired.version), ...archive],
      };
    }
    case OperationType.ScheduleBackups:
      return { kind: 'patch', operations: toArchivingPatch(resource, desired, now) };
    case OperationType.Reconfigure:
      return patch('/spec/postgresql/parameters', {
        ...desired.config,
        [markerName]: `${acceptedAt.toISOString()}/${now.toISOString()}`,
      });
    case OperationType.Restart:
      return annotate(resource, restartName, acceptedAt.toISOString());
    case OperationType.Halt:
    case OperationType.Resume:
      return annotate(resource, hibernationName, hibernation(desired));
    case OperationType.RotateCredentials:
      return { kind: 'delete-secret' };
    default:
      throw new AssertionError(`${type} doesn't change an existing resource`);
  }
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

function patch(path: string, value: unknown): Change {
  return { kind: 'patch', operations: [{ op: 'add', path, value }] };
}

function annotate({ metadata }: ClusterObject, name: string, value: string): Change {
  return metadata.annotations === undefined
    ? patch('/metadata/annotations', { [name]: value })
    : patch(`/metadata/annotations/${name.replaceAll('/', '~1')}`, value);
}

/** Null if this operation hasn't written new parameters. */
function findMarker({ acceptedAt }: ChangeInput, { spec }: ClusterObject): Marker | null {
  const value = asString(field(spec, 'postgresql', 'parameters', markerName));
  const [accepted, written = ''] = value.split('/');
  const writtenAt = new Date(written);
  const isOurs = accepted === acceptedAt.toISOString() && !Number.isNaN(writtenAt.getTime());
  return isOurs ? { value, writtenAt } : null;
}

function progress(input: ChangeInput, live: LiveState): ChangeProgress {
  if (input.type === OperationType.ScheduleBackups) return readArchivingProgress(input, live);
  // Only its Database changes.
  if (input.type === OperationType.SetExtensions) return 'reached';
  const login = readLoginProgress(input, live);
  if (login !== 'reached' || isLoginChange(input.type)) return login;
  const scaling = input.type === OperationType.Scale ? readScalingProgress(input, live) : null;
  if (scaling !== null) return scaling;
  if (!isWritten(input, live)) return 'unwritten';
  const logged = readProgressFromLogs(input, live);
  if (logged !== 'reached') return logged;
  const { halted } = { ...input.spec, ...input.change };
  const isReached = halted
    ? read(live.resource).health === DatabaseHealth.Halted
    : isSettled(live) && runsWith(input, live) && !awaitsQuorum(input, live);
  return isReached ? 'reached' : 'written';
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

function isWritten(input: ChangeInput, { resource, wasSubmitted, secret }: LiveState): boolean {
  const { type, change, spec, acceptedAt } = input;
  switch (type) {
    case OperationType.Create:
    case OperationType.Recreate:
      return true;
    case OperationType.Restart:
      return resource.metadata.annotations?.[restartName] === acceptedAt.toISOString();
    case OperationType.Reconfigure: {
      // The controller adds its own parameters, so only compare those of the spec.
      const found = field(resource.spec, 'postgresql', 'parameters');
      // A superseded operation may have left parameters that are in no spec.
      if (field(found, markerName) && findMarker(input, resource) === null) return false;
      const desired = change.config ?? {};
      // The controller also re-adds a removed parameter, and its default may equal the old value.
      const removed = findMarker(input, resource) === null ? spec.config : {};
      return Object.keys({ ...removed, ...desired }).every((name) =>
        name in desired
          ? field(found, name) === desired[name]
          : field(found, name) !== spec.config[name],
      );
    }
    case OperationType.RotateCredentials:
      return wasSubmitted || secret === null;
    default:
      return isAppliedTo(change, read(resource).spec);
  }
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

/** Whether the database runs with the change. The phase doesn't show this, because it may be out of date. */
function runsWith(
  { type, change, acceptedAt, now }: ChangeInput,
  { resource: { spec, status }, pods, volumeClaims, catalogue, secret }: LiveState,
): boolean {
  switch (type) {
    case OperationType.Resize:
      return pods.every((pod) => {
        const found = field(findContainer(pod.spec, container), 'resources');
        return (['cpu', 'memory'] as const).every((name) => {
          // Without a request, Kubernetes uses the limit.
          const desired =
            field(spec, 'resources', 'requests', name) ?? field(spec, 'resources', 'limits', name);
          return (
            desired === undefined || isSameValue(name, field(found, 'requests', name), desired)
          );
        });
      });
    case OperationType.Grow:
      return volumeClaims.every(
        (claim) =>
          !isLarger(change.storage ?? '0', asString(field(claim.status, 'capacity', 'storage'))),
      );
    case OperationType.Update: {
      const reference = field(spec, 'imageCatalogRef');
      const major = field(reference, 'major');
      const isNewMajor = field(status, 'pgDataImageInfo', 'majorVersion') === major;
      const image = findImage(catalogue, reference) ?? field(spec, 'imageName');
      return (
        (reference === undefined || isNewMajor) &&
        pods.every((pod) => field(findContainer(pod.spec, container), 'image') === image)
      );
    }
    case OperationType.Restart:
      return pods.every(
        ({ metadata }) => metadata.annotations?.[restartName] === acceptedAt.toISOString(),
      );
    case OperationType.RotateCredentials:
      return (
        secret !== null &&
        field(status, 'secretsResourceVersion', 'applicationSecretVersion') ===
          secret.resourceVersion &&
        now.getTime() - Date.parse(secret.creationTimestamp ?? '') >= passwordDelayMs
      );
    default:
      return true;
  }
}

/** The image that a reference stands for. Undefined if the catalogue has none. */
function findImage(catalogue: LiveState['catalogue'], reference: unknown): unknown {
  const found = catalogue.find(({ metadata }) => metadata.name === field(reference, 'name'));
  const isMeant = (image: unknown) => field(image, 'major') === field(reference, 'major');
  return field(listField(found?.spec, 'images').find(isMeant), 'image');
}
