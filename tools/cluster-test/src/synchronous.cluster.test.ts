/**
 * Two databases, with and without `synchronous`, have their primaries and their writers on one
 * node. That node is cut off, so the writers can still reach the old primaries. The tests build on
 * each other.
 */
import { required } from '@windlass/base';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { apply, kubectl } from './cluster.ts';
import { findPrimary, listObjects, query, readNumbers } from './database-objects.ts';
import { installDatabaseTeam } from './database-team.test-support.ts';
import { listSchedulableNodes, runNodePower } from './node-faults.ts';
import { settings } from './settings.ts';
import { until } from './until.test-support.ts';
import { connectAccount, type Windlass } from './windlass.ts';

type Instance = {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly nodeName: string };
};
type Cluster = {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly imageName: string;
    readonly postgresql: { readonly synchronous?: object };
  };
  readonly status: { readonly readyInstances: number; readonly targetPrimary: string };
};

const namespace = 'synchronous';
const inTeam = ['-n', namespace];
const clusters = 'clusters.postgresql.cnpg.io';
const [safe, plain] = [`safe.${namespace}`, `plain.${namespace}`];
const both = [safe, plain];
const small = [
  '--engine=postgres',
  '--cpu=100m',
  '--memory=256Mi',
  '--storage=1Gi',
  '--backup-schedule=none',
];

const [victim = '', ...others] = await listSchedulableNodes();
const canRun = settings.nodePower !== '' && others.length >= 2;
let windlass: Windlass;
let isCut = false;

describe.runIf(canRun)('with three nodes and NODE_POWER, a synchronous database', () => {
  // Keeps Windlass and the operator away from the node that is cut off.
  beforeAll(async () => {
    await kubectl('cordon', victim);
  });
  installDatabaseTeam('synchronous');
  beforeAll(async () => {
    windlass = await connectAccount('ada');
    await kubectl('uncordon', victim);
    await kubectl('cordon', ...others);
    await Promise.all(both.map((each) => windlass.succeed('db', 'create', each, ...small)));
    await kubectl('uncordon', ...others);
    await Promise.all(both.map(startWriter));
  });
  afterAll(async () => {
    if (isCut) await runNodePower('mend', victim);
    await kubectl('uncordon', victim, ...others);
  });

  it('accepts writes while it gets its standbys, and waits for one when the command returns', async () => {
    const turnOn = async () => {
      await windlass.succeed('db', 'scale', safe, '--replicas=3', '--synchronous');
      return query(safe, 'SHOW synchronous_standby_names');
    };
    const countReadyWhenWritten = async () => {
      const { spec, status } = await readCluster(safe);
      expect(spec.postgresql.synchronous).toBeDefined();
      return status.readyInstances;
    };
    const [names, readyCount] = await Promise.all([
      turnOn(),
      until(countReadyWhenWritten),
      windlass.succeed('db', 'scale', plain, '--replicas=3', '--synchronous=false'),
    ]);
    expect(names).toMatch(/^ANY 1 /);
    expect(readyCount).toBe(3);
    expect(await query(plain, 'SHOW synchronous_standby_names')).toBe('');
    for (const each of both) expect(await listStandbys(each)).toHaveLength(2);
  });

  it("isn't failed over while a standby is missing too, and says why", async () => {
    const primary = (await readCluster(safe)).status.targetPrimary;
    // This standby falls behind, so it would be the wrong one to promote.
    await stopInstances((await listStandbys(safe)).slice(0, 1));
    await until(async () => expect((await readCluster(safe)).status.readyInstances).toBe(2));
    await Promise.all(both.map(waitForWrites));
    isCut = true;
    await runNodePower('cut', victim);

    await waitForFailover(plain);
    await explain('no failover with only 1 of 2 standbys ready', victim);
    expect((await readCluster(safe)).status.targetPrimary).toBe(primary);
  });

  it('has all acknowledged rows after the failover, unlike the other one', async () => {
    await stopInstances([]);
    await waitForFailover(safe);
    await runNodePower('mend', victim);
    isCut = false;

    const [lostWith, lostWithout] = await Promise.all(both.map(countLostRows));
    expect(lostWith).toBe(0);
    expect(lostWithout).toBeGreaterThan(0);
  });

  it('says why writes wait without standbys, and how to release them', async () => {
    await until(async () => expect((await readCluster(safe)).status.readyInstances).toBe(3));
    const primary = (await readCluster(safe)).status.targetPrimary;
    const names = (await listInstances(safe)).map(({ metadata }) => metadata.name);
    await stopInstances(names.filter((name) => name !== primary));
    const command = `db scale safe --synchronous=false -n ${namespace}`;
    await explain('Writes are waiting', command);

    const release = async () => {
      const waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
      await until(async () => expect(await query(safe, waiting)).not.toBe('0'));
      await windlass.succeed(...command.split(' '));
    };
    await Promise.all([query(safe, 'INSERT INTO numbers VALUES (-1)'), release()]);
  });
});

async function readCluster(database: string): Promise<Cluster> {
  return required((await listObjects<Cluster>(database, clusters))[0], database);
}

function listInstances(database: string): Promise<readonly Instance[]> {
  return listObjects<Instance>(database, 'pods', '--selector=cnpg.io/podRole=instance');
}

/** The instances that survive the cut. */
async function listStandbys(database: string): Promise<readonly string[]> {
  const pods = (await listInstances(database)).filter(({ spec }) => spec.nodeName !== victim);
  return pods.map(({ metadata }) => metadata.name);
}

/** Stops PostgreSQL in these pods of the synchronous database, and starts it in the others. */
async function stopInstances(names: readonly string[]): Promise<void> {
  const { metadata } = await readCluster(safe);
  const fence = `cnpg.io/fencedInstances=${JSON.stringify(names)}`;
  await kubectl(...inTeam, 'annotate', '--overwrite', clusters, metadata.name, fence);
}

/**
 * psql prints each number after its commit, and exits when it loses the connection. Unlike the
 * output of a client pod, the log doesn't need a connection that survives the cut.
 */
async function startWriter(database: string): Promise<void> {
  const { metadata, spec } = await readCluster(database);
  const script = `until pg_isready -qd "$URL"; do sleep 1; done
  {
    echo 'CREATE TABLE numbers (n serial);'
    while echo 'INSERT INTO numbers DEFAULT VALUES RETURNING n;'; do sleep 0.2; done
  } | psql -Atq "$URL"`;
  const secretKeyRef = { name: `${metadata.name}-app`, key: 'uri' };
  const container = {
    name: 'writer',
    image: spec.imageName,
    command: ['sh', '-c', script],
    env: [{ name: 'URL', valueFrom: { secretKeyRef } }],
  };
  await apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `writer-${database}`, namespace },
    spec: {
      nodeName: victim,
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      containers: [container],
      // On a slow machine, an eviction could otherwise delete the log.
      tolerations: [{ operator: 'Exists' }],
    },
  });
}

async function readAcknowledged(database: string): Promise<readonly number[]> {
  const log = await kubectl(...inTeam, 'logs', `writer-${database}`);
  return (log.match(/^\d+$/gm) ?? []).map(Number);
}

async function waitForWrites(database: string): Promise<void> {
  const before = (await readAcknowledged(database)).length;
  await until(async () =>
    expect((await readAcknowledged(database)).length).toBeGreaterThan(before + 10),
  );
}

/** Until a former standby has acknowledged a write. */
async function waitForFailover(database: string): Promise<void> {
  const standbys = (await listStandbys(database)).map((name) => `pod/${name}`);
  await until(async () => {
    expect(standbys).toContain(await findPrimary(database));
    await query(database, 'INSERT INTO numbers VALUES (0)');
  });
}

async function countLostRows(database: string): Promise<number> {
  const phase = ['get', 'pod', `writer-${database}`, '--output=jsonpath={.status.phase}'];
  await until(async () => expect(await kubectl(...inTeam, ...phase)).toBe('Failed'));
  const acknowledged = await until(() => readAcknowledged(database));
  const stored = new Set(await readNumbers(database));
  const lost = acknowledged.filter((each) => !stored.has(each));
  console.log(`${database} has lost ${lost.length} of ${acknowledged.length} acknowledged rows`);
  expect(acknowledged.length).toBeGreaterThan(10);
  return lost.length;
}

function explain(...texts: readonly string[]): Promise<void> {
  return until(async () => {
    const { stdout } = await windlass.run('why', safe);
    for (const each of texts) expect(stdout.replaceAll(/\s+/g, ' ')).toContain(each);
    console.log(stdout);
  });
}
