import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { migrate } from '@windlass/postgres/migrate';
import { quietLog } from '@windlass/postgres/testing';
import {
  getAppProgram,
  queryOnce,
  temporaryFolder,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { expect, it } from 'vitest';
import { listFixtures, readJson } from '../fixtures.ts';
import { readLists, startApi } from './api.ts';
import { countRows } from './count-rows.ts';
import { web } from './use-windlass.ts';

/** The API deletes old history and audit entries, and the fixtures get older every day. */
const stopPruning = 'CREATE RULE keep AS ON UPDATE TO activity_horizon DO INSTEAD NOTHING';

it.for(listFixtures('tables.sql'))('opens the tables of $commit', async ({ folder }) => {
  await using stack = new AsyncDisposableStack();
  const work = stack.adopt(temporaryFolder(), ({ remove }) => remove());
  const nats = stack.adopt(await testNats(), ({ drop }) => drop());
  const { url } = stack.adopt(await testPostgres({ migrated: false }), ({ drop }) => drop());
  await queryOnce(url, readFileSync(join(folder, 'tables.sql'), 'utf8'));
  const counts = await countRows(url);

  await migrate({ databaseUrl: url, log: quietLog });
  expect(await countRows(url)).toMatchObject(counts);

  await queryOnce(url, stopPruning);
  const settings = { DATABASE_URL: url, NATS_URL: nats.url, NATS_SUBJECT_PREFIX: nats.prefix };
  const api = stack.use(await startApi(await getAppProgram('api'), work.path, settings));
  expect(await readLists(api)).toMatchObject(readJson(folder, 'responses.json'));

  // The team still has its roles, the same spec is no change, and the history continues.
  const scale = 'POST deployments/web.shop/scale';
  await expect(api.call(scale, { replicas: 1 }, 'linus')).rejects.toThrow(
    'You are a reader in shop',
  );
  const same = { ...web, replicas: 3 };
  expect(await api.call('PUT deployments/web.shop', same)).toMatchObject({ revision: 4 });
  expect(await api.call('POST deployments/web.shop/rollback', { revision: 2 })).toMatchObject({
    revision: 5,
    spec: { image: 'shop/web:2' },
  });
});
