/** The Cluster of CloudNativePG: how to make one from a spec, and how to read its spec and health. */
import { type Offer, parseVersion } from '../../spec/choose-version.ts';
import {
  type ClusterObject,
  DatabaseHealth,
  type DatabaseIdentity,
  type DatabaseSpec,
  type Manifest,
  type Reading,
} from '../../spec/types.ts';
import { asString, field, listField } from '../fields.ts';
import { readFullDisk } from '../full-disk.ts';
import { toManifest, toResources } from '../manifests.ts';
import { readArchiving } from './archive.ts';
import { cloudNativePgKinds, toArchivingFields } from './backups.ts';
import { hasReadOnlyLogin, toLoginFields } from './login.ts';
import { clusterLabel } from './objects.ts';
import { toRecoveryFields } from './restore.ts';
import { isSynchronous, synchronousSettings, toInstances } from './scaling.ts';

const { clusters } = cloudNativePgKinds;
const { group } = clusters;
export const container = 'postgres';
export const healthyPhase = 'Cluster in healthy state';
/** In these phases, the operator replaces no pods, and doesn't update `readyInstances`. */
export const pluginDownPhases: readonly unknown[] = [
  'Cluster cannot proceed to reconciliation due to an unknown plugin being required',
  'Cluster cannot proceed to reconciliation due to an error while interacting with plugins',
];
export const hibernationName = 'cnpg.io/hibernation';

export function toResource(
  identity: DatabaseIdentity,
  spec: DatabaseSpec,
  recreatedAt?: Date,
): Manifest {
  const clusterSpec = {
    ...toInstances(spec),
    ...toImageFields(spec.version),
    topologySpreadConstraints: [toZoneSpread(identity.resourceName)],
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
  const annotations = { [hibernationName]: toHibernation(spec) };
  return toManifest(clusters, identity, clusterSpec, { annotations });
}

/**
 * Also for a single replica, because adding this later would restart the primary. The selector
 * includes the operator's Jobs, whose pods determine the zone of each volume.
 */
function toZoneSpread(resourceName: string) {
  return {
    topologyKey: 'topology.kubernetes.io/zone',
    maxSkew: 1,
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: { [clusterLabel]: resourceName } },
  };
}

export function toHibernation({ halted }: Pick<DatabaseSpec, 'halted'>): string {
  return halted ? 'on' : 'off';
}

/** `17-postgresql-standard`: major version 17 of this catalogue. Any other text is an image name. */
const catalogued = /^(\d+)-([a-z0-9][a-z0-9.-]*)$/;

export function toImageFields(version: string | null): Readonly<Record<string, unknown>> {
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

export function listOffers(catalogue: readonly ClusterObject[]): readonly Offer[] {
  return catalogue.flatMap(({ metadata: { name = '' }, spec }) =>
    listField(spec, 'images').map((each) => {
      const major = asString(field(each, 'major'));
      const tagged = parseVersion(asString(field(each, 'image')));
      const version = tagged?.startsWith(`${major}.`) ? tagged : major;
      return { name: `${major}-${name}`, version, flavour: name };
    }),
  );
}

export function readCluster(object: ClusterObject): Reading {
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
    ...readBackupResult(object),
  };
}

/** The condition is also false while a backup runs. */
function readBackupResult({ status }: ClusterObject): Pick<Reading, 'backupResult'> {
  const condition = findCondition(status, 'LastBackupSucceeded');
  const message = asString(field(condition, 'message'));
  const doneAt = new Date(asString(field(condition, 'lastTransitionTime'))).toJSON();
  if (field(condition, 'status') === 'True')
    return { backupResult: { status: 'done', message, ...(doneAt && { doneAt }) } };
  const hasFailed = field(condition, 'reason') === 'LastBackupFailed';
  return hasFailed ? { backupResult: { status: 'failed', message } } : {};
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

export function findCondition(status: unknown, type: string): unknown {
  return listField(status, 'conditions').find((each) => field(each, 'type') === type);
}
