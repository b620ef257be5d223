/** Reads the last known state of all databases, for the loops that compare it with the cluster. */
import type { DatabaseStore, KnownResource } from '@windlass/database-store';

/** Rows per query. */
const pageSize = 1_000;

/** Yields the databases page by page, ordered by ID. The last page may be empty. */
export async function* readKnownResources(
  store: Pick<DatabaseStore, 'listKnownResources'>,
): AsyncGenerator<readonly KnownResource[]> {
  let page: readonly KnownResource[] = [];
  do {
    const afterId = page.at(-1)?.id ?? null;
    page = await store.listKnownResources(afterId, pageSize);
    yield page;
  } while (page.length === pageSize);
}
