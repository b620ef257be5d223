/** Reads releases: for the warning of a rollback, and for the recovery window of a database. */

import { databaseNames } from '@windlass/deployment-model';
import type { ReleaseCommandHistory } from '@windlass/deployment-model/diagnosis';
import type { Postgres } from '@windlass/postgres';
import type { Scope } from '@windlass/team-model';
import { listNameForms, splitIdentifier } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';
import { restoredRevisionColumn } from './records.ts';
import type { DatabaseReleaseCommand, RequestRecord } from './requests.ts';

/** A rollback past more than these only names the newest releases. */
const revisionsMax = 500;

/** The request's changes, and others' releases on the databases of its `spec`. Newest first. */
export function listReleaseCommands(
  { prisma }: Postgres,
  scope: Scope,
  request: RequestRecord,
): Promise<ReleaseCommandHistory> {
  const { id, namespace } = request;
  const databases = databaseNames(request.spec).flatMap((name) => {
    const isElsewhere = (splitIdentifier(name).namespace ?? namespace) !== namespace;
    return isElsewhere ? [name] : listNameForms(name, namespace);
  });
  return prisma.$queryRaw<ReleaseCommandHistory>`
    SELECT r.identifier, r.revision::int, r.status, r.release, r.created_at AS "createdAt",
           ${restoredRevisionColumn}, jsonb_build_object('image', r.spec -> 'image') AS spec
      FROM deployment_requests q JOIN revisions r ON r.identifier = q.identifier AND r.request_id = q.id
     WHERE (q.id = ${id} OR (cardinality(${databases}::text[]) > 0 AND q.namespace = ${namespace}))
       AND ${inScope('q', scope)}
       AND (r.release -> 'databases' ?| ${databases}
          OR (q.id = ${id} AND (r.release IS NOT NULL OR r.operation <> 'SCALE')))
     ORDER BY r.created_at DESC, r.revision DESC
     LIMIT ${revisionsMax}`;
}

/** As many as a time line can show. */
const releasesMax = 100;

/** The releases in the database's namespace whose variables name it. Newest first. */
export function listDatabaseReleaseCommands(
  { prisma }: Postgres,
  scope: Scope,
  { name, namespace }: { readonly name: string; readonly namespace: string },
  since: Date,
): Promise<DatabaseReleaseCommand[]> {
  // A variable can use either form of a name.
  const names = listNameForms(name, namespace);
  // A replay has a copy of the record, with the final result. Without a UID, nothing has run.
  return prisma.$queryRaw<DatabaseReleaseCommand[]>`
    SELECT DISTINCT ON ("startedAt", r.identifier)
           r.identifier AS deployment, r.revision::int, r.release ->> 'status' AS status,
           (r.release ->> 'startedAt')::timestamptz AS "startedAt"
      FROM deployment_requests q JOIN revisions r ON r.identifier = q.identifier AND r.request_id = q.id
     WHERE q.namespace = ${namespace} AND ${inScope('q', scope)} AND r.created_at >= ${since}
       AND r.release -> 'databases' ?| ${names} AND r.release ->> 'uid' IS NOT NULL
     ORDER BY "startedAt" DESC, r.identifier, r.revision DESC
     LIMIT ${releasesMax}`;
}
