import { queryOnce } from '@windlass/testkit';

/** By table, without the migrations' own. */
export async function countRows(databaseUrl: string): Promise<Readonly<Record<string, number>>> {
  const tables = await queryOnce<{ readonly name: string }>(
    databaseUrl,
    `SELECT tablename AS name FROM pg_tables WHERE schemaname = 'public' AND tablename <> '_prisma_migrations'`,
  );
  const counts = tables.map(({ name }) => `SELECT '${name}' AS name, count(*)::int FROM ${name}`);
  type Row = { readonly name: string; readonly count: number };
  const rows = await queryOnce<Row>(databaseUrl, counts.join(' UNION ALL '));
  return Object.fromEntries(rows.map(({ name, count }) => [name, count]));
}
