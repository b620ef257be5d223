import { required, seededRandom } from '@windlass/base';
import type { Health } from '@windlass/deployment-model';
import { readInstallation } from '@windlass/postgres';
import { bob, everything } from '@windlass/postgres/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { DeploymentRecord } from '../requests/requests.ts';
import { createDeploymentStores } from '../stores.ts';
import {
  accept,
  change,
  changing,
  finish,
  observing,
  openTestStore,
  type TestStore,
} from '../testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

async function created(identifier: string): Promise<void> {
  await accept(db.store, identifier);
  await finish(db.store, identifier);
}

const listActivity = (identifier: string) =>
  db.rows<{ readonly type: string }>(
    `SELECT type, data FROM activity WHERE identifier = $1 AND type LIKE 'deployment.%'
      ORDER BY txid, id`,
    [identifier],
  );

describe('recordObserved', () => {
  it('writes the state of the cluster, with the owner as the user', async () => {
    await created('seen');
    const observed = observing('seen', '18446744073709551615', {
      userId: 'somebody-else',
      conditions: [
        { type: 'Available', status: 'True', reason: 'R', message: 'M', lastTransitionTime: null },
      ],
      labels: { app: 'seen' },
    });
    expect(await db.store.recordObserved(observed)).toBe(true);
    const record = await db.store.getDeployment({ userId: 'alice' }, 'seen');
    const {
      installation: _,
      isSettled: _settled,
      running: _running,
      podHash: _hash,
      ...shown
    } = observed;
    const time = expect.any(Date);
    const read = { syncedAt: time, healthSince: time, unreadSince: null, url: null, jobs: [] };
    const changed = {
      changedBy: 'alice',
      changedAt: time,
      failedRevision: null,
      scaledAt: time,
      downSince: null,
      rolloutSince: time,
      healthFacts: {},
      drift: [],
      warnings: [],
    };
    expect(record).toEqual({ ...shown, ...read, ...changed, userId: 'alice' });
  });

  it('remembers since when no pod is ready, and the last node, across revisions', async () => {
    await created('down');
    let version = 0;
    const record = async (fields: Parameters<typeof observing>[2]) => {
      await db.store.recordObserved(observing('down', ++version, { readyReplicas: 0, ...fields }));
      return required(await db.store.getDeployment(everything, 'down'), 'the deployment');
    };
    await record({});
    expect((await record({})).downSince).toBeNull();
    await record({ readyReplicas: 1, node: 'node-2' });
    expect((await record({ health: 'Degraded' })).downSince).not.toBeNull();
    await db.rows(`UPDATE deployments SET down_since = 'epoch' WHERE identifier = 'down'`);
    expect(await record({ healthReason: 'VolumeUnreachable', healthMessage: 'M' })).toMatchObject({
      downSince: new Date(0),
      healthMessage: 'M. A pod last ran on node node-2',
    });
    expect((await record({ replicas: 0 })).downSince).toBeNull();
    expect((await record({})).downSince).not.toBeNull();
    expect((await record({ readyReplicas: 1 })).downSince).toBeNull();
  });

  it('tells a rollout from pods that are lost without a change', async () => {
    await created('unready');
    const { status } = createDeploymentStores(db.postgres);
    let version = 0;
    const record = async (health: Health, generation: number) => {
      const readyReplicas = health === 'Healthy' ? 1 : 0;
      await db.store.recordObserved(
        observing('unready', ++version, { health, generation, readyReplicas }),
      );
      return required(await db.store.getDeployment(everything, 'unready'), 'the deployment');
    };
    const countDegraded = async () =>
      (await status.countDeployments(everything)).byHealth.Degraded ?? 0;
    const isRollingOut = async () => {
      const revisions = await status.listRecentRevisions(everything, 600_000, 100);
      return revisions.find(({ identifier }) => identifier === 'unready')?.isRollingOut;
    };
    const others = await countDegraded();
    await record('Progressing', 1);
    expect(await isRollingOut()).toBe(true);
    await record('Healthy', 1);

    expect((await record('Progressing', 1)).rolloutSince).toBeNull();
    expect(await isRollingOut()).toBe(false);
    expect(await countDegraded()).toBe(others + 1);
    expect((await listActivity('unready')).at(-1)).toMatchObject({ data: { health: 'Degraded' } });

    expect((await record('Progressing', 2)).rolloutSince).not.toBeNull();
    await db.rows(`UPDATE deployments SET rollout_since = 'epoch' WHERE identifier = 'unready'`);
    expect((await record('Progressing', 3)).rolloutSince).toEqual(new Date(0));
    // A change that was made long before didn't remove the pods.
    expect(await countDegraded()).toBe(others + 1);

    await record('Healthy', 3);
    const recreated = await record('Progressing', 4);
    expect(recreated.rolloutSince).toEqual(required(recreated.downSince, 'the outage'));
    expect(await countDegraded()).toBe(others);
  });

  it('keeps the health timestamp until the health changes or the name is reused', async () => {
    await created('lasting');
    const isRenewedBy = async (version: number, fields: Partial<DeploymentRecord>) => {
      await db.rows(`UPDATE deployments SET health_since = 'epoch' WHERE identifier = 'lasting'`);
      await db.store.recordObserved(observing('lasting', version, fields));
      const record = await db.store.getDeployment(everything, 'lasting');
      return required(record, 'the deployment').healthSince.getTime() > 0;
    };
    expect(await isRenewedBy(1, { health: 'Healthy' })).toBe(true);
    expect(await isRenewedBy(2, { health: 'Degraded' })).toBe(true);
    expect(await isRenewedBy(3, { health: 'Degraded', healthReason: 'Other' })).toBe(false);
    await db.rows(`UPDATE deployments SET tombstone = true WHERE identifier = 'lasting'`);
    expect(await isRenewedBy(4, { health: 'Degraded' })).toBe(true);
  });

  it('ignores a copy of the object in another namespace', async () => {
    await created('copied');
    const copy = observing('copied', 20, { namespace: 'elsewhere' });
    const written = [observing('copied', 10), copy].map((each) => db.store.recordObserved(each));
    expect(await Promise.all(written)).toEqual([true, false]);
    expect(await db.store.getDeployment({ userId: 'alice' }, 'copied')).toMatchObject({
      namespace: 'default',
      resourceVersion: '10',
    });
  });

  it('accepts a newer health reading of the same version, and never an older one', async () => {
    await created('judged');
    const judged = (healthVersion: string, healthReason: string) =>
      db.store.recordObserved(observing('judged', 10, { healthVersion, healthReason }));
    expect(await judged('12', 'WaitingForReplicas')).toBe(true);
    expect(await judged('20', 'ImagePullBackOff')).toBe(true);
    expect(await judged('15', 'WaitingForReplicas')).toBe(false);
    expect(await db.store.getDeployment({ userId: 'alice' }, 'judged')).toMatchObject({
      resourceVersion: '10',
      healthReason: 'ImagePullBackOff',
    });
    expect(await db.store.recordObserved(observing('judged', 11))).toBe(true);
  });

  it('ignores unknown deployments, other namespaces and released names', async () => {
    await created('known');
    expect(await db.store.recordObserved(observing('stranger', 1))).toBe(false);
    const elsewhere = observing('known', 1, { namespace: 'elsewhere' });
    expect(await db.store.recordObserved(elsewhere)).toBe(false);
    expect(await db.store.recordAbsent('elsewhere', 'known', '1')).toBe(false);
    await change(db.store, changing('known', { operation: 'DELETE' }));
    await finish(db.store, 'known');
    expect(await db.store.recordObserved(observing('known', 2))).toBe(false);
    expect(await db.store.recordAbsent('default', 'known', '3')).toBe(false);
    expect(
      await db.rows(`SELECT 1 FROM deployments WHERE NOT tombstone AND identifier = 'known'`),
    ).toEqual([]);
  });

  it('compares resource versions as numbers', async () => {
    await created('numbers');
    expect(await db.store.recordObserved(observing('numbers', 9))).toBe(true);
    expect(await db.store.recordObserved(observing('numbers', 10, { replicas: 2 }))).toBe(true);
    expect(await db.store.recordObserved(observing('numbers', 10, { replicas: 3 }))).toBe(false);
    expect(await db.store.recordObserved(observing('numbers', 9, { replicas: 3 }))).toBe(false);
    expect(await db.store.getDeployment(everything, 'numbers')).toMatchObject({ replicas: 2 });
  });

  it('reports only changes that users can see', async () => {
    await created('reported');
    await db.store.recordObserved(observing('reported', 1));
    expect(await db.store.recordObserved(observing('reported', 2))).toBe(true);
    await db.store.recordObserved(observing('reported', 3, { readyReplicas: 1 }));
    await db.store.recordObserved(observing('reported', 3, { readyReplicas: 0 }));
    expect(await listActivity('reported')).toMatchObject([
      { type: 'deployment.changed', data: { readyReplicas: 0 } },
      { type: 'deployment.changed', data: { readyReplicas: 1 } },
    ]);
  });

  it('shows Missing while the deployment should exist, and nothing after a deletion', async () => {
    await created('lost');
    await db.store.recordObserved(observing('lost', 5));
    expect(await db.store.recordAbsent('default', 'lost', '7')).toBe(true);
    expect(await db.store.getDeployment(everything, 'lost')).toMatchObject({
      health: 'Missing',
      replicas: 1,
      readyReplicas: 0,
      resourceVersion: '7',
      image: 'nginx:1.27',
    });
    expect(await db.store.recordObserved(observing('lost', 6))).toBe(false);
    await change(db.store, changing('lost', { operation: 'DELETE' }));
    expect(await db.store.recordAbsent('default', 'lost', '8')).toBe(true);
    expect(await db.store.getDeployment(everything, 'lost')).toBeNull();
    expect(await db.store.recordAbsent('default', 'lost', '9')).toBe(true);
    expect((await listActivity('lost')).map(({ type }) => type)).toEqual([
      'deployment.changed',
      'deployment.changed',
      'deployment.deleted',
    ]);
  });

  it('does not let readings of the former owner change the row of the next one', async () => {
    await created('handed');
    await db.store.recordObserved(observing('handed', 5, { image: 'secret' }));
    await change(db.store, changing('handed', { operation: 'DELETE' }));
    await finish(db.store, 'handed');
    await accept(db.store, 'handed', { actor: bob });
    const late = observing('handed', 50, { image: 'secret' });
    expect(await db.store.recordObserved(late)).toBe(false);
    expect(await db.store.getDeployment({ userId: 'bob' }, 'handed')).toBeNull();
    await db.store.recordAbsent('default', 'handed', '60');
    expect(await db.store.getDeployment({ userId: 'bob' }, 'handed')).toMatchObject({
      health: 'Missing',
      image: 'nginx:1.27',
      userId: 'bob',
    });
    expect(await db.store.recordObserved(observing('handed', 70, { revision: 3 }))).toBe(true);
    expect(await db.store.getDeployment({ userId: 'alice' }, 'handed')).toBeNull();
  });

  it('does not restore the row if a reading races with the deletion', async () => {
    const another = await db.another();
    for (let round = 0; round < 15; round += 1) {
      const identifier = `race-${round}`;
      await created(identifier);
      if (round % 2 === 0) await db.store.recordObserved(observing(identifier, 1));
      await change(db.store, changing(identifier, { operation: 'DELETE' }));
      await Promise.all([
        finish(db.store, identifier),
        ...[2, 3, 4, 5].map((version) => another.recordObserved(observing(identifier, version))),
      ]);
      expect(await another.recordObserved(observing(identifier, 6))).toBe(false);
      expect(await db.store.getDeployment(everything, identifier)).toBeNull();
    }
  });

  it('lists what is recorded as present, for the comparison with the cluster', async () => {
    for (const name of ['listed-a', 'listed-b', 'listed-c']) {
      await created(name);
      await db.store.recordObserved(observing(name, 40));
    }
    await db.store.recordAbsent('default', 'listed-b', '41');
    const after = await db.store.listObservedVersions('listed-', 2);
    expect(after).toEqual(
      ['listed-a', 'listed-c'].map((identifier) => ({
        identifier,
        namespace: 'default',
        resourceVersion: '40',
        adopted: null,
      })),
    );
    const all = await db.store.listObservedVersions(null, 100);
    expect(all.map(({ identifier }) => identifier)).not.toContain('listed-b');
    expect(await db.store.listObservedVersions('listed-a', 1)).toMatchObject([
      { identifier: 'listed-c' },
    ]);
    // A reading that was compared with the records before a restore, and is saved after it.
    await db.store.recordObserved({ ...observing('listed-c', 42), revision: 7 });
    expect(await db.store.listObservedVersions('listed-a', 1)).toMatchObject([
      { identifier: 'listed-c', resourceVersion: '0' },
    ]);
  });
});

describe('takeDueRechecks', () => {
  const dueIn = async (identifier: string) => {
    const [row] = await db.rows<{ readonly seconds: number | null }>(
      `SELECT round(extract(epoch FROM recheck_at - now()))::int AS seconds
         FROM deployments WHERE identifier = $1`,
      [identifier],
    );
    return row?.seconds ?? null;
  };
  const makeDue = (identifier: string) =>
    db.rows(`UPDATE deployments SET recheck_at = now() WHERE identifier = $1`, [identifier]);

  it('returns unsettled deployments to one caller, with growing delays, until they change or settle', async () => {
    await db.rows('UPDATE deployments SET recheck_at = NULL');
    await created('unsettled');
    let sinceMs = performance.now();
    /** The clock keeps running between the write and this read. */
    const expectDelay = async (seconds: number) => {
      const left = await dueIn('unsettled');
      const elapsedSeconds = (performance.now() - sinceMs) / 1_000;
      expect(left).toBeLessThanOrEqual(seconds);
      expect(left).toBeGreaterThanOrEqual(Math.round(seconds - elapsedSeconds));
    };
    await db.store.recordObserved(observing('unsettled', 10));
    await expectDelay(2);
    for (const seconds of [4, 8, 16]) {
      sinceMs = performance.now();
      await makeDue('unsettled');
      const taken = await Promise.all([db.store.takeDueRechecks(10), db.store.takeDueRechecks(10)]);
      expect(taken.flat()).toMatchObject([
        { namespace: 'default', identifier: 'unsettled', adopted: null },
      ]);
      await expectDelay(seconds);
      const sameObject = observing('unsettled', 10, { healthVersion: String(100 + seconds) });
      await db.store.recordObserved(sameObject);
      await expectDelay(seconds);
    }
    expect(await db.store.takeDueRechecks(10)).toEqual([]);
    sinceMs = performance.now();
    await db.store.recordObserved(observing('unsettled', 200));
    await expectDelay(2);
    await db.store.recordObserved(observing('unsettled', 300, { isSettled: true }));
    expect(await dueIn('unsettled')).toBeNull();
  });

  it('lets the namespaces take turns', async () => {
    await db.rows('UPDATE deployments SET recheck_at = NULL');
    for (const identifier of ['red-1', 'red-2', 'red-3', 'blue-1']) {
      await created(identifier);
      await db.store.recordObserved(observing(identifier, 10));
    }
    await db.rows(`
      UPDATE deployments SET recheck_at = now() - interval '2 minutes' WHERE identifier LIKE 'red-%'`);
    await db.rows(`
      UPDATE deployments SET recheck_at = now() - interval '1 minute', namespace = 'blue'
       WHERE identifier = 'blue-1'`);
    const taken = await db.store.takeDueRechecks(2);
    expect(taken.map(({ namespace }) => namespace).sort()).toEqual(['blue', 'default']);
    await db.rows('UPDATE deployments SET recheck_at = NULL');
  });

  it('takes a twentieth of a long backlog at once', async () => {
    const identifiers = Array.from({ length: 60 }, (_, index) => `backlog-${index}`);
    await Promise.all(identifiers.map((each) => created(each)));
    await Promise.all(identifiers.map((each) => db.store.recordObserved(observing(each, 10))));
    await db.rows(`
      UPDATE deployments SET recheck_at = CASE WHEN identifier LIKE 'backlog-%' THEN now() END`);
    const taken = await db.store.takeDueRechecks(1);
    await db.rows('UPDATE deployments SET recheck_at = NULL');
    expect(taken).toHaveLength(3);
  });

  it('gives a pool of previews one turn, and each other namespace its own', async () => {
    await db.rows(`
      INSERT INTO team_namespaces (namespace, team, members, hosts, pool)
      SELECT 'pr-' || n, 'shop', '[]', '{}', '{"name": "pr"}' FROM generate_series(1, 2) n`);
    for (const [index, name] of ['pr-1', 'pr-2', 'pr', 'shop-1', 'shop-2'].entries()) {
      await created(`in-${name}`);
      await db.store.recordObserved(observing(`in-${name}`, 10));
      await db.rows(`
        UPDATE deployments SET namespace = '${name}', recheck_at = to_timestamp(${index})
         WHERE identifier = 'in-${name}'`);
    }
    const taken = await db.store.takeDueRechecks(4);
    expect(taken.map((each) => each.namespace).sort()).toEqual(['pr', 'pr-1', 'shop-1', 'shop-2']);
    await db.rows('UPDATE deployments SET recheck_at = NULL');
  });

  it('is due when the health changes with time alone, and records that without a newer version', async () => {
    await created('timed');
    const starting = { health: 'Progressing', healthReason: 'Starting' } as const;
    await db.store.recordObserved(observing('timed', 10, { ...starting, recheckInMs: 600_000 }));
    expect(await dueIn('timed')).toBeLessThanOrEqual(2);
    const soon = { ...starting, healthVersion: '11', recheckInMs: 0 };
    await db.store.recordObserved(observing('timed', 10, soon));
    expect(await db.store.takeDueRechecks(10)).toMatchObject([{ identifier: 'timed' }]);
    const stable = { health: 'Healthy', healthVersion: '11', isSettled: true } as const;
    expect(await db.store.recordObserved(observing('timed', 10, stable))).toBe(true);
    expect(await db.store.recordObserved(observing('timed', 10, soon))).toBe(false);
  });

  it('ignores objects of another installation', async () => {
    await created('theirs');
    const theirs = observing('theirs', 10, { installation: 'another' });
    expect(await db.store.recordObserved(theirs)).toBe(false);
    const installation = await readInstallation(db.postgres);
    expect(await db.store.recordObserved({ ...theirs, installation })).toBe(true);
  });
});

/** In any order, and with repetitions, the newest reading wins. */
describe('readings in any order', () => {
  type Event = { readonly version: number; readonly uid: string | null };
  const seeds = Array.from({ length: 12 }, (_, seed) => seed);

  it.each(seeds)('result in the state of the newest one (seed %i)', async (seed) => {
    const random = seededRandom(`readings-${seed}`);
    // The history of an object that changes, is deleted, and is created again.
    let uid = 'uid-0';
    const history: Event[] = Array.from({ length: 12 }, (_, index) => {
      const gone = random.chance(0.25);
      if (gone) uid = `uid-${index}`;
      return { version: (index + 1) * 10 + random.integer(0, 9), uid: gone ? null : uid };
    });
    const identifier = `order-${seed}`;
    await created(identifier);
    const again = history.filter(() => random.chance(0.3));
    const shuffled = [...history, ...again]
      .map((event) => ({ event, at: random.next() }))
      .sort((a, b) => a.at - b.at)
      .map(({ event }) => event);
    const apply = ({ version, uid }: Event) =>
      uid === null
        ? db.store.recordAbsent('default', identifier, String(version))
        : db.store.recordObserved(observing(identifier, version, { uid, replicas: version }));
    if (seed % 2 === 0) for (const event of shuffled) await apply(event);
    else await Promise.all(shuffled.map(apply));
    const newest = required(history.at(-1), 'event');
    const shown = await db.store.getDeployment(everything, identifier);
    expect(pick(shown)).toEqual(
      newest.uid === null
        ? { resourceVersion: String(newest.version), uid: '', replicas: 1, health: 'Missing' }
        : {
            resourceVersion: String(newest.version),
            uid: newest.uid,
            replicas: newest.version,
            health: 'Progressing',
          },
    );
    const versions = await listActivity(identifier);
    expect(versions.length).toBeGreaterThan(0);
  });
});

function pick(record: DeploymentRecord | null) {
  const { resourceVersion, uid, replicas, health } = required(record, 'row');
  return { resourceVersion, uid, replicas, health };
}
