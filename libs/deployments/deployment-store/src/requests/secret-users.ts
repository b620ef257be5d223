/** Finds the deployments that use a Secret, and restarts them after it has changed. */
import { required } from '@windlass/base';
import type { RestartCause } from '@windlass/deployment-model';
import {
  type DeploymentSpec,
  isDeleted,
  listAddresses,
  listOperations,
  listRequiredKeys,
  nextRequestState,
  Operation,
  operationChange,
  type RequestState,
  RevisionStatus,
  secretNames,
} from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { type Queryable, retryRaces } from '@windlass/postgres/sql';
import type { Actor, Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';
import { system } from '../observed/reopen-revision.ts';
import { findKey } from './change-request.ts';
import { type LockedRequest, lockRequest } from './locked-request.ts';
import { openRevision } from './open-revision.ts';

type SecretUser = {
  readonly identifier: string;
  /** Its pods or its Ingress need these keys. */
  readonly requiredKeys: readonly string[];
  /** The hosts that its Ingress serves with this certificate. */
  readonly hosts: readonly string[];
};

type RestartInput = {
  readonly namespace: string;
  readonly secrets: readonly string[];
  /** What has changed, for the history. */
  readonly cause: RestartCause;
  /** Skips deployments that were created or restarted since this time, or restarted for this ID. */
  readonly unless: { readonly since: Date } | { readonly id: string };
  /** Default: Windlass itself. */
  readonly actor?: Actor;
  readonly openRevisionsMax: number;
  readonly nowMs: number;
  readonly traceparent: string | null;
};

export type SecretUserRestart = {
  readonly identifier: string;
  /** The ID of its request. */
  readonly request: string;
  readonly outcome: 'restarted' | 'up-to-date' | 'queue-full';
  /** The revision that creates or restarts its pods. Null with `queue-full`. */
  readonly revision: number | null;
};

/** PostgreSQL's clock, which also dates the revisions. */
export async function readTime({ prisma }: Postgres): Promise<Date> {
  const [{ now }] = await prisma.$queryRaw<[{ now: Date }]>`SELECT now()`;
  return now;
}

export function findSecretUsers(
  postgres: Postgres,
  namespace: string,
  secret: string,
): Promise<readonly SecretUser[]> {
  return visitUsers(postgres, namespace, [secret], async (_tx, { current }) => {
    const { identifier, spec, running } = current;
    const ingress = spec.ingress?.tlsSecret === secret ? spec.ingress : undefined;
    const requiredKeys = [spec, running].flatMap((each) => listRequiredKeys(each, secret));
    if (ingress) requiredKeys.push('tls.crt', 'tls.key');
    return { identifier, requiredKeys, hosts: listAddresses(ingress).map(({ host }) => host) };
  });
}

type Specs = { readonly spec: DeploymentSpec | null; readonly running: object | null };

function listUsed({ spec, running }: Specs) {
  return [...[spec, running].flatMap((each) => secretNames({ ...each })), spec?.ingress?.tlsSecret];
}

/** An ingress controller loads a new certificate by itself, as a kubelet does a new login. */
function listReadByPods({ spec, running }: Specs) {
  return [spec, running].flatMap((each) => secretNames({ ...each, imagePullSecrets: [] }));
}

type UsersOfSecret = {
  readonly usedBy: string[];
  /** The users whose pods read the secret, and are therefore restarted when it changes. */
  readonly restarts: string[];
};

/** The identifiers of the users of each secret. For display: it takes one query, and no lock. */
export async function listSecretUsers(
  postgres: Postgres,
  namespace: string,
  secrets: readonly string[],
): Promise<(name: string) => UsersOfSecret> {
  const rows = await readCandidates(postgres, namespace, secrets);
  const users = rows
    .filter((row) => !isDeleted(row))
    .map((row) => ({ ...row, used: listUsed(row), read: listReadByPods(row) }));
  return (name: string) => ({
    usedBy: users.filter(({ used }) => used.includes(name)).map((each) => each.identifier),
    restarts: users.filter(({ read }) => read.includes(name)).map((each) => each.identifier),
  });
}

/** One transaction per deployment. After a crash, the same call restarts the remaining ones. */
export function restartSecretUsers(
  postgres: Postgres,
  input: RestartInput,
): Promise<readonly SecretUserRestart[]> {
  return visitUsers(postgres, input.namespace, input.secrets, async (tx, locked) => {
    // A revision would create the Deployment, and must therefore pass the policy.
    if (!locked.current.isDeployed) return null;
    const used = listReadByPods(locked.current);
    if (!input.secrets.some((name) => used.includes(name))) return null;
    const { identifier, id: request } = locked.record;
    return { identifier, request, ...(await restart(tx, locked, input)) };
  });
}

/** The restarts that were made with this `unless.id`, for as long as idempotency keys are kept. */
export function listRestarts(
  { prisma }: Postgres,
  scope: Scope,
  id: string,
): Promise<SecretUserRestart[]> {
  return prisma.$queryRaw<SecretUserRestart[]>`
    SELECT q.identifier, q.id AS request, 'restarted' AS outcome, k.revision::int
      FROM idempotency_keys k
      JOIN deployment_requests q ON q.id = k.request_id
     WHERE k.user_id = ${system.userId} AND starts_with(k.key, ${`${id}/`})
       AND ${inScope('q', scope)}
     ORDER BY q.identifier`;
}

async function restart(
  tx: Queryable,
  { record, state, current }: LockedRequest,
  { cause, unless, actor = system, openRevisionsMax, nowMs, traceparent }: RestartInput,
): Promise<Pick<SecretUserRestart, 'outcome' | 'revision'>> {
  const key = 'id' in unless ? `${unless.id}/${record.id}` : null;
  const earlier = await ('id' in unless
    ? findKey(tx, { actor, key })
    : findRestart(tx, record, unless.since));
  if (earlier !== null) return { outcome: 'up-to-date', revision: Number(earlier.revision) };
  const operation = Operation.Restart;
  const next = nextRequestState(state, { kind: 'accepted', operation, openRevisionsMax });
  if (!next.ok) return { outcome: 'queue-full', revision: null };
  const opened = await openRevision(tx, {
    request: record,
    type: next.value.type,
    operation,
    ...operationChange(operation, current.spec, { nowMs, cause }),
    actor,
    action: 'request.restart',
    outcome: 'accepted',
    key: key === null ? null : { key, payloadHash: '' },
    traceparent,
  });
  return { outcome: 'restarted', revision: required(opened, 'a live request').revision };
}

/** The newest revision since this time that has started new pods, or will do so. */
function findRestart(tx: Queryable, { identifier, id }: LockedRequest['record'], since: Date) {
  const operation = { in: listOperations('alwaysStartsPods') };
  const status = { not: RevisionStatus.Failure };
  const where = { identifier, requestId: id, operation, status, createdAt: { gte: since } };
  return tx.revision.findFirst({ where, orderBy: { revision: 'desc' } });
}

/**
 * A secret whose new value a restart would give to the pods, for example after `--no-restart`. The
 * audit trail shows that it has changed since the last revision that may have replaced the pods.
 */
export async function findChangedSecret(
  tx: Queryable,
  current: LockedRequest['current'],
): Promise<string | null> {
  const { identifier, namespace, id } = current;
  const targets = listReadByPods(current).map((name) => `${namespace}/${name}`);
  if (targets.length === 0) return null;
  const [changed] = await tx.$queryRaw<{ name: string }[]>`
    SELECT split_part(target, '/', 2) AS name FROM audit_log
     WHERE target = ANY(${targets}::text[]) AND action = 'secret.update' AND outcome = 'accepted'
       AND detail <> 'Changed keys: none'
       AND at > (SELECT created_at FROM revisions
                  WHERE identifier = ${identifier} AND request_id = ${id} AND status <> 'FAILURE'
                    AND operation NOT IN ('SCALE', 'PAUSE', 'RESUME')
                  ORDER BY revision DESC LIMIT 1)
     ORDER BY id DESC
     LIMIT 1`;
  return changed?.name ?? null;
}

/** Locks each deployment whose spec or pods name one of the Secrets. Omits null results. */
async function visitUsers<Result>(
  postgres: Postgres,
  namespace: string,
  secrets: readonly string[],
  visit: (tx: Queryable, locked: LockedRequest) => Promise<Result | null>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  for (const { id } of await readCandidates(postgres, namespace, secrets)) {
    const result = await retryRaces(() =>
      postgres.prisma.$transaction(async (tx) => {
        const locked = await lockRequest(tx, { userId: null }, { request: id });
        if (locked === null || isDeleted(locked.state)) return null;
        const used = listUsed(locked.current);
        return secrets.some((name) => used.includes(name)) ? visit(tx, locked) : null;
      }),
    );
    if (result !== null) results.push(result);
  }
  return results;
}

/** Leaves out hidden deployments, because a restart would bring them back for the new team. */
function readCandidates({ prisma }: Postgres, namespace: string, secrets: readonly string[]) {
  type Row = Pick<RequestState, 'type' | 'status'> & Specs & { id: string; identifier: string };
  const patterns = secrets.map((name) => `%"${name}"%`);
  // Only searches the text. `secretNames` decides whether a match is a reference to a Secret.
  return prisma.$queryRaw<Row[]>`
    SELECT q.id, q.identifier, q.type::text, q.status::text, newest.spec,
           jsonb_strip_nulls(d.running) AS running
      FROM deployment_requests q
      JOIN identifiers x ON x.identifier = q.identifier AND x.request_id = q.id
      LEFT JOIN deployments d ON d.identifier = q.identifier
      LEFT JOIN LATERAL (SELECT r.spec FROM revisions r
                          WHERE r.identifier = q.identifier AND r.request_id = q.id
                            AND r.status <> 'FAILURE'
                          ORDER BY r.revision DESC
                          LIMIT 1) newest ON true
     WHERE q.namespace = ${namespace} AND x.released_at IS NULL AND q.hidden_from IS NULL
       AND (d.running::text LIKE ANY(${patterns}::text[])
          OR newest.spec::text LIKE ANY(${patterns}::text[]))
     ORDER BY q.identifier`;
}
