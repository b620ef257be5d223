import { bindAll, periodicChecks } from '@windlass/postgres/sql';
import { openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { createUsageWork } from './usage-round.ts';

const hourMs = 3_600_000;

let db: TestDatabase;
let started: string[];
beforeAll(async () => {
  db = await openTestDatabase();
});
beforeEach(async () => {
  started = [];
  await passPeriod();
});
afterAll(() => db.close());

const passPeriod = () => db.rows("UPDATE periodic_checks SET due_at = due_at - interval '2 h'");

/** Each call of the result is one round. */
function startWorker(namespaces: readonly string[]) {
  const deps = {
    checks: bindAll(db.postgres, periodicChecks),
    listNamespaces: async () => namespaces,
    read: async (namespace: string) => {
      started.push(namespace);
      if (namespace === 'denied') throw new Error('forbidden');
      if (namespace.startsWith('hangs')) await new Promise(() => undefined);
    },
    log: { warn: () => undefined },
  };
  const { run } = createUsageWork(deps, hourMs);
  return () => run(new AbortController().signal);
}

it('reads each namespace once per period, however many workers there are', async () => {
  const namespaces = ['blog', 'hangs', 'shop'];
  await Promise.all([1, 2, 3].map(() => startWorker(namespaces)()));
  await startWorker(namespaces)();
  expect(started.toSorted()).toEqual(namespaces);
});

it('keeps reading a namespace while others hang', async () => {
  const hanging = Array.from({ length: 10 }, (_, index) => `hangs-${index}`);
  const round = startWorker([...hanging, 'shop']);
  await round();
  await passPeriod();
  expect(await round()).toBe(true);
  expect(started).toEqual([...hanging, 'shop', 'shop']);
});

it('reports a failed namespace in the idle rounds too, and reads the others', async () => {
  const round = startWorker(['denied', 'shop']);
  await round();
  expect(await round()).toBe(false);
  expect(started).toEqual(['denied', 'shop']);
});
