import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  accept,
  accepting,
  allStores,
  change,
  changing,
  finish,
  lease,
  openTestStore,
  reopen,
  type TestStore,
} from '../testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const adopting = (name: string) => ({
  adopted: {
    name,
    container: 'app',
    uid: 'uid-1',
    podHash: 'hash',
    selectorLabels: {},
    managedBy: null,
  },
});

it('gives an object to one identifier until it is released, even with several APIs', async () => {
  const stores = Array.from({ length: 5 }, () => allStores(db.postgres));
  const outcomes = await Promise.all(
    stores.map((store, index) => store.acceptRequest(accepting(`raced-${index}`, adopting('web')))),
  );
  const kinds = outcomes.map(({ kind }) => kind);
  expect(kinds.toSorted()).toEqual(['accepted', ...Array(4).fill('object-taken')]);
  const identifier = `raced-${kinds.indexOf('accepted')}`;
  expect(await db.store.acceptRequest(accepting('web'))).toMatchObject({
    kind: 'object-taken',
    holder: { identifier },
  });
  expect(await db.store.findHolder('default', 'web')).toMatchObject({ identifier });
  expect(await db.store.findHolder('default', identifier)).toBeNull();
  await accept(db.store, 'web-staging', { ...adopting('web'), namespace: 'staging' });

  await finish(db.store, identifier);
  await change(db.store, changing(identifier, { operation: 'UNADOPT' }));
  const deletion = await db.store.changeRequest(changing(identifier, { operation: 'DELETE' }));
  expect(deletion).toEqual({ kind: 'deleting' });
  await finish(db.store, identifier);
  await accept(db.store, 'web');
  expect(await db.store.acceptRequest(accepting('late', adopting('web')))).toMatchObject({
    kind: 'object-taken',
    holder: { identifier: 'web' },
  });
});

it('allows one form of a name in a namespace at a time, even with several APIs', async () => {
  const forms = ['cart', 'cart.default'];
  // With different objects, they would still share the name of their Service.
  const outcomes = await Promise.all(
    forms.map((form, index) =>
      allStores(db.postgres).acceptRequest(accepting(form, adopting(`object-${index}`))),
    ),
  );
  expect(outcomes.map(({ kind }) => kind).toSorted()).toEqual(['accepted', 'object-taken']);
  await accept(db.store, 'cart.staging', { namespace: 'staging' });
});

it.each([
  ['first', 'first.default'],
  ['second.default', 'second'],
])('passes the object of %s on to %s after its deletion', async (former, next) => {
  const findHolder = () => db.store.findHolder('default', former.replace('.default', ''));
  await accept(db.store, former);
  await finish(db.store, former);
  await change(db.store, changing(former, { operation: 'DELETE' }));
  expect(await db.store.acceptRequest(accepting(next))).toMatchObject({
    kind: 'object-taken',
    holder: { identifier: former },
  });
  await finish(db.store, former);
  expect(await findHolder()).toMatchObject({ identifier: former });
  await accept(db.store, next);
  expect(await findHolder()).toMatchObject({ identifier: next });
  // A repeated deletion would now delete the object of the next one.
  expect(await reopen(db.store, 'default', former, 1)).toBe(false);
});

it('never turns an unadoption into a deletion', async () => {
  const identifier = 'given-back';
  await accept(db.store, identifier);
  await finish(db.store, identifier);
  await change(db.store, changing(identifier, { operation: 'UNADOPT' }));
  await finish(db.store, identifier, 'dead');
  const scope = { userId: null };
  const { items } = await db.store.listDeadLetters(scope, {}, { limit: 1, after: null });
  const replayed = await db.store.replayDeadLetter(
    scope,
    items[0]?.id ?? '',
    accepting(identifier).actor,
  );
  expect(replayed).toMatchObject({ request: { operation: 'UNADOPT' } });
  await finish(db.store, identifier);
  const restored = { namespace: 'default', identifier, revision: 1, installation: null };
  expect(await db.store.compareRevision({ ...restored, requestId: '' })).toEqual({
    kind: 'expected',
  });
});

it('counts nothing as applied after a second adoption has failed', async () => {
  const identifier = 'replaced';
  await accept(db.store, identifier, adopting('cart'));
  await finish(db.store, identifier);
  const adopted = { ...adopting('cart').adopted, uid: 'uid-2' };
  await change(db.store, changing(identifier, { operation: 'ADOPT', adopted }));
  await finish(db.store, identifier, 'failure');

  const planned = await db.store.changeRequest(changing(identifier, { isDryRun: true }));
  await change(db.store, changing(identifier, { operation: 'DELETE' }));
  const leased = await lease(db.store, identifier);
  expect([planned, leased]).toMatchObject([{ applied: null }, { adopted, applied: null }]);
});
