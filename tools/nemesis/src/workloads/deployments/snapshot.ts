/** The state after the faults: rows in PostgreSQL, objects in the cluster, API responses. */

import { readOwnership } from '@windlass/deployment-model';
import { deployments, type KubeClient } from '@windlass/kube';
import { type Deployment, labelNames, managerName } from '@windlass/kube-model';
import { type Api, getField, listAll } from '../api.ts';
import { queryOnce } from '../query.ts';
import type { Intent } from './intent.ts';

type RequestRow = {
  readonly id: string;
  readonly key: string;
  readonly userId: string;
  readonly identifier: string;
  readonly type: string;
  readonly status: string;
  readonly revision: number;
  readonly deadLettered: boolean;
};

export type RevisionRow = {
  readonly identifier: string;
  readonly revision: number;
  readonly requestId: string;
  readonly operation: string;
  readonly status: string;
  readonly intent: Intent;
  readonly errorCode: string | null;
  readonly errorMessage: string | null;
  readonly attempts: number;
  /** Milliseconds since 1970. */
  readonly createdAtMs: number;
  readonly endedAtMs: number | null;
};

type KeyRow = { readonly userId: string; readonly key: string; readonly revision: number };
type AuditRow = {
  readonly target: string;
  readonly revision: number;
  readonly action: string;
  /** `accepted`, or the reason why the platform acted automatically. */
  readonly outcome: string;
};

export type ClusterObject = {
  readonly identifier: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly revision: number;
  readonly readyReplicas: number;
  readonly intent: Intent;
};

/** A deployment as GET /deployments shows it. */
export type ShownDeployment = {
  readonly identifier: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly revision: number;
  readonly image: string;
  readonly replicas: number;
  readonly readyReplicas: number;
  readonly paused: boolean;
};

export type Snapshot = {
  readonly requests: readonly RequestRow[];
  readonly revisions: readonly RevisionRow[];
  readonly keys: readonly KeyRow[];
  /** Entries for accepted changes, by users and by the system. */
  readonly audit: readonly AuditRow[];
  readonly cluster: readonly ClusterObject[];
  readonly shown: readonly ShownDeployment[];
  /** `<request id> <revision>` for each item of /dead-letters. */
  readonly deadLetters: ReadonlySet<string>;
};

export type SnapshotSource = {
  readonly databaseUrl: string;
  readonly kube: KubeClient;
  readonly api: Api;
  readonly users: readonly string[];
  /** All identifiers of this run start with it. */
  readonly prefix: string;
};

/** A snapshot of a healthy platform takes well under a second. */
const readDeadlineMs = 20_000;

export async function takeSnapshot(source: SnapshotSource): Promise<Snapshot> {
  const signal = AbortSignal.timeout(readDeadlineMs);
  const { api, users, prefix } = source;
  const [database, cluster, shown, letters] = await Promise.all([
    readDatabase(source.databaseUrl, prefix),
    readCluster(source.kube, prefix, signal),
    Promise.all(users.map((user) => listAll(api, user, '/deployments', signal))),
    Promise.all(users.map((user) => listAll(api, user, '/dead-letters', signal))),
  ]);
  return {
    ...database,
    cluster,
    shown: shown.flat().map(shownDeployment),
    deadLetters: new Set(
      letters
        .flat()
        .map(
          (item) => `${String(getField(item, 'requestId'))} ${String(getField(item, 'revision'))}`,
        ),
    ),
  };
}

type DatabaseRow = Readonly<Record<string, unknown>>;

async function readDatabase(databaseUrl: string, prefix: string) {
  const like = [`${prefix}%`];
  const [requests = [], revisions = [], keys = [], audit = []] = await queryOnce<DatabaseRow>(
    databaseUrl,
    [
      [requestsText, like],
      [revisionsText, like],
      [keysText, like],
      [auditText, like],
    ],
  );
  return {
    requests: requests as readonly RequestRow[],
    revisions: revisions.map(
      ({ spec, ...row }) => ({ ...row, intent: toIntent(spec) }) as RevisionRow,
    ),
    keys: keys as readonly KeyRow[],
    audit: audit as readonly AuditRow[],
  };
}

const requestsText = `
SELECT id, idempotency_key AS "key", user_id AS "userId", identifier, type, status,
       revision::int AS revision, dead_lettered AS "deadLettered"
  FROM deployment_requests WHERE identifier LIKE $1`;

const revisionsText = `
SELECT identifier, revision::int AS revision, request_id AS "requestId", operation, status, spec,
       error_code AS "errorCode", error_message AS "errorMessage", attempts,
       extract(epoch FROM created_at)::float8 * 1000 AS "createdAtMs",
       extract(epoch FROM ended_at)::float8 * 1000 AS "endedAtMs"
  FROM revisions WHERE identifier LIKE $1 ORDER BY identifier, revision`;

const keysText = `
SELECT k.user_id AS "userId", k.key, k.revision::int AS revision
  FROM idempotency_keys k JOIN deployment_requests q ON q.id = k.request_id
 WHERE q.identifier LIKE $1`;

/** The entries that have added a revision. Rejections have none, and failures come later. */
const auditText = `
SELECT target, revision::int AS revision, action, outcome
  FROM audit_log
 WHERE target LIKE $1 AND revision IS NOT NULL
   AND (outcome = 'accepted' OR action IN ('request.reopen', 'request.catch-up'))`;

function toIntent(spec: unknown): Intent {
  const env = getField(spec, 'env');
  return {
    image: String(getField(spec, 'image')),
    replicas: Number(getField(spec, 'replicas')),
    env: variables(env),
    paused: getField(spec, 'paused') === true,
  };
}

function variables(env: unknown): Intent['env'] {
  if (!Array.isArray(env)) return [];
  return env.map((each: unknown) => ({
    name: String(getField(each, 'name')),
    value: String(getField(each, 'value')),
  }));
}

async function readCluster(kube: KubeClient, prefix: string, signal: AbortSignal) {
  const list = await kube.listAll(deployments, {
    namespace: null,
    labelSelector: `${labelNames.managedBy}=${managerName}`,
    signal,
  });
  return list.items.filter(({ metadata }) => metadata.name?.startsWith(prefix)).map(clusterObject);
}

function clusterObject({ metadata, spec, status }: Deployment): ClusterObject {
  const container = spec?.template?.spec?.containers[0];
  return {
    identifier: metadata.name ?? '',
    uid: metadata.uid ?? '',
    resourceVersion: metadata.resourceVersion ?? '',
    revision: readOwnership(metadata).revision,
    readyReplicas: status?.readyReplicas ?? 0,
    intent: {
      image: String(container?.image),
      replicas: spec?.replicas ?? 1,
      env: variables(getField(container, 'env')),
      paused: spec?.paused === true,
    },
  };
}

function shownDeployment(item: unknown): ShownDeployment {
  const text = (name: string) => String(getField(item, name));
  const count = (name: string) => Number(getField(item, name));
  return {
    identifier: text('identifier'),
    uid: text('uid'),
    resourceVersion: text('resourceVersion'),
    revision: count('revision'),
    image: text('image'),
    replicas: count('replicas'),
    readyReplicas: count('readyReplicas'),
    paused: getField(item, 'paused') === true,
  };
}
