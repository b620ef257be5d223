import { type DeploymentSpec, readPod } from '@windlass/deployment-model';
import { firstPage } from '@windlass/postgres/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ObservedDeployment } from '../observed/observed.ts';
import {
  accept,
  accepting,
  change,
  changing,
  finish,
  observing,
  openTestStore,
  type TestStore,
  updating,
} from '../testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const rollingBack = (rollbackTo: number | null, identifier = 'rollback') =>
  changing(identifier, {
    operation: 'ROLLBACK',
    rollbackTo,
    plan: (spec) => ({ spec, patch: spec }),
  });

const running = ({ image }: { readonly image: string }) => ({
  image,
  running: readPod({ spec: { containers: [{ name: 'app', image }] } }, ''),
  podHash: image,
});

/** All pods are ready. */
const working = (
  identifier: string,
  version: number,
  { revision, image }: { readonly revision: number; readonly image: string },
) =>
  observing(identifier, version, {
    revision,
    ...running({ image }),
    health: 'Healthy',
    readyReplicas: 1,
  });

describe('a rollback', () => {
  it('restores a named revision, or the newest working one with different pods', async () => {
    const works = (revision: number, image: string) =>
      db.store.recordObserved(working('rollback', 100 + revision, { revision, image }));
    await accept(db.store, 'rollback', { spec: { image: 'one', replicas: 1 } });
    await finish(db.store, 'rollback');
    await works(1, 'one');
    await change(db.store, updating('rollback', { image: 'two' }));
    await finish(db.store, 'rollback');
    await works(2, 'two');
    // Applied, but broken: a restart and a scale don't fix it.
    await change(db.store, updating('rollback', { image: 'broken' }));
    await change(db.store, updating('rollback', { restartedAt: 'now', replicas: 3 }));
    await finish(db.store, 'rollback');
    await finish(db.store, 'rollback');
    const back = await change(db.store, rollingBack(null));
    expect(back.spec).toMatchObject({ image: 'two' });
    await finish(db.store, 'rollback');
    await works(back.revision, 'two');
    // A repeated rollback goes neither further back nor to the broken revision.
    expect((await change(db.store, rollingBack(null))).spec.image).toBe('two');
    expect((await change(db.store, rollingBack(1))).spec.image).toBe('one');
    expect((await change(db.store, rollingBack(3))).spec.image).toBe('broken');
    expect(await db.store.changeRequest(rollingBack(99))).toEqual({ kind: 'no-rollback-target' });
    await accept(db.store, 'no-rollback');
    const first = { ...rollingBack(null), target: { identifier: 'no-rollback' } };
    expect(await db.store.changeRequest(first)).toEqual({ kind: 'no-rollback-target' });
  });

  it('knows the number of replicas with which a version worked last', async () => {
    await accept(db.store, 'grown', { spec: { image: 'one', replicas: 1 } });
    for (const [index, next] of [{ replicas: 3 }, { image: 'broken', replicas: 1 }].entries()) {
      const revision = index + 1;
      await finish(db.store, 'grown');
      await db.store.recordObserved(working('grown', revision, { revision, image: 'one' }));
      await change(db.store, updating('grown', next));
    }
    const { spec } = await change(db.store, rollingBack(null, 'grown'));
    expect(spec).toMatchObject({ image: 'one', replicas: 3 });
  });

  it('does not count a revision as healthy if it only works after an edit with kubectl', async () => {
    await accept(db.store, 'rescued', { spec: { image: 'one', replicas: 1 } });
    await finish(db.store, 'rescued');
    const shown = (version: number) => working('rescued', version, { revision: 1, image: 'one' });
    await db.store.recordObserved({ ...shown(1), health: 'Progressing', readyReplicas: 0 });
    await db.store.recordObserved({
      ...shown(2),
      running: { ...shown(2).running, args: ['--fix'] },
    });
    const { items } = await db.store.listRevisions({ userId: 'alice' }, 'rescued', firstPage);
    expect(items).toMatchObject([{ revision: 1, healthy: false }]);
  });

  it('restores what ran, including changes with kubectl, from a limited number of specs', async () => {
    const identifier = 'edited';
    const back = () => change(db.store, rollingBack(null, identifier));
    await accept(db.store, identifier, { spec: { image: 'one', replicas: 1 } });
    await finish(db.store, identifier);
    await db.store.recordObserved(working(identifier, 1, { revision: 1, image: 'one' }));
    const edited = working(identifier, 2, { revision: 1, image: 'by-kubectl' });
    // In the spec, the next PUT would remove it.
    const containers = [{ name: 'theirs', image: 'proxy' }];
    await db.store.recordObserved({ ...edited, running: { ...edited.running, containers } });
    await db.store.recordObserved(
      observing(identifier, 3, running({ image: 'broken-by-kubectl' })),
    );
    expect((await back()).spec).toEqual({ image: 'by-kubectl', replicas: 1 });
    await finish(db.store, identifier);
    const { items } = await db.store.listRevisions({ userId: 'alice' }, identifier, firstPage);
    expect(items).toMatchObject([
      { revision: 2, healthy: false },
      { revision: 1, healthy: true },
    ]);
    for (let version = 10; version < 70; version += 1) {
      const shown = { revision: 2, image: `image-${version}` };
      await db.store.recordObserved(working(identifier, version, shown));
    }
    const [kept] = await db.rows(
      `SELECT count(*)::int, min(spec ->> 'image') AS oldest FROM working_specs s
         JOIN identifiers x ON x.request_id = s.request_id WHERE identifier = 'edited'`,
    );
    expect(kept).toEqual({ count: 50, oldest: 'image-20' });
  });

  it('remembers each version once, however often it is scaled or restarted', async () => {
    const identifier = 'scaled';
    await accept(db.store, identifier, { spec: { image: 'one', replicas: 1 } });
    const patches = [{ image: 'two' }, { replicas: 3 }, { restartedAt: 'now' }, { replicas: 1 }];
    for (const [index, patch] of [{}, ...patches].entries()) {
      if (index > 0) await change(db.store, updating(identifier, patch));
      await finish(db.store, identifier);
      const shown = { revision: index + 1, image: index === 0 ? 'one' : 'two' };
      await db.store.recordObserved(working(identifier, index + 1, shown));
    }
    const kept = await db.rows(
      `SELECT s.spec ->> 'image' AS image FROM working_specs s
         JOIN identifiers x ON x.request_id = s.request_id
        WHERE identifier = 'scaled' ORDER BY number`,
    );
    expect(kept).toEqual([{ image: 'one' }, { image: 'two' }]);
  });

  it('starts from what runs, even if kubectl has restored an earlier revision and then changed it', async () => {
    const identifier = 'undone';
    const fields = ['metadata.annotations.windlass.dev/revision'];
    const outsideChanges = [{ manager: 'kubectl-rollout', at: null, fields }];
    const target = () =>
      db.store.changeRequest({ ...rollingBack(null, identifier), isDryRun: true });
    await accept(db.store, identifier, { spec: { image: 'one', replicas: 1 } });
    await finish(db.store, identifier);
    await db.store.recordObserved(working(identifier, 1, { revision: 1, image: 'one' }));
    await change(db.store, updating(identifier, { image: 'two' }));
    await finish(db.store, identifier);
    await db.store.recordObserved(working(identifier, 2, { revision: 2, image: 'two' }));
    for (const [version, image] of [
      [3, 'one'],
      [4, 'three'],
    ] as const) {
      const shown = working(identifier, version, { revision: 1, image });
      await db.store.recordObserved({ ...shown, outsideChanges });
      expect(await target()).toMatchObject({ change: { spec: { image: 'one' } } });
    }
  });
});

describe('a version in a crash loop', () => {
  const crashLoop = { health: 'Degraded', healthReason: 'CrashLoopBackOff' } as const;

  /** A deployment whose first version, `good`, has ready pods. */
  async function started(identifier: string) {
    let version = 0;
    let shown = { revision: 1, image: 'good' };
    const see = (more: Partial<ObservedDeployment> = {}) => {
      version += 1;
      const readyReplicas = more.health === undefined ? 1 : 0;
      const reading = { ...working(identifier, version, shown), readyReplicas, ...more };
      return db.store.recordObserved(reading);
    };
    const { id } = await accept(db.store, identifier, { spec: { image: 'good', replicas: 1 } });
    await finish(db.store, identifier);
    await see();
    return {
      see,
      update: async (patch: Partial<DeploymentSpec>, reading: Partial<ObservedDeployment> = {}) => {
        const { revision, spec } = await change(db.store, updating(identifier, patch));
        await finish(db.store, identifier);
        shown = { revision, image: spec.image };
        await see(reading);
      },
      anHourPasses: () =>
        db.rows(`UPDATE working_specs SET ready_since = ready_since - interval '1 hour'
                  WHERE request_id = '${id}'`),
      history: async () => {
        const { items } = await db.store.listRevisions({ userId: 'alice' }, identifier, firstPage);
        return items.map(({ healthy }) => healthy).toReversed();
      },
      rollBack: async () => (await change(db.store, rollingBack(null, identifier))).spec.image,
    };
  }

  it('has not worked if it crashed soon after the rollout, even if ready in between', async () => {
    const web = await started('crashes-soon');
    await web.update({ image: 'bad' });
    await web.update({ replicas: 2 });
    await web.update({ minReadySeconds: 1 });
    await web.see(crashLoop);
    await web.update({ minReadySeconds: 2 });
    await web.update({ image: 'unpullable' }, { health: 'Progressing' });
    await web.anHourPasses();
    expect(await web.history()).toEqual([true, false, false, false, false, false]);
    expect(await web.rollBack()).toBe('good');
  });

  it('has not worked if it is replaced after its first crash', async () => {
    const web = await started('crashes-once');
    await web.update({ image: 'bad' });
    await web.see({ health: 'Progressing', healthReason: 'ContainerExited' });
    await web.update({ image: 'unpullable' }, { health: 'Progressing' });
    expect(await web.rollBack()).toBe('good');
  });

  it('has not worked if it was only ready for a moment, long ago', async () => {
    const web = await started('crashes-on-return');
    await web.update({ image: 'bad' });
    await web.update({ image: 'good' });
    await web.anHourPasses();
    await web.update({ image: 'bad' }, crashLoop);
    expect(await web.history()).toEqual([true, false, true, false]);
  });

  it('has worked if it was stable for a long time before, even after another change', async () => {
    const web = await started('crashes-late');
    await web.update({ image: 'fine' });
    await web.anHourPasses();
    await web.update({ minReadySeconds: 1 });
    await web.see(crashLoop);
    await web.update({ image: 'unpullable' }, { health: 'Progressing' });
    expect(await web.history()).toEqual([true, true, true, false]);
    expect(await web.rollBack()).toBe('fine');
  });

  it('has worked if it was stable for a long time afterwards', async () => {
    const web = await started('recovers');
    await web.update({ image: 'fine' });
    await web.see(crashLoop);
    await web.see();
    expect(await web.history()).toEqual([true, false]);
    await web.anHourPasses();
    expect(await web.history()).toEqual([true, true]);
    await web.update({ image: 'unpullable' }, { health: 'Progressing' });
    expect(await web.rollBack()).toBe('fine');
  });

  it('stays unhealthy in the history when its spec is forgotten', async () => {
    const web = await started('crashed-long-ago');
    await web.see(crashLoop);
    await web.update({ image: 'fine' });
    for (let edit = 0; edit < 50; edit += 1) await web.see({ podHash: `edit-${edit}` });
    expect(await web.history()).toEqual([false, true]);
  });

  it("doesn't count against a revision if kubectl has changed its pods", async () => {
    const web = await started('crashes-by-kubectl');
    await web.see({ podHash: 'edited' });
    await web.see({ podHash: 'edited', ...crashLoop });
    expect(await web.history()).toEqual([true]);
  });
});

it("lists other deployments' releases on the same database, but only within the scope", async () => {
  const env = [{ name: 'DB', database: { name: 'orders', key: 'host' as const }, value: 'host' }];
  const request = await accept(db.store, 'reader', { spec: { image: 'a', replicas: 1, env } });
  const actor = { ...accepting('').actor, userId: 'stranger' };
  await accept(db.store, 'sharing');
  await accept(db.store, 'hidden', { actor });
  await accept(db.store, 'unrelated');
  // They may have been accepted in the same millisecond, which leaves their order open.
  await db.rows(`
    UPDATE revisions SET release = jsonb_build_object('databases',
             ARRAY[CASE identifier WHEN 'unrelated' THEN 'orders.other' WHEN 'hidden' THEN 'orders'
                                   ELSE 'orders.${request.namespace}' END]),
           created_at = created_at + interval '1 s' * CASE identifier WHEN 'hidden' THEN 2 ELSE 1 END
     WHERE identifier IN ('sharing', 'hidden', 'unrelated')`);
  const list = async (userId: string | null) =>
    (await db.store.listReleaseCommands({ userId }, request)).map(({ identifier }) => identifier);
  expect(await list(request.userId)).toEqual(['sharing', 'reader']);
  expect(await list(null)).toEqual(['hidden', 'sharing', 'reader']);
});

it('lists the releases that have run on a database, within the scope', async () => {
  const { userId, namespace } = await accept(db.store, 'short-name');
  const stranger = { ...accepting('').actor, userId: 'stranger' };
  await accept(db.store, 'foreign', { actor: stranger });
  for (const name of ['long-name', 'namesake', 'never-ran']) await accept(db.store, name);
  const releases = {
    'short-name': { databases: ['stock'], uid: 'a' },
    'long-name': { databases: [`stock.${namespace}`], uid: 'b' },
    foreign: { databases: ['stock'], uid: 'c' },
    namesake: { databases: ['stock.elsewhere'], uid: 'd' },
    'never-ran': { databases: ['stock'], uid: null },
  };
  for (const [day, [name, fields]] of Object.entries(releases).entries()) {
    const release = JSON.stringify({ ...fields, startedAt: `2026-01-1${day}T00:00:00Z` });
    await db.rows(`UPDATE revisions SET release = '${release}' WHERE identifier = '${name}'`);
  }
  const list = async (user: string | null, since = new Date(0)) =>
    (
      await db.store.listDatabaseReleaseCommands(
        { userId: user },
        { name: 'stock', namespace },
        since,
      )
    ).map(({ deployment }) => deployment);
  expect(await list(userId)).toEqual(['long-name', 'short-name']);
  expect(await list(null)).toEqual(['foreign', 'long-name', 'short-name']);
  expect(await list(null, new Date('2100-01-01'))).toEqual([]);
});

it('keeps the running version while a release runs, even if its revision has the same pods', async () => {
  await accept(db.store, 'hanging', { spec: { image: 'one', replicas: 1 } });
  for (const [index, image] of ['one', 'two'].entries()) {
    if (index > 0) await change(db.store, updating('hanging', { image }));
    await finish(db.store, 'hanging');
    await db.store.recordObserved(working('hanging', 900 + index, { revision: index + 1, image }));
  }
  await change(db.store, updating('hanging', { release: { command: ['sleep', '999'] } }));
  await db.rows(
    `UPDATE revisions SET release = '{}' WHERE identifier = 'hanging' AND revision = 3`,
  );
  await change(db.store, updating('hanging', { replicas: 2 }));
  const { spec } = await change(db.store, rollingBack(null, 'hanging'));
  expect([spec.image, spec.release]).toEqual(['two', undefined]);
});
