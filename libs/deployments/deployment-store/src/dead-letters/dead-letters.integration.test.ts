import { newUuid } from '@windlass/base';
import { admin, alice, everything, firstPage } from '@windlass/postgres/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  accept,
  change,
  changing,
  finish,
  lease,
  nth,
  openTestStore,
  scaling,
  type TestStore,
} from '../testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const mine = { userId: 'alice' } as const;

async function getDeadLetter(identifier: string) {
  const { items } = await db.store.listDeadLetters(everything, {}, firstPage);
  const letter = items.find((each) => each.identifier === identifier);
  if (letter === undefined) throw new Error(`no letter of ${identifier}`);
  return letter;
}

async function dead(identifier: string) {
  const request = await accept(db.store, identifier);
  await finish(db.store, identifier, 'dead');
  return { request, letter: await getDeadLetter(identifier) };
}

describe('dead letters', () => {
  it('are replayed as a new revision, once', async () => {
    const { request, letter } = await dead('replay');
    expect(letter).toMatchObject({
      userId: 'alice',
      request: request.id,
      revision: 1,
      reason: 'no',
      attempts: 1,
      replayedRevision: null,
      droppedAt: null,
    });
    const replayed = await db.store.replayDeadLetter(mine, letter.id, alice);
    expect(replayed).toMatchObject({
      kind: 'replayed',
      request: {
        operation: 'REPLAY',
        type: 'CREATE',
        status: 'CREATED',
        revision: 2,
        deadLettered: false,
        error: null,
      },
    });
    const again = await db.store.replayDeadLetter(mine, letter.id, alice);
    expect(again).toEqual({ kind: 'closed' });
    expect(await db.store.dropDeadLetter(mine, letter.id, alice)).toBe(false);
    expect(await db.store.getDeadLetter(mine, letter.id)).toMatchObject({ replayedRevision: 2 });
    await expect(getDeadLetter('replay')).rejects.toThrow('no letter');
    const { items } = await db.journal.listAudit(mine, {}, firstPage);
    expect(items[0]).toMatchObject({ action: 'dead-letter.replay', target: 'replay', revision: 2 });
    await finish(db.store, 'replay');
  });

  it('count as open until they are replayed or dropped', async () => {
    const before = await db.store.countOpen();
    const [first, second] = [await dead('counted-1'), await dead('counted-2')];
    expect(await db.store.countOpen()).toBe(before + 2);
    await db.store.replayDeadLetter(mine, first.letter.id, alice);
    await db.store.dropDeadLetter(mine, second.letter.id, alice);
    expect(await db.store.countOpen()).toBe(before);
    await finish(db.store, 'counted-1');
  });

  it('are replayed once if ten callers try at the same time', async () => {
    const { letter } = await dead('replay-race');
    const stores = [db.store, await db.another()];
    const outcomes = await Promise.all(
      Array.from({ length: 10 }, (_, index) =>
        nth(stores, index).replayDeadLetter(everything, letter.id, admin),
      ),
    );
    const kinds = outcomes.map((outcome) => outcome.kind);
    expect(kinds.filter((kind) => kind === 'replayed')).toHaveLength(1);
    expect(kinds.filter((kind) => kind === 'closed')).toHaveLength(9);
  });

  it('of a deletion are replayed as a deletion', async () => {
    await accept(db.store, 'replay-delete');
    await finish(db.store, 'replay-delete');
    await change(db.store, changing('replay-delete', { operation: 'DELETE' }));
    await finish(db.store, 'replay-delete', 'dead');
    const letter = await getDeadLetter('replay-delete');
    const outcome = await db.store.replayDeadLetter(mine, letter.id, alice);
    expect(outcome).toMatchObject({ kind: 'replayed', request: { type: 'DELETE' } });
    expect(await lease(db.store, 'replay-delete')).toMatchObject({ operation: 'DELETE' });
  });

  it('are superseded by a newer revision, even while it is open', async () => {
    const { letter } = await dead('superseded');
    await change(db.store, scaling('superseded', 2));
    const outcome = () => db.store.replayDeadLetter(mine, letter.id, alice);
    expect(await outcome()).toEqual({ kind: 'superseded' });
    await finish(db.store, 'superseded', 'dead');
    expect(await outcome()).toEqual({ kind: 'superseded' });
    expect(await db.store.dropDeadLetter(mine, letter.id, alice)).toBe(true);
    const request = await db.store.getRequest(mine, 'request-superseded');
    expect(request?.deadLettered).toBe(true);
  });

  it('become an ordinary failure when they are dropped', async () => {
    const { request, letter } = await dead('dropped');
    expect(await db.store.dropDeadLetter({ userId: 'bob' }, letter.id, alice)).toBe(false);
    expect(await db.store.dropDeadLetter(mine, letter.id, alice)).toBe(true);
    expect(await db.store.dropDeadLetter(mine, letter.id, alice)).toBe(false);
    const failed = await db.store.getRequest(mine, request.id);
    expect(failed).toMatchObject({ status: 'FAILURE', deadLettered: false, version: 3 });
    const kept = await db.store.getDeadLetter(mine, letter.id);
    expect(kept).toMatchObject({ droppedAt: expect.any(Date), isReplayable: false });
    expect(await db.store.replayDeadLetter(mine, letter.id, alice)).toEqual({
      kind: 'closed',
    });
    const { items } = await db.journal.listAudit(mine, {}, firstPage);
    expect(items[0]).toMatchObject({ action: 'dead-letter.drop', target: 'dropped', revision: 1 });
  });

  it('are not found by invalid ids', async () => {
    for (const id of ['x', newUuid()]) {
      expect(await db.store.getDeadLetter(everything, id)).toBeNull();
      expect(await db.store.dropDeadLetter(everything, id, admin)).toBe(false);
      expect(await db.store.replayDeadLetter(everything, id, admin)).toEqual({
        kind: 'not-found',
      });
    }
  });
});
