/** Where the application looks for its data, and which data it finds there. */
import { compareText } from '@windlass/base';
import type { Container, Deployment } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { listVariables, toDatabaseId, toDatabaseSource } from '../../spec/database-variables.ts';
import { listContainers, type Version } from './version.ts';

/** A mount or a variable. */
export type Link = {
  /** The container, and the mount's path or the variable's name. */
  readonly place: string;
  /** Equal for links to the same data. Null for a volume that is no claim. */
  readonly dataId: string | null;
  /** The name of the claim or the database. Null for anything else, such as a plain value. */
  readonly store: string | null;
};

/** The `dataId` is the claim's name, followed by the folder in it, if only that is mounted. */
export function listMountLinks({ deployment }: Pick<Version, 'deployment'>): Link[] {
  const links = listContainers(deployment).flatMap((container) =>
    listMounts(container).map(({ volume, path, folder }) => {
      const store = findClaimName(deployment, volume);
      const dataId = store === null ? null : normalizePath(`${store}/${folder}`);
      return { place: `${container.name} ${normalizePath(path)}`, dataId, store };
    }),
  );
  return links.toSorted(byPlace);
}

/** A plain variable gets a `dataId` too, because a user can write out a database's host or Secret. */
export function listVariableLinks({ spec, identity }: Version): Link[] {
  const links = listVariables(spec).flatMap(({ variable, container }) => {
    const source = toDatabaseSource(variable);
    if (source === undefined) return [];
    return {
      place: `${container} ${variable.name}`,
      dataId: toDatabaseId(source, identity.namespace),
      store: variable.database === undefined ? null : shortName(variable.database.name),
    };
  });
  return links.toSorted(byPlace);
}

function listMounts({ volumeMounts = [], volumeDevices = [] }: Container) {
  const folders = volumeMounts.map(({ name, mountPath, subPath, subPathExpr }) => ({
    volume: name,
    path: mountPath,
    folder: subPath || subPathExpr || '',
  }));
  const devices = volumeDevices.map(({ name, devicePath }) => ({
    volume: name,
    path: devicePath,
    folder: '',
  }));
  return [...folders, ...devices];
}

function findClaimName({ spec }: Deployment, volumeName: string): string | null {
  const volume = spec?.template.spec?.volumes?.find(({ name }) => name === volumeName);
  return volume?.persistentVolumeClaim?.claimName ?? null;
}

function normalizePath(path: string): string {
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  return parts.join('/');
}

function byPlace(left: Link, right: Link): number {
  return compareText(left.place, right.place);
}
