/** Reads the revisions that the warning of a rollback is based on. */
import type { ReleaseHistory } from '@windlass/deployment-model/diagnosis';
import type { Postgres } from '@windlass/postgres';
import { restoredRevisionColumn } from './records.ts';
import type { RequestRecord } from './requests.ts';

/** A rollback past more than these only names the newest. */
const releasesMax = 200;

export function listReleases({ prisma }: Postgres, { identifier, id }: RequestRecord) {
  return prisma.$queryRawUnsafe<ReleaseHistory>(statement, identifier, id);
}

const statement = `
SELECT r.revision::int, r.status, r.release, ${restoredRevisionColumn},
       jsonb_build_object('image', r.spec -> 'image') AS spec
  FROM revisions r
 WHERE r.identifier = $1 AND r.request_id = $2 AND (r.release IS NOT NULL OR r.operation = 'ROLLBACK')
 ORDER BY r.revision DESC
 LIMIT ${releasesMax}`;
