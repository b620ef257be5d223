/** Both ways to elect a leader: a lease in PostgreSQL, and the lock manager. */
import { setTimeout as sleep } from 'node:timers/promises';
import { createReconcilerStore, type ReconcilerStore } from '@windlass/database-store';
import { connectPostgres } from '@windlass/postgres';
import { createLog, createMetrics } from '@windlass/telemetry';
import {
  eventually,
  type LockmgrCluster,
  type SecureLockmgr,
  startLockmgr,
  startSecureLockmgr,
  type TestPostgres,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { toElectionKey, winElection } from './election.ts';

const log = createLog({ app: 'test', level: 'error', format: 'text' });
let database: TestPostgres;
let locks: LockmgrCluster;
let secure: SecureLockmgr;
let store: ReconcilerStore;
let close: () => Promise<void>;

beforeAll(async () => {
  [database, locks, secure] = await Promise.all([
    testPostgres(),
    // This one doesn't allow the TTL that the reconciler prefers.
    startLockmgr({ nodes: 1, env: { LOCK_MIN_TIMEOUT_MS: '30000' } }),
    startSecureLockmgr('mutual-tls'),
  ]);
  const metrics = createMetrics('test');
  const options = { url: database.url, poolMax: 4, tls: null, log, metrics };
  const postgres = await connectPostgres(options);
  store = createReconcilerStore(postgres);
  close = postgres.close;
}, 240_000);

afterAll(async () => {
  await close();
  await Promise.all([locks.stop(), secure.stop(), database.drop()]);
});

const noFiles = {
  lockmgrTokenFile: null,
  locksCaFile: null,
  locksCertFile: null,
  locksKeyFile: null,
};

it('wins as a tenant with mutual TLS, and ends the term of a leader with the old key', async () => {
  const { signal } = new AbortController();
  const before = { ...noFiles, instanceId: 'old', lockmgrAddress: locks.addresses };
  const old = await winElection({ settings: before, store, log }, signal);
  const settings = {
    instanceId: 'new',
    lockmgrAddress: [secure.address],
    lockmgrTokenFile: secure.env.LOCKS_TOKEN_FILE,
    locksCaFile: secure.env.LOCKS_CA_FILE,
    locksCertFile: secure.env.LOCKS_CERT_FILE,
    locksKeyFile: secure.env.LOCKS_KEY_FILE,
  };
  const term = await winElection({ settings, store, log }, signal);
  expect(await store.leader()).toMatchObject({ instanceId: 'new', term: term?.id });
  await eventually(() => expect(old?.signal.aborted).toBe(true));
  await old?.resign();
  // The old leader must not clear the new lease, which may have expired on a busy machine.
  expect(await store.leader()).toMatchObject({ term: term?.id, leasedUntil: expect.any(Date) });
  await term?.resign();
});

it("takes the key's prefix from a service account's namespace", () => {
  const claims = JSON.stringify({ 'kubernetes.io': { namespace: 'ops' }, tenant: 'other' });
  const token = `a.${Buffer.from(claims).toString('base64url')}.b`;
  expect(toElectionKey(token)).toBe('ops/windlass-reconciler');
  expect(toElectionKey('an-admin-token')).toBe('windlass-reconciler');
});

it.each(['PostgreSQL', 'the lock manager'])(
  'has one leader at a time, each with a new term: %s',
  async (elector) => {
    const lockmgrAddress = elector === 'PostgreSQL' ? [] : locks.addresses;
    const campaign = (instanceId: string, signal: AbortSignal, own = store) =>
      winElection(
        { settings: { ...noFiles, instanceId, lockmgrAddress }, store: own, log },
        signal,
      );
    const { signal } = new AbortController();

    // Retried, because a pause of the machine for longer than the lease legitimately ends the term.
    const { first, waiting } = await eventually(async () => {
      const stopping = new AbortController();
      const term = await campaign('pod-a', stopping.signal);
      expect(await store.leader()).toMatchObject({ instanceId: 'pod-a', term: term?.id });
      const others = campaign('pod-b', stopping.signal);
      // Longer than the lease, to check that the leader renews it.
      const second = await Promise.race([others, sleep(3_000)]);
      if (second === undefined && !term?.signal.aborted) return { first: term, waiting: others };
      stopping.abort();
      for (const each of [term, await others]) await each?.resign();
      throw new Error('the leader was replaced');
    });

    await first?.resign();
    const second = await waiting;
    expect(await store.leader()).toMatchObject({ instanceId: 'pod-b', term: second?.id });
    expect(Number(second?.id)).toBeGreaterThan(Number(first?.id));
    await second?.resign();
    expect(await store.leader()).toMatchObject({ instanceId: null });

    const isDown = () => Promise.reject(new Error('PostgreSQL is down'));
    const deposed = await campaign('pod-c', signal, { ...store, resign: isDown });
    await store.depose();
    await eventually(() => expect(deposed?.signal.aborted).toBe(true));
    await expect(deposed?.resign()).rejects.toThrow('PostgreSQL is down');
    await (await campaign('pod-d', signal))?.resign();

    const stopping = new AbortController();
    stopping.abort();
    expect(await campaign('pod-e', stopping.signal)).toBeNull();
  },
  120_000,
);
