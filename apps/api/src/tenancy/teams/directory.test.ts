import { runLoop } from '@windlass/lifecycle';
import { createLog, createMetrics } from '@windlass/telemetry';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { teamNamespace, testCaller } from '../../testing/teams.ts';
import { createTeamDirectory, teamsAgeMsMax } from './directory.ts';

const destination = { write: () => undefined };
const log = createLog({ app: 'test', level: 'error', format: 'json', destination });
const ada = testCaller('ada');

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** @param first the members of `shop`; null: PostgreSQL is not reachable */
function start(first: readonly string[] | null) {
  const table = { users: first, responded: Promise.resolve() };
  const listNamespaces = async () => {
    await table.responded;
    if (table.users === null) throw new Error('no PostgreSQL');
    return [teamNamespace({ namespace: 'shop', team: 'shop', users: table.users })];
  };
  const rules = { namespacesAllowed: ['default'], ownNamespace: null };
  const monotonicMs = () => Date.now();
  const directory = createTeamDirectory({ store: { listNamespaces }, rules, monotonicMs });
  const stopping = new AbortController();
  void runLoop(directory.loop, stopping.signal, { log, metrics: createMetrics('test') });
  onTestFinished(() => stopping.abort());
  return { table, directory };
}

it("isn't ready and fails requests until it has read the teams", async () => {
  const { table, directory } = start(null);
  await expect(directory.ping()).rejects.toThrow('no PostgreSQL');
  await expect(directory.getTeams(ada)).rejects.toThrow('no PostgreSQL');
  table.users = ['ada'];
  await expect(directory.getTeams(ada)).resolves.toMatchObject({ own: ['shop'] });
});

it('serves from memory, and picks up a change within two seconds', async () => {
  const { table, directory } = start(['ada']);
  await directory.ping();
  table.users = [];
  expect(directory.getTeams(ada)).toMatchObject({ own: ['shop'] });
  await vi.advanceTimersByTimeAsync(2_000);
  expect(directory.getTeams(ada)).toMatchObject({ own: [] });
});

it("doesn't use the teams from before an outage", async () => {
  const { table, directory } = start(['ada']);
  await directory.ping();
  table.users = null;
  await vi.advanceTimersByTimeAsync(teamsAgeMsMax + 1);
  table.users = [];
  expect(await directory.getTeams(ada)).toMatchObject({ own: [] });
});

it.each([
  { hangsMs: teamsAgeMsMax + 1, waitMs: 5_000 },
  { hangsMs: 10_001, waitMs: 1_000 },
])('blames PostgreSQL within $waitMs ms after a hang of $hangsMs', async ({ hangsMs, waitMs }) => {
  const { table, directory } = start(['ada']);
  await directory.ping();
  const { promise, resolve } = Promise.withResolvers<void>();
  table.responded = promise;
  await vi.advanceTimersByTimeAsync(hangsMs);
  const failure = Promise.resolve(directory.getTeams(ada)).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(waitMs);
  resolve();
  expect(await failure).toMatchObject({ status: 503, detail: 'PostgreSQL is not responding.' });
});
