/** The state after the faults: rows of databases and operations, and resources in the cluster. */

import {
  type ComparedField,
  type DatabaseSpec,
  Engine,
  getDriver,
  type OperationType,
  Operator,
  type Reading,
  type SpecChange,
} from '@windlass/database-model';
import { type KubeClient, persistentVolumeClaims, secrets } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import { queryOnce } from '../query.ts';
import { type OperatorRequest, readRequests } from './concurrency.ts';

export type DatabaseRow = {
  readonly id: string;
  readonly name: string;
  readonly resourceName: string;
  /** present, deleted (its data is retained), or gone. */
  readonly status: string;
  readonly spec: DatabaseSpec;
  readonly health: string;
};

export type OperationRow = {
  readonly id: string;
  /** The X-Request-ID of the request. */
  readonly key: string | null;
  readonly databaseId: string;
  readonly type: OperationType;
  readonly change: SpecChange;
  readonly removesData: boolean;
  readonly origin: string;
  readonly status: string;
  readonly reason: string;
  readonly isSettled: boolean;
  readonly isCancelled: boolean;
  /** Milliseconds since 1970. */
  readonly createdAtMs: number;
  readonly endedAtMs: number | null;
  readonly deadlineMs: number;
};

export type ClusterDatabase = {
  readonly resourceName: string;
  readonly health: string;
  readonly spec: Pick<DatabaseSpec, ComparedField>;
};

export type Snapshot = {
  readonly databases: readonly DatabaseRow[];
  /** In the order of their creation. */
  readonly operations: readonly OperationRow[];
  readonly cluster: readonly ClusterDatabase[];
  readonly requests: readonly OperatorRequest[];
  /** Names of resources that have volumes, and of those that have credentials. */
  readonly volumes: ReadonlySet<string>;
  readonly credentials: ReadonlySet<string>;
};

export type SnapshotSource = {
  readonly databaseUrl: string;
  readonly kube: KubeClient;
  /** All names of this run start with it. */
  readonly prefix: string;
};

/** A healthy API server takes well under a second. */
const readDeadlineMs = 20_000;

export async function takeSnapshot({
  databaseUrl,
  kube,
  prefix,
}: SnapshotSource): Promise<Snapshot> {
  const signal = AbortSignal.timeout(readDeadlineMs);
  const like = [`${prefix}%`];
  const [rows, cluster, requests, volumes, credentials] = await Promise.all([
    queryOnce<object>(databaseUrl, [
      [databasesText, like],
      [operationsText, like],
    ]),
    readCluster(kube, prefix, signal),
    readRequests(kube, prefix, signal),
    listOwners(kube, persistentVolumeClaims, signal),
    listOwners(kube, secrets, signal),
  ]);
  const [databases = [], operations = []] = rows;
  return {
    databases: databases as readonly DatabaseRow[],
    operations: operations as readonly OperationRow[],
    cluster,
    requests,
    volumes,
    credentials,
  };
}

const databasesText = `
SELECT id, name, resource_name AS "resourceName", status, spec, health
  FROM databases WHERE name LIKE $1 ORDER BY id`;

const operationsText = `
SELECT o.id, (SELECT key FROM idempotency_keys k WHERE k.request_id = o.id LIMIT 1) AS key,
       o.database_id AS "databaseId", o.type, o.change, o.removes_data AS "removesData",
       o.origin, o.status, o.reason, o.settled AS "isSettled", o.cancelled AS "isCancelled",
       extract(epoch FROM o.created_at)::float8 * 1000 AS "createdAtMs",
       extract(epoch FROM o.ended_at)::float8 * 1000 AS "endedAtMs",
       extract(epoch FROM o.deadline)::float8 * 1000 AS "deadlineMs"
  FROM database_operations o JOIN databases d ON d.id = o.database_id
 WHERE d.name LIKE $1 ORDER BY o.id`;

async function readCluster(
  kube: KubeClient,
  prefix: string,
  signal: AbortSignal,
): Promise<readonly ClusterDatabase[]> {
  const labelSelector = `${labelNames.managedBy}=${managerName}`;
  const lists = await Promise.all(
    Object.values(Engine).map(async (engine) => {
      const driver = getDriver(engine, Operator.KubeDb);
      const options = { namespace: null, labelSelector, signal };
      const { items } = await kube.listAll(driver.resource, options);
      return items.map((item) => {
        const { health, spec }: Reading = driver.read(item);
        return { resourceName: item.metadata.name ?? '', health, spec };
      });
    }),
  );
  return lists.flat().filter(({ resourceName }) => resourceName.startsWith(prefix));
}

/** The operator labels everything that belongs to a resource with the resource's name. */
async function listOwners(
  kube: KubeClient,
  resource: typeof persistentVolumeClaims | typeof secrets,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const items = await kube.listMetadata(resource, {
    namespace: null,
    labelSelector: 'app.kubernetes.io/instance',
    signal,
  });
  return new Set(
    items.map(({ metadata }) => metadata.labels?.['app.kubernetes.io/instance'] ?? ''),
  );
}
