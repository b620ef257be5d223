import { required } from '@windlass/base';
import { getDriver } from '@windlass/database-model';
import {
  configMaps,
  deployments,
  fieldManager,
  jobs,
  KubeError,
  persistentVolumeClaims,
  pods,
  replicaSets,
  secrets,
  services,
} from '@windlass/kube';
import { secretLabel } from '@windlass/kube-model';
import { eventually, queryOnce } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { databaseFixture } from '../testing/database-fixture.ts';
import {
  backUp,
  intercept,
  longWait,
  type PoolFixture,
  poolFixture,
  startPlainWorker,
} from '../testing/pool-fixture.ts';
import { accept, type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';
import type { CheckDeps } from './check-preview.ts';
import { createPreviewChecker } from './checker.ts';
import { markerName } from './marker.ts';

let fixture: WorkerFixture;
beforeAll(async () => {
  fixture = await workerFixture({ kubedb: true });
});
afterAll(() => fixture.close());

const yearMs = 365 * 24 * 3_600_000;
const dataLeftovers = ['Secret shop', 'ConfigMap files'];
const claim = {
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};

const query = (text: string) => queryOnce(fixture.databaseUrl, text);
const passExpiry = () =>
  query("UPDATE previews SET expires_at = now() - interval '1 h' WHERE state = 'open'");
const createChecker = (deps: CheckDeps) =>
  createPreviewChecker({ ...deps, hasPools: () => true, log: { warn: () => {} } });
const getRequest = ({ id }: { id: string }) => fixture.requests.getRequest({ userId: null }, id);

async function runRound(deps: CheckDeps) {
  const checker = createChecker(deps);
  await checker.run(deps.signal);
  await checker.drain();
}

function deploy({ namespace }: PoolFixture, name = 'web', spec = {}) {
  return accept(fixture.requests, namespace, `${name}.${namespace}`, { replicas: 0, ...spec });
}

async function lendWithData() {
  const pool = await poolFixture(fixture);
  expect(await pool.lend('pr-1')).toMatchObject({ state: 'open', isConfirmed: true });
  await pool.addData();
  return pool;
}

async function expectOccupiedWithData(pool: PoolFixture) {
  expect(await pool.check()).toMatchObject({ state: 'occupied', id: null });
  expect(await pool.list(secrets, configMaps)).toEqual(expect.arrayContaining(['shop', 'files']));
  expect(await pool.reserve('pr-9')).toBeNull();
}

describe('a cleanup only touches what was created during the lending', () => {
  it('a namespace with a wrong label is occupied until it is empty', async () => {
    const pool = await poolFixture(fixture);
    await pool.addData();
    expect((await pool.lend('pr-1')).leftovers).toEqual(dataLeftovers);
    await expectOccupiedWithData(pool);
    await fixture.kube.delete(secrets, { namespace: pool.namespace, name: 'shop' });
    await fixture.kube.delete(configMaps, { namespace: pool.namespace, name: 'files' });
    expect((await pool.check()).state).toBe('free');
  });

  it('records without objects, and objects without labels, prevent a lending', async () => {
    const pool = await poolFixture(fixture);
    expect((await pool.check()).state).toBe('free');
    const { identifier } = await deploy(pool);
    await pool.add(persistentVolumeClaims, 'ledger', {}, claim);
    const leftovers = [`deployment ${identifier}`, 'PersistentVolumeClaim ledger'];
    expect(await pool.lend('pr-1')).toMatchObject({ state: 'occupied', leftovers });
  });

  it.each([false, true])(
    'data appears just before the marker (closed meanwhile: %s)',
    async (closes) => {
      const pool = await poolFixture(fixture);
      await pool.reserve('pr-1');
      const deps = intercept(pool.deps, async (call) => {
        if (call !== 'create ConfigMap') return;
        await pool.addData();
        if (closes) await pool.close();
      });
      await pool.check({ deps });
      await expectOccupiedWithData(pool);
      expect(await pool.list(configMaps)).toEqual(['files']);
    },
  );

  it("keeps and names an older Secret that was labelled, and another tool's claim", async () => {
    const pool = await poolFixture(fixture);
    await pool.add(secrets, 'registry');
    await pool.lend('pr-1');
    const key = { namespace: pool.namespace, name: 'registry' };
    const metadata = { labels: { [secretLabel]: 'true' } };
    await fixture.kube.mergePatch(secrets, key, { metadata }, { fieldManager });
    await pool.add(persistentVolumeClaims, 'ledger', {}, claim);
    await pool.close();
    await pool.check();
    const leftovers = ['PersistentVolumeClaim ledger', 'Secret registry'];
    expect(await pool.check()).toMatchObject({ state: 'closing', leftovers });
  });

  it('a shrunken pool deletes nothing, even before the teams are copied', async () => {
    const pool = await lendWithData();
    await pool.close();
    await pool.setLabel(false);
    await expectOccupiedWithData(pool);
  });

  it('a namespace that has left the pool survives a restored row and a returning label', async () => {
    const pool = await lendWithData();
    await pool.close();
    const restore = await backUp(fixture);
    await pool.setLabel(false);
    await pool.copyTeams();
    await runRound(pool.deps);
    expect(await fixture.previews.listPreviews()).toEqual([]);
    await pool.setLabel(true);
    await restore();
    await expectOccupiedWithData(pool);
  });

  it('restored rows in each state, and a restored deletion, spare the successor', async () => {
    const pool = await poolFixture(fixture);
    await pool.check();
    const restores = [await backUp(fixture)];
    await pool.reserve('pr-1');
    restores.push(await backUp(fixture));
    await pool.check();
    await passExpiry();
    restores.push(await backUp(fixture));
    let stop = startPlainWorker(fixture);
    onTestFinished(() => stop());
    const old = await fixture.finished(await deploy(pool));
    await stop();
    await pool.close();
    await pool.check();
    restores.push(await backUp(fixture));

    stop = startPlainWorker(fixture);
    await pool.cleanUp();
    await pool.lend('pr-2');
    await pool.addData();
    await fixture.finished(await deploy(pool));
    await stop();
    for (const restore of restores) {
      await restore();
      await expectOccupiedWithData(pool);
      expect((await pool.read()).leftovers).toContain(`ConfigMap ${markerName}`);
    }
    stop = startPlainWorker(fixture);
    expect((await fixture.finished(old)).operation).toBe('DELETE');
    expect(await pool.list(deployments)).toEqual(['web']);
  });

  it('a renewal survives a restore', async () => {
    const pool = await lendWithData();
    await passExpiry();
    await pool.check({ nowMs: 0 });
    const restore = await backUp(fixture);
    const { expiresAt } = await pool.lend('pr-1');
    await restore();
    expect(await pool.check()).toMatchObject({ state: 'open', expiresAt });
  });

  it('a renewal wins against an expiry that a worker has already decided', async () => {
    const pool = await lendWithData();
    await passExpiry();
    const deps = intercept(
      pool.deps,
      (call) => call === 'expirePreview row' && pool.reserve('pr-1'),
    );
    expect((await pool.check({ deps })).state).toBe('open');
  });

  it('a preview only expires when both clocks agree', async () => {
    const pool = await lendWithData();
    expect((await pool.check({ nowMs: Date.now() + yearMs })).state).toBe('open');
    await passExpiry();
    expect((await pool.check({ nowMs: Date.now() - yearMs })).state).toBe('open');
    expect((await pool.check()).state).toBe('closing');
  });

  it.each(['1 year', '-1 year'])('deletes the same if the clock was off by %s', async (offset) => {
    const pool = await lendWithData();
    await pool.add(secrets, 'registry');
    await pool.close();
    await query(
      `UPDATE previews SET created_at = now() + '${offset}', check_at = now() + '${offset}'`,
    );
    await runRound(pool.deps);
    expect(await pool.list(secrets, configMaps)).toEqual(['registry', markerName]);
  });

  it.each([403, 404, 503])('a list that fails with %i is not empty', async (status) => {
    const pool = await poolFixture(fixture);
    const deps = intercept(pool.deps, (call) => {
      const error = new KubeError({ operation: call, status, reason: '', message: 'no' });
      if (call === 'listMetadata Secret') throw error;
    });
    await pool.reserve('pr-1');
    await expect(pool.check({ deps })).rejects.toThrow('no');
    expect(await pool.list(configMaps)).toEqual([]);
    expect((await pool.read()).state).toBe(status === 403 ? 'occupied' : 'opening');
    await pool.check();
    await pool.lend('pr-1');
    await pool.close();
    await expect(pool.check({ deps })).rejects.toThrow('no');
    expect(await pool.read()).toMatchObject({
      state: 'closing',
      leftovers: ['Kubernetes error: no'],
    });
  });
});

describe('the next preview finds nothing', () => {
  it('of deployments, databases, kept data, dead letters, files and secrets', async () => {
    onTestFinished(startPlainWorker(fixture));
    const pool = await lendWithData();
    const { namespace } = pool;
    await pool.add(secrets, 'registry');
    const annotations = { 'cert-manager.io/certificate-name': 'any' };
    await pool.add(secrets, 'wildcard', { annotations });
    await pool.add(secrets, 'web-windlass-tls', { annotations });
    await pool.add(
      persistentVolumeClaims,
      'uploads',
      { labels: { 'windlass.dev/volume-claim': 'true' } },
      claim,
    );
    const databases = databaseFixture({ ...fixture, namespace });
    await Promise.all([databases.healthy('orders'), databases.healthy('kept')]);
    await databases.finished(await databases.start('kept', 'delete'));
    await query('UPDATE databases SET deletion_protection = true');
    const web = await fixture.finished(await deploy(pool, 'web', { replicas: 1 }));
    await fixture.change(web.identifier, 'PAUSE', (spec) => ({ ...spec, paused: true }));
    await query(`
      INSERT INTO dead_letters (id, user_id, identifier, request_id, revision, reason, attempts)
      VALUES (gen_random_uuid(), 'ada', '${web.identifier}', '${web.id}', 1, 'outage', 4)`);
    await deploy(pool, 'api', { release: { command: ['sleep', '3600'] } });
    await eventually(async () => (await pool.list(jobs)).length > 0, longWait);
    await databases.start('orders', 'backup');

    await pool.cleanUp();
    expect((await pool.lend('pr-2')).state).toBe('open');
    const { resource } = getDriver('postgres', 'kubedb');
    const kinds = [resource, deployments, jobs, pods, services, persistentVolumeClaims];
    expect(await pool.list(...kinds, secrets, configMaps)).toEqual([
      'registry',
      'wildcard',
      markerName,
    ]);
    expect(
      await query(`
      SELECT name FROM databases WHERE status <> 'gone' UNION
      SELECT identifier FROM identifiers WHERE namespace = '${namespace}' AND released_at IS NULL UNION
      SELECT identifier FROM dead_letters WHERE request_id = '${web.id}' AND dropped_at IS NULL`),
    ).toEqual([]);
  });

  it('of a request in flight, for which the cleanup waits a limited time', async () => {
    const pool = await poolFixture(fixture);
    await fixture.previews.enterPreview(required((await pool.lend('pr-1')).id, 'the ID'));
    await pool.close();
    expect((await pool.check()).state).toBe('closing');
    await pool.addData();
    expect((await pool.check()).leftovers).toEqual(dataLeftovers);
    expect((await pool.check({ waitedMs: yearMs })).state).toBe('free');
  });

  it('and loses nothing, at whichever step a worker is killed or paused', async () => {
    onTestFinished(startPlainWorker(fixture));
    const pool = await lendWithData();
    const old = await fixture.finished(await deploy(pool));
    const resume = Promise.withResolvers<void>();
    const workers: Promise<unknown>[] = [];

    /** Each worker gets one step further. Until it resumes, it is the same as a killed one. */
    async function pauseWorkersAt(...writes: string[]) {
      const reads = [
        'listLiveRecords row',
        'listMetadata Secret',
        'list Namespace',
        'get ConfigMap',
      ];
      for (const step of [...reads, ...writes]) {
        const paused = Promise.withResolvers<string>();
        const deps = intercept(pool.deps, async (call) => {
          if (call !== step) return;
          paused.resolve(step);
          await resume.promise;
        });
        const worker = pool.check({ deps });
        workers.push(worker);
        expect(await Promise.race([paused.promise, worker])).toBe(step);
      }
    }

    await pool.close();
    await pauseWorkersAt('whileClosing row', 'saveLeftovers row');
    await fixture.finished(old);
    await eventually(
      async () => (await pool.list(deployments, replicaSets)).length === 0,
      longWait,
    );
    await pauseWorkersAt('delete Secret', 'delete ConfigMap', 'saveLeftovers row');
    await pauseWorkersAt('delete ConfigMap', 'releasePreview row');
    await pool.cleanUp();

    await pool.lend('pr-1');
    expect(await pool.list(deployments, secrets, configMaps)).toEqual([markerName]);
    await pool.addData();
    const web = await fixture.finished(await deploy(pool));
    resume.resolve();
    await Promise.allSettled(workers);
    expect(await pool.read()).toMatchObject({ state: 'open', leftovers: [] });
    expect(await pool.list(secrets, configMaps)).toEqual(['shop', 'files', markerName]);
    expect(await getRequest(web)).toMatchObject({ operation: 'CREATE' });
  });
});

describe('the loop', () => {
  it('sends no request to Kubernetes for 100 free namespaces', async () => {
    const pool = await poolFixture(fixture);
    await eventually(async () => {
      await runRound(pool.deps);
      expect(await pool.read()).toMatchObject({ state: 'free', checkAt: null });
    }, longWait);
    // Copies, because the workers of all other tests would check real namespaces too.
    await query(`
      WITH teams AS (
        INSERT INTO team_namespaces (namespace, team, members, hosts, pool)
        SELECT namespace || n, team, members, hosts, pool
          FROM team_namespaces, generate_series(1, 99) n WHERE pool IS NOT NULL)
      INSERT INTO previews (namespace, pool, state, check_at)
      SELECT namespace || n, pool, state, check_at FROM previews, generate_series(1, 99) n`);
    const calls: string[] = [];
    await runRound(intercept(pool.deps, (call) => calls.push(call)));
    expect(calls).toEqual(['syncPools row', 'leaseChecks row']);
    expect(await fixture.previews.listPreviews()).toHaveLength(100);
  });

  it.each([
    [new KubeError({ operation: 'list', status: 503, reason: '', message: 'down' }), true],
    [new Error('a bug'), false],
  ])('after a check has failed with %s, a round resolves with %s', async (error, isSuccessful) => {
    const pool = await poolFixture(fixture);
    let hasThrown = false;
    const checker = createChecker(
      intercept(pool.deps, (call, where) => {
        if (call !== 'listMetadata Secret' || where !== pool.namespace) return;
        hasThrown = true;
        throw error;
      }),
    );
    await eventually(async () => {
      await checker.run(pool.deps.signal);
      await checker.drain();
      expect(hasThrown).toBe(true);
    }, longWait);
    expect(await checker.run(pool.deps.signal)).toBe(isSuccessful);
    await checker.drain();
  });

  it('opens, expires and frees a namespace while another one hangs', async () => {
    const pool = await poolFixture(fixture, 2);
    await pool.reserve('stuck');
    const { namespace } = required(await pool.reserve('pr-2'), 'the second namespace');
    const hang = Promise.withResolvers<void>();
    const checker = createChecker(
      intercept(pool.deps, (_, where) => where === pool.namespace && hang.promise),
    );
    const reach = (state: string) =>
      eventually(async () => {
        await checker.run(pool.deps.signal);
        expect(await fixture.previews.findPreview({ namespace })).toMatchObject({ state });
      }, longWait);
    await reach('open');
    await passExpiry();
    await fixture.previews.requestChecks();
    await reach('free');
    expect((await pool.read()).state).toBe('opening');
    hang.resolve();
    await checker.drain();
  });
});
