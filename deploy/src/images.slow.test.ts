/**
 * Tests the images without Docker: runs their build steps in a folder, and starts the result as in
 * a pod. It doesn't test what Docker adds (the base image and the user).
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type TemporaryFolder,
  type TestPostgres,
  temporaryFolder,
  testPostgres,
} from '@windlass/testkit';
import { Client } from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { render, repositoryDir } from './testing/charts.ts';
import { startContainer } from './testing/container.ts';
import { type BuiltImage, buildWithoutDocker, readDockerfile } from './testing/dockerfile.ts';
import { getContainer, getEnvironment, only } from './testing/manifest.ts';

const dockerfile = join(repositoryDir, 'deploy/images/migrations.Dockerfile');
const migrations = readdirSync(join(repositoryDir, 'libs/shared/postgres/prisma/migrations'), {
  withFileTypes: true,
}).filter((entry) => entry.isDirectory());

let folder: TemporaryFolder;
let image: BuiltImage;
beforeAll(async () => {
  folder = temporaryFolder();
  const options = { args: {}, root: repositoryDir, folder: folder.path };
  image = await buildWithoutDocker(readDockerfile(dockerfile), options);
}, 180_000);
afterAll(() => folder.remove());

/** Runs one pod of the chart's Job. */
async function runJob(url: string, set: readonly string[] = []) {
  const container = getContainer(only(await render('migrations', { set }), 'Job'));
  const running = startContainer({
    image,
    folder: folder.path,
    env: getEnvironment(container),
    files: { '/etc/windlass/DATABASE_URL': url },
    args: container.args ?? [],
  });
  const exitCode = await running.exited;
  return { exitCode, output: running.output() };
}

async function emptyDatabase(): Promise<TestPostgres> {
  const database = await testPostgres({ migrated: false });
  onTestFinished(database.drop);
  return database;
}

async function finished(url: string): Promise<number> {
  const client = new Client({ connectionString: url });
  await client.connect();
  try {
    const { rows } = await client.query<{ readonly count: number }>(
      'SELECT count(*)::int AS count FROM _prisma_migrations WHERE finished_at IS NOT NULL',
    );
    return rows[0]?.count ?? 0;
  } finally {
    await client.end();
  }
}

/** The number of applied migrations, according to a run's output. */
function applied({ output }: { readonly output: string }): number {
  const line = output.split('\n').find((each) => each.includes('"database_migrated"'));
  const { applied: count }: { readonly applied: unknown } = JSON.parse(line ?? '{}');
  return Number(count);
}

/** On an overloaded machine, Node takes half a minute to start. */
describe('the image of the migrations', { timeout: 180_000 }, () => {
  it('applies all migrations once, even if two Jobs start at the same time', async () => {
    const { url } = await emptyDatabase();
    const both = await Promise.all([runJob(url), runJob(url)]);
    expect(both).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }]);
    expect(new Set(both.map(applied))).toEqual(new Set([0, migrations.length]));
    expect(await finished(url)).toBe(migrations.length);
    const third = await runJob(url);
    expect({ exitCode: third.exitCode, applied: applied(third) }).toEqual({
      exitCode: 0,
      applied: 0,
    });
    expect(await finished(url)).toBe(migrations.length);
  });

  it("exits with 4 if the server isn't available, so that the Job retries", async () => {
    const { exitCode, output } = await runJob('postgres://windlass:x@127.0.0.1:1/windlass');
    expect({ exitCode, output }).toMatchObject({ exitCode: 4 });
  });

  it('has our licence, and those of its packages', () => {
    const read = (file: string) => readFileSync(join(folder.path, 'app', file), 'utf8');
    expect(read('LICENSE')).toContain('Apache License');
    expect(read('THIRD-PARTY.txt')).toMatch(/^@prisma\/schema-engine-wasm /m);
    // Its licence is in its README.
    expect(read('THIRD-PARTY.txt')).toMatch(/^pgpass .*\s+#+ License\s+Copyright/m);
  });

  it('has the same settings as the chart', async () => {
    const help = startContainer({ image, folder: folder.path, env: {}, args: ['--help'] });
    expect(await help.exited).toBe(0);
    const names = [...help.output().matchAll(/^ {2}([A-Z_]+) {2}\(/gm)].map(([, name]) => name);
    const schema: unknown = (
      await import('../charts/migrations/values.schema.json', { with: { type: 'json' } })
    ).default;
    const known = ['settings', 'secrets', 'files'].flatMap((group) => namesIn(schema, group));
    // The image sets this variable itself.
    expect(new Set([...known, 'MIGRATIONS_DIR'])).toEqual(new Set(names));
    expect(image.env['MIGRATIONS_DIR']).toBe(join(folder.path, 'app/migrations'));
  });
});

function namesIn(schema: unknown, group: string): readonly string[] {
  const { properties } = schema as {
    readonly properties: Readonly<Record<string, { readonly properties: object }>>;
  };
  return Object.keys(properties[group]?.properties ?? {});
}
