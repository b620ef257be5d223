/** Lists the revisions of an identifier, newest first. */
import type { Page, PageInput, Postgres, Scope } from '@windlass/postgres';
import { afterNumber, inScope, scopeValues, toPage } from '@windlass/postgres/sql';
import { type ListedRevisionRow, listedRevisionColumns, toListedRevision } from './records.ts';
import type { ListedRevision } from './requests.ts';

/** Only the revisions of requests in the scope, even if others had the identifier before. */
export async function listRevisions(
  { prisma }: Postgres,
  scope: Scope,
  identifier: string,
  page: PageInput,
): Promise<Page<ListedRevision>> {
  const rows = await prisma.$queryRawUnsafe<ListedRevisionRow[]>(
    revisionsStatement,
    ...scopeValues(scope),
    identifier,
    afterNumber(page),
    page.limit + 1,
  );
  return toPage(rows, page, toListedRevision, ({ revision }) => String(revision));
}

const revisionsStatement = `
SELECT ${listedRevisionColumns}
  FROM revisions r
  JOIN deployment_requests q ON q.id = r.request_id
 WHERE r.identifier = $4 AND ${inScope('q')}
   AND ($5::bigint IS NULL OR r.revision < $5)
 ORDER BY r.revision DESC
 LIMIT $6`;
