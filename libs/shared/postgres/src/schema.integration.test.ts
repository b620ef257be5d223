/** Compares the migrated database with what the code expects. */
import { readFile } from 'node:fs/promises';
import { PrismaPg } from '@prisma/adapter-pg';
import { bindMigrationAwareSqlAdapterFactory, ColumnTypeEnum } from '@prisma/driver-adapter-utils';
import { SchemaEngine } from '@prisma/schema-engine-wasm';
import { Pool, type QueryConfig } from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SubjectKind } from './contract.ts';
import { openTestDatabase, type TestDatabase } from './testing/test-database.ts';

let db: TestDatabase;
beforeAll(async () => {
  db = await openTestDatabase();
});
afterAll(() => db.close());

describe('schema.prisma', () => {
  it('matches the migrations', async () => {
    expect(await difference(await schemaText())).toBe('-- This is an empty migration.\n');
  });

  it.each([
    ['a column', 'traceparent String?\n', 'traceparent String\n'],
    ['a table', 'model User {', 'model Stranger {\n  id String @id\n}\n\nmodel User {'],
    ['an index', '  @@index([userId, id])\n', ''],
    ['the rows of an index', `raw("status = 'OPEN'")`, `raw("status = 'SUCCESS'")`],
    ['a reference', 'onDelete: NoAction', 'onDelete: Cascade'],
  ])('detects a difference: %s', async (_what, from, to) => {
    const text = (await schemaText()).replaceAll(/ +/g, (spaces) =>
      spaces.length > 2 ? ' ' : spaces,
    );
    expect(text).toContain(from);
    expect(await difference(text.replace(from, to))).not.toContain('empty migration');
  });
});

describe('checks', () => {
  it.each([
    ['activity_kind_check', SubjectKind],
    ['idempotency_keys_kind_check', SubjectKind],
    ['audit_log_role_check', { user: 'user', admin: 'admin' }],
  ])('%s allows the values of its type and no others', async (name, values) => {
    expect(await db.allowedBy(name)).toEqual(new Set(Object.values<string>(values)));
  });
});

it('has a rule or a bound for each table in the list of docs/schema.md', async () => {
  const text = await readFile(new URL('../../../../docs/schema.md', import.meta.url), 'utf8');
  const rows = [...text.matchAll(/^\| (.+) \| (?:Rule|Bound): /gm)];
  const listed = rows.flatMap(([, names = '']) => names.match(/\w+/g) ?? []);
  const tables = await db.rows<{ name: string }>(
    'SELECT tablename AS name FROM pg_tables WHERE schemaname = current_schema()',
  );
  expect(listed.sort()).toEqual(tables.map(({ name }) => name).sort());
});

async function schemaText(): Promise<string> {
  const text = await readFile(new URL('../prisma/schema.prisma', import.meta.url), 'utf8');
  expect(text, "uses the app's clock").not.toContain('@default(now())');
  // Both are the same in PostgreSQL, but the engine only recognizes the second.
  return text.replaceAll('dbgenerated("now()")', 'now()');
}

/** The SQL that leads from the migrated database to the schema. A new migration would need it. */
async function difference(content: string): Promise<string> {
  const pool = new Pool({ connectionString: db.url, max: 1 });
  const files = [{ path: 'schema.prisma', content }];
  try {
    const engine = await SchemaEngine.new(
      { datamodels: [['schema.prisma', content]] },
      () => undefined,
      bindMigrationAwareSqlAdapterFactory(readingSingleCharacters(pool)),
    );
    const { stdout } = await engine.diff({
      from: { tag: 'schemaDatasource', files, configDir: '.' },
      to: { tag: 'schemaDatamodel', files },
      script: true,
      exitCode: null,
      // Prisma doesn't support their xid8 keys.
      filters: {
        externalTables: ['public.activity', 'public.activity_horizon'],
        externalEnums: [],
      },
    });
    return stdout ?? '';
  } finally {
    await pool.end();
  }
}

/** The engine reads columns of PostgreSQL's type "char", which Prisma's adapter rejects. */
function readingSingleCharacters(pool: Pool): PrismaPg {
  const singleCharacterType = 18;
  const textType = 25;
  const send = pool.query.bind(pool);
  Object.assign(pool, {
    query: async (config: QueryConfig) => {
      const result = await send(config);
      for (const field of result.fields) {
        if (field.dataTypeID === singleCharacterType) field.dataTypeID = textType;
      }
      return result;
    },
  });
  const factory = new PrismaPg(pool);
  const connect = factory.connect.bind(factory);
  factory.connect = async () => {
    const adapter = await connect();
    const queryRaw = adapter.queryRaw.bind(adapter);
    adapter.queryRaw = async (sent) => {
      const result = await queryRaw(sent);
      const columnTypes = result.columnTypes.map((type, index) =>
        /^(?:conf(?:del|upd)type|constraint_type)$/.test(result.columnNames[index] ?? '')
          ? ColumnTypeEnum.Character
          : type,
      );
      return { ...result, columnTypes };
    };
    return adapter;
  };
  return factory;
}
