/** Reads the revisions that the warning of a rollback is based on. */
import { databaseNames } from '@windlass/deployment-model';
import type { ReleaseHistory } from '@windlass/deployment-model/diagnosis';
import type { Postgres, Scope } from '@windlass/postgres';
import { inScope, scopeValues } from '@windlass/postgres/sql';
import { restoredRevisionColumn } from './records.ts';
import type { RequestRecord } from './requests.ts';

/** A rollback past more than these only names the newest releases. */
const revisionsMax = 500;

export function listReleases({ prisma }: Postgres, scope: Scope, request: RequestRecord) {
  const values = [request.id, request.namespace, databaseNames(request.spec)];
  return prisma.$queryRawUnsafe<ReleaseHistory>(statement, ...scopeValues(scope), ...values);
}

const statement = `
SELECT r.identifier, r.revision::int, r.status, r.release, r.created_at AS "createdAt",
       ${restoredRevisionColumn}, jsonb_build_object('image', r.spec -> 'image') AS spec
  FROM deployment_requests q JOIN revisions r ON r.identifier = q.identifier AND r.request_id = q.id
 WHERE (q.id = $4 OR (cardinality($6::text[]) > 0 AND q.namespace = $5)) AND ${inScope('q')}
   AND (r.release -> 'databases' ?| $6 OR (q.id = $4 AND (r.release IS NOT NULL OR r.operation <> 'SCALE')))
 ORDER BY r.created_at DESC, r.revision DESC
 LIMIT ${revisionsMax}`;
