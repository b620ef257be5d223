import { required } from '@windlass/base';
import {
  nextRequestState,
  Operation,
  operationChange,
  type RequestState,
} from '@windlass/deployment-model';
import { admin, bob, firstPage } from '@windlass/postgres/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  accept,
  accepting,
  change,
  changing,
  finish,
  leasing,
  nth,
  openTestStore,
  reopen,
  scaling,
  type TestChange,
  type TestStore,
  updating,
} from '../testing/test-store.ts';
import { addRevision } from './change-request.ts';
import { lockRequest } from './locked-request.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const changeRequest = (input: TestChange) => db.store.changeRequest(input);

describe('changeRequest', () => {
  it('makes a new revision, by the id, the request id or the identifier', async () => {
    const created = await accept(db.store, 'change');
    await finish(db.store, 'change');
    const targets = [{ request: created.id }, { request: 'request-change' }];
    for (const [index, target] of targets.entries()) {
      const changed = await change(db.store, scaling('change', 5 + index, { target }));
      expect(changed).toMatchObject({ id: created.id, revision: 2 + index, type: 'UPDATE' });
    }
    const request = await change(db.store, scaling('change', 9));
    expect(request).toMatchObject({
      operation: 'SCALE',
      status: 'CREATED',
      error: null,
      version: 5,
      completedAt: null,
      spec: { image: 'nginx:1.27', replicas: 9 },
    });
    expect(
      await db.rows(
        `SELECT revision::int, operation, status, spec -> 'replicas' AS replicas FROM revisions
          WHERE identifier = 'change' ORDER BY revision`,
      ),
    ).toEqual([
      { revision: 1, operation: 'CREATE', status: 'SUCCESS', replicas: 1 },
      { revision: 2, operation: 'SCALE', status: 'OPEN', replicas: 5 },
      { revision: 3, operation: 'SCALE', status: 'OPEN', replicas: 6 },
      { revision: 4, operation: 'SCALE', status: 'OPEN', replicas: 9 },
    ]);
    expect(
      await db.rows(
        `SELECT (SELECT count(*)::int FROM audit_log WHERE target = 'change') AS audit,
                (SELECT count(*)::int FROM activity WHERE identifier = 'change'
                    AND type = 'request.changed') AS activity,
                (SELECT replicas FROM identifiers WHERE identifier = 'change') AS replicas`,
      ),
    ).toEqual([{ audit: 4, activity: 3, replicas: 9 }]);
  });

  it('returns the same request for the same key, operation and payload, and rejects others', async () => {
    await accept(db.store, 'keys');
    const input = scaling('keys', 2, { key: 'k1' });
    const first = await change(db.store, input);
    expect(await changeRequest(input)).toEqual({
      kind: 'replayed',
      request: first,
    });
    const mismatches: Partial<TestChange>[] = [
      { payloadHash: 'c'.repeat(64) },
      { operation: 'RESTART' },
      { operation: 'DELETE' },
    ];
    for (const other of mismatches) {
      expect(await changeRequest({ ...input, ...other })).toEqual({ kind: 'payload-mismatch' });
    }
    await accept(db.store, 'keys-2');
    expect(await changeRequest({ ...input, target: { identifier: 'keys-2' } })).toEqual({
      kind: 'payload-mismatch',
    });
    const ofCreate = scaling('keys', 2, { key: 'request-keys' });
    expect(await changeRequest(ofCreate)).toEqual({ kind: 'payload-mismatch' });
  });

  it('creates one revision for twenty clients with the same key, in two processes', async () => {
    await accept(db.store, 'raced-key');
    const stores = [db.store, await db.another()];
    const outcomes = await Promise.all(
      Array.from({ length: 20 }, (_, client) =>
        nth(stores, client).changeRequest(scaling('raced-key', 3, { key: 'raced' })),
      ),
    );
    const kinds = outcomes.map((outcome) => outcome.kind);
    expect(kinds.filter((kind) => kind === 'accepted')).toHaveLength(1);
    expect(kinds.filter((kind) => kind === 'replayed')).toHaveLength(19);
  });

  it('gives a key to only one request if two requests use it concurrently', async () => {
    await Promise.all([accept(db.store, 'two-a'), accept(db.store, 'two-b')]);
    const outcomes = await Promise.all([
      changeRequest(scaling('two-a', 2, { key: 'two' })),
      changeRequest(scaling('two-b', 2, { key: 'two' })),
    ]);
    expect(outcomes.map(({ kind }) => kind).sort()).toEqual(['accepted', 'payload-mismatch']);
  });

  it('numbers concurrent changes without gaps, and bases each on the previous one', async () => {
    await accept(db.store, 'counter', { spec: { image: 'a', replicas: 0 } });
    const stores = [db.store, await db.another()];
    await Promise.all(
      Array.from({ length: 20 }, (_, index) =>
        nth(stores, index).changeRequest(
          changing('counter', {
            operation: 'SCALE',
            openRevisionsMax: 100,
            plan: (spec) => operationChange('SCALE', spec, { replicas: spec.replicas + 1 }),
          }),
        ),
      ),
    );
    const request = await db.store.getRequest({ userId: 'alice' }, 'request-counter');
    expect(request).toMatchObject({ revision: 21, version: 21, spec: { replicas: 20 } });
  });

  it('limits the queue', async () => {
    await accept(db.store, 'queue');
    await change(db.store, scaling('queue', 2, { openRevisionsMax: 2 }));
    expect(await changeRequest(scaling('queue', 3, { openRevisionsMax: 2 }))).toEqual({
      kind: 'queue-full',
      limit: 2,
    });
    await finish(db.store, 'queue');
    await change(db.store, scaling('queue', 3, { openRevisionsMax: 2 }));
  });

  it('writes nothing if the transaction throws', async () => {
    const created = await accept(db.store, 'plan');
    const input = changing('plan', { key: 'plan' });
    const transaction = db.store.transaction(async (tx) => {
      const locked = required(await lockRequest(tx, input.scope, input.target), 'the request');
      await addRevision(tx, locked, input, input.plan(created.spec));
      throw new Error('rejected');
    });
    await expect(transaction).rejects.toThrow('rejected');
    expect(await db.store.getRequest({ userId: 'alice' }, created.id)).toEqual(created);
    expect(await db.rows(`SELECT 1 FROM idempotency_keys WHERE key = 'plan'`)).toEqual([]);
  });

  it('hides requests outside the scope', async () => {
    const created = await accept(db.store, 'hidden');
    const his = { scope: { userId: 'bob' }, actor: bob };
    for (const target of [{ identifier: 'hidden' }, { request: created.id }]) {
      expect(await changeRequest(scaling('hidden', 2, { target, ...his }))).toEqual({
        kind: 'not-found',
      });
    }
    const byName = { target: { request: 'request-hidden' }, ...his };
    expect(await changeRequest(scaling('hidden', 2, byName))).toEqual({ kind: 'not-found' });
    expect(await changeRequest(scaling('nothing', 2))).toEqual({ kind: 'not-found' });
    const asAdmin = scaling('hidden', 2, { scope: { userId: null }, actor: admin });
    const changed = await change(db.store, asAdmin);
    expect(changed.userId).toBe('alice');
    const { items } = await db.journal.listAudit({ userId: 'root' }, {}, firstPage);
    expect(items).toMatchObject([{ role: 'admin', action: 'request.scale', target: 'hidden' }]);
  });

  it('checks the quota for more replicas, and always accepts fewer', async () => {
    const quota = { deploymentsMax: 0, replicasMax: 4 };
    const carol = { ...bob, userId: 'carol' };
    const his = { actor: carol, scope: { userId: 'carol' }, quota };
    for (const identifier of ['quota-a', 'quota-b']) {
      const spec = { image: 'a', replicas: 2 };
      await db.store.acceptRequest(accepting(identifier, { actor: carol, spec }));
    }
    expect(await changeRequest(scaling('quota-a', 3, his))).toEqual({
      kind: 'quota-exceeded',
      quota: 'replicasMax',
      limit: 4,
      spec: { image: 'a', replicas: 3 },
    });
    await change(db.store, scaling('quota-a', 1, his));
    const raced = await Promise.all(
      ['quota-a', 'quota-b'].map((identifier) =>
        changeRequest(scaling(identifier, identifier === 'quota-a' ? 2 : 3, his)),
      ),
    );
    expect(raced.map(({ kind }) => kind).sort()).toEqual(['accepted', 'quota-exceeded']);
  });

  it('keeps the revisions queued behind a failed change, but removes that change from them', async () => {
    await accept(db.store, 'rebased', { spec: { image: 'good', replicas: 1 } });
    await finish(db.store, 'rebased');
    await change(db.store, updating('rebased', { image: 'bad', args: ['-x'] }));
    const waiting = await change(db.store, scaling('rebased', 5));
    expect(waiting.spec).toEqual({ image: 'bad', args: ['-x'], replicas: 5 });
    await finish(db.store, 'rebased', 'failure');
    expect(await db.store.leaseRevision(leasing('rebased'))).toMatchObject({
      kind: 'leased',
      revision: {
        spec: { image: 'good', replicas: 5 },
        patch: { replicas: 5 },
        applied: { revision: 1, spec: { image: 'good', replicas: 1 } },
      },
    });
  });

  it('starts from the newest spec that did not fail, and only counts that for the quota', async () => {
    await accept(db.store, 'poison', { spec: { image: 'good', replicas: 1 } });
    await finish(db.store, 'poison');
    await change(db.store, updating('poison', { image: 'bad', replicas: 900 }));
    await finish(db.store, 'poison', 'failure');
    const [counted] = await db.rows(
      `SELECT replicas, counted FROM identifiers WHERE identifier = 'poison'`,
    );
    expect(counted).toEqual({ replicas: 1, counted: true });
    expect((await change(db.store, scaling('poison', 2))).spec).toEqual({
      image: 'good',
      replicas: 2,
    });
  });

  it('counts nothing for a creation that failed, until it is changed', async () => {
    const dave = { ...bob, userId: 'dave' };
    const quota = { deploymentsMax: 1, replicasMax: 0 };
    await accept(db.store, 'never', { actor: dave, quota });
    await finish(db.store, 'never', 'failure');
    expect(await db.store.countUsage('dave')).toEqual({ deployments: 0, replicas: 0 });
    await accept(db.store, 'instead', { actor: dave, quota });
    const his = { actor: dave, scope: { userId: 'dave' }, quota };
    expect(await changeRequest(updating('never', { image: 'b' }, his))).toMatchObject({
      kind: 'quota-exceeded',
    });
    await change(db.store, changing('never', { ...his, operation: 'DELETE' }));
  });

  it('plans a dry run, but changes nothing', async () => {
    const created = await accept(db.store, 'tried');
    await finish(db.store, 'tried');
    expect(await changeRequest(scaling('tried', 3, { isDryRun: true }))).toMatchObject({
      kind: 'planned',
      change: { spec: { replicas: 3 }, patch: { replicas: 3 } },
      applied: { revision: 1 },
    });
    const now = await db.store.getRequest({ userId: 'alice' }, created.id);
    expect(now).toMatchObject({ revision: 1, status: 'SUCCESS' });
  });

  it('accepts only a repeated deletion after a deletion', async () => {
    await accept(db.store, 'deleting');
    const deletion = changing('deleting', { operation: 'DELETE' });
    const deleted = await change(db.store, deletion);
    expect(deleted).toMatchObject({ type: 'DELETE', operation: 'DELETE', status: 'CREATED' });
    const outcomes = async () => [
      await changeRequest(deletion),
      await changeRequest(scaling('deleting', 2)),
    ];
    expect(await outcomes()).toEqual([
      { kind: 'replayed', request: deleted },
      { kind: 'deleting' },
    ]);
    await finish(db.store, 'deleting');
    await finish(db.store, 'deleting');
    expect(await outcomes()).toMatchObject([
      { kind: 'replayed', request: { status: 'SUCCESS', revision: 2 } },
      { kind: 'deleting' },
    ]);
  });
});

const openRevisionsMax = 2;
const eventTypes = { success: 'revision-succeeded', failure: 'revision-failed' } as const;

/** Compares the SQL with the pure state machine, for every state and event. */
describe('the state machine of requests', () => {
  let count = 0;

  /** Each state, as the events that lead to it: `CREATE UPDATE success` … */
  const paths = ['CREATE', 'CREATE success UPDATE', 'CREATE success DELETE'].flatMap((path) => [
    path,
    `${path} success`,
    `${path} failure`,
    `${path} dead`,
    ...(path.endsWith('DELETE') ? [] : [`${path} UPDATE`, `${path} DELETE`]),
  ]);
  const changes = Object.values(Operation).filter((each) => !['CREATE', 'REPLAY'].includes(each));
  const events = [...changes, 'success', 'failure', 'dead', 'replay', 'drop', 'reopen'];

  it.each(paths)('is followed after %s', async (path) => {
    for (const event of events) {
      const identifier = `machine-${(count += 1)}`;
      for (const step of path.split(' ')) await apply(identifier, step);
      const state = await readRequestState(identifier);
      if (state.openRevisions === 0 && ['success', 'failure', 'dead'].includes(event)) continue;
      const expected = nextRequestState(state, machineEvent(event));
      const moved = await apply(identifier, event);
      expect({ event, moved }).toEqual({ event, moved: expected.ok });
      expect({ event, state: await readRequestState(identifier) }).toEqual({
        event,
        state: expected.ok ? expected.value : state,
      });
    }
  });
});

function machineEvent(event: string): Parameters<typeof nextRequestState>[1] {
  switch (event) {
    case 'success':
    case 'failure':
      return { kind: eventTypes[event] };
    case 'dead':
      return { kind: 'revision-dead-lettered' };
    case 'drop':
      return { kind: 'dead-letter-dropped' };
    case 'reopen':
      return { kind: 'reopened' };
    case 'replay':
      return { kind: 'accepted', operation: 'REPLAY', openRevisionsMax };
    default: {
      const operation = Object.values(Operation).find((each) => each === event);
      if (operation === undefined) throw new Error(event);
      return { kind: 'accepted', operation, openRevisionsMax };
    }
  }
}

/** Applies the event to the store. True if the store accepted it. */
async function apply(identifier: string, event: string): Promise<boolean> {
  const { store } = db;
  switch (event) {
    case 'CREATE':
      return (await store.acceptRequest(accepting(identifier))).kind === 'accepted';
    case 'success':
    case 'failure':
    case 'dead':
      await finish(store, identifier, event);
      return true;
    case 'reopen':
      return reopen(store, 'default', identifier, 0);
    case 'replay':
    case 'drop': {
      const { items } = await store.listDeadLetters({ userId: 'alice' }, {}, firstPage);
      const letter = items.find((each) => each.identifier === identifier);
      if (letter === undefined) return false;
      const who = [{ userId: 'alice' }, letter.id, admin] as const;
      if (event === 'drop') return store.dropDeadLetter(...who);
      return (await store.replayDeadLetter(...who)).kind === 'replayed';
    }
    default: {
      const operation = Object.values(Operation).find((each) => each === event);
      if (operation === undefined) throw new Error(event);
      const input = changing(identifier, { operation, openRevisionsMax });
      return (await store.changeRequest(input)).kind === 'accepted';
    }
  }
}

async function readRequestState(identifier: string): Promise<RequestState> {
  const request = await db.store.getRequest({ userId: 'alice' }, `request-${identifier}`);
  const open = await db.rows(
    `SELECT 1 FROM revisions WHERE identifier = '${identifier}' AND status = 'OPEN'`,
  );
  if (request === null) throw new Error(identifier);
  const { type, status, deadLettered } = request;
  return { type, status, deadLettered, openRevisions: open.length };
}
