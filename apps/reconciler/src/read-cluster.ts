/** Reads the state of all databases from the cluster. */

import {
  type Driver,
  drivers,
  type FinishedRequest,
  groupFinishedRequests,
  type ObjectKind,
  type Reading,
  RequestPhase,
  readMark,
  toResourceKey,
} from '@windlass/database-model';
import type { DatabaseRecord } from '@windlass/database-store';
import { findObject, type KubeClient, KubeError, type KubeList } from '@windlass/kube';
import { type KubeObject, labelNames, managerName } from '@windlass/kube-model';

export type ObservedResource = {
  readonly reading: Reading;
  /** ID of the last operation that was submitted; empty if the resource names none. */
  readonly operation: string;
  readonly requests: readonly FinishedRequest[];
  /** Its active backup schedules. Missing if they couldn't be read. */
  readonly schedules?: readonly string[];
};

type ClusterState = {
  /** The kinds that could be read. The state of other databases is unknown. */
  readonly kinds: ReadonlySet<string>;
  /** Why the other kinds couldn't be read. Omits kinds whose operator isn't installed. */
  readonly failures: ReadonlyMap<string, KubeError>;
  /** By `toResourceKey`. */
  readonly resources: ReadonlyMap<string, ObservedResource>;
};

export type ClusterReader = (signal: AbortSignal) => Promise<ClusterState>;

/** Resources contain pod templates: a page is about 2 MB of JSON, and takes 15 ms to read. */
const pageMax = 100;
/** If more resources have changed, reading all of them is cheaper than reading them one by one. */
const individualReadsMax = 100;
const readConcurrency = 8;

const labelSelector = `${labelNames.managedBy}=${managerName}`;

export function formatKind({
  engine,
  operator,
}: Pick<DatabaseRecord, 'engine' | 'operator'>): string {
  return `${engine} on ${operator}`;
}

type CachedResource = Omit<ObservedResource, 'requests'> & { readonly version: string };

/**
 * Caches what it has read, in a few hundred bytes per database, and reads only resources whose
 * version has changed. For the others, it lists only names and versions, which is 100 times
 * smaller. A kind that can't be read, for example because its API service is down, doesn't affect
 * the other kinds.
 */
export function createClusterReader(kube: KubeClient): ClusterReader {
  const known = new Map<Driver, ReadonlyMap<string, CachedResource>>();
  return async (signal) => {
    const kinds = new Set<string>();
    const failures = new Map<string, KubeError>();
    const resources = new Map<string, ObservedResource>();
    for (const driver of drivers) {
      try {
        if (!(await kube.serves(driver.resource, { signal }))) continue;
        const read = await readResources(kube, driver, known.get(driver) ?? new Map(), signal);
        known.set(driver, read);
        // Read after the resources, so that the list includes the request behind each change.
        const { running, finished } = await readRequests(kube, driver, signal);
        const schedules = read.size > 0 && (await readSchedules(kube, driver, signal, failures));
        kinds.add(formatKind(driver));
        for (const [key, { reading, operation }] of read) {
          const isPaused = reading.isPaused || running.has(key);
          resources.set(key, {
            reading: { ...reading, isPaused },
            operation,
            requests: finished.get(key) ?? [],
            ...(schedules && { schedules: schedules.get(key) ?? [] }),
          });
        }
      } catch (error) {
        if (signal.aborted || !(error instanceof KubeError)) throw error;
        failures.set(formatKind(driver), error);
      }
    }
    return { kinds, failures, resources };
  };
}

async function readResources(
  kube: KubeClient,
  driver: Driver,
  known: ReadonlyMap<string, CachedResource>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, CachedResource>> {
  if (known.size === 0) return readAll(kube, driver, signal);
  const options = { namespace: null, labelSelector, signal };
  const listed = await kube.listMetadata(driver.resource, options);
  const read = new Map<string, CachedResource>();
  const changed: KubeObject[] = [];
  for (const object of listed) {
    const key = toResourceKey(object.metadata);
    const before = known.get(key);
    if (before !== undefined && before.version === object.metadata.resourceVersion)
      read.set(key, before);
    else changed.push(object);
  }
  if (changed.length > individualReadsMax) return readAll(kube, driver, signal);
  for (let at = 0; at < changed.length; at += readConcurrency) {
    const batch = changed.slice(at, at + readConcurrency);
    const objects = await Promise.all(
      batch.map(({ metadata: { name = '', namespace = null } }) =>
        findObject(kube, driver.resource, { name, namespace, signal }),
      ),
    );
    for (const object of objects) if (object !== null) add(read, driver, object);
  }
  return read;
}

async function readAll(
  kube: KubeClient,
  driver: Driver,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, CachedResource>> {
  const read = new Map<string, CachedResource>();
  await forEachPage(kube, driver.resource, { labelSelector }, signal, (items) => {
    for (const item of items) add(read, driver, item);
  });
  return read;
}

function add(read: Map<string, CachedResource>, driver: Driver, object: KubeObject): void {
  const { resourceVersion: version = '' } = object.metadata;
  read.set(toResourceKey(object.metadata), {
    version,
    reading: driver.read(object),
    operation: readMark(object)?.id ?? '',
  });
}

/** By `toResourceKey`. Null if they can't be read, which doesn't stop other repairs. */
async function readSchedules(
  kube: KubeClient,
  { backups }: Driver,
  signal: AbortSignal,
  failures: Map<string, KubeError>,
) {
  const { kind, read } = backups.schedules;
  const found = new Map<string, readonly string[]>();
  try {
    if (!(await kube.serves(kind, { signal }))) return null;
    await forEachPage(kube, kind, {}, signal, (items) => {
      for (const item of items) {
        const active = read(item);
        if (active === null) continue;
        const key = toResourceKey({ ...item.metadata, name: active.resourceName });
        found.set(key, [...(found.get(key) ?? []), active.cron]);
      }
    });
    return found;
  } catch (error) {
    if (signal.aborted || !(error instanceof KubeError)) throw error;
    failures.set(kind.kind, error);
    return null;
  }
}

type Requests = {
  /** Keys of the resources that a request is changing. */
  readonly running: ReadonlySet<string>;
  readonly finished: ReadonlyMap<string, readonly FinishedRequest[]>;
};

async function readRequests(
  kube: KubeClient,
  { requests }: Driver,
  signal: AbortSignal,
): Promise<Requests> {
  if (requests === null) return { running: new Set(), finished: new Map() };
  const { kind, read, getTargetName } = requests;
  const found: KubeObject[] = [];
  await forEachPage(kube, kind, {}, signal, (items) => found.push(...items));
  const running = found.filter((request) => read(request).phase === RequestPhase.Progressing);
  return {
    running: new Set(
      running.map((each) => toResourceKey({ ...each.metadata, name: getTargetName(each) })),
    ),
    finished: groupFinishedRequests(requests, found),
  };
}

export async function forEachPage(
  kube: KubeClient,
  kind: ObjectKind,
  selection: { readonly labelSelector?: string },
  signal: AbortSignal,
  onPage: (items: readonly KubeObject[]) => void,
): Promise<void> {
  let token: string | null = null;
  do {
    const page: KubeList = await kube.list(kind, {
      namespace: null,
      ...selection,
      limit: pageMax,
      continue: token,
      signal,
    });
    onPage(page.items);
    token = page.continue;
  } while (token !== null);
}
