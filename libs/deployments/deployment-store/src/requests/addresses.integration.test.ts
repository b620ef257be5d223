import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  accept,
  accepting,
  allStores,
  change,
  changing,
  finish,
  openTestStore,
  scaling,
  type TestStore,
  updating,
} from '../testing/test-store.ts';
import { lockAndCheckHost } from './lock-specs.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const at = (host: string, path = '/') => ({
  spec: { image: 'nginx:1.27', replicas: 1, ingress: { host, path } },
});

async function isFree(host: string): Promise<boolean> {
  const { id, scope } = accepting('other');
  return (await db.store.checkAddresses(scope, id, at(host).spec)) === null;
}

it('rejects a second deployment, and names the first one only within the scope', async () => {
  await accept(db.store, 'first', at('shop', '/cart'));
  const again = (identifier: string, more = {}) =>
    db.store.acceptRequest(accepting(identifier, { ...at('shop', '/cart/'), ...more }));
  const taken = { kind: 'address-taken', address: 'shop/cart', field: 'ingress.host' };
  expect(await again('second')).toEqual({ ...taken, identifier: 'first' });
  const actor = { ...accepting('').actor, userId: 'newcomer' };
  const quota = { deploymentsMax: 1, replicasMax: 0 };
  expect(await again('second', { actor, quota })).toEqual({ ...taken, identifier: null });
  expect(await again('first')).toMatchObject({ kind: 'replayed' });
  expect(await again('first', { idempotencyKey: 'new' })).toMatchObject({
    kind: 'identifier-taken',
  });
  await accept(db.store, 'second', at('shop', '/cart/api'));
});

it.each(['new', 'used-before'])(
  'gives an address to only one of many concurrent requests: %s',
  async (host) => {
    if (host === 'used-before') {
      await accept(db.store, 'former', at(host));
      await finish(db.store, 'former', 'failure');
    }
    const names = ['a', 'b', 'c', 'd'].map((name) => `${host}-${name}`);
    for (const name of names) await accept(db.store, name);
    const outcomes = await Promise.all(
      names.flatMap((name) => [
        allStores(db.postgres).acceptRequest(accepting(`${name}-2`, at(host))),
        db.store.changeRequest(updating(name, at(host).spec)),
      ]),
    );
    const kinds = outcomes.map(({ kind }) => kind);
    expect(kinds.toSorted()).toEqual(['accepted', ...Array(7).fill('address-taken')]);
  },
);

it('reserves aliases like the host, in any order', async () => {
  const withAlias = (host: string, alias: string) => ({
    spec: { ...at(host).spec, ingress: { host, aliases: [alias] } },
  });
  const outcomes = await Promise.all([
    db.store.acceptRequest(accepting('left', withAlias('one', 'two'))),
    db.store.acceptRequest(accepting('right', withAlias('two', 'one'))),
  ]);
  expect(outcomes.map(({ kind }) => kind).toSorted()).toEqual(['accepted', 'address-taken']);
  expect([await isFree('one'), await isFree('two')]).toEqual([false, false]);
  const late = await db.store.acceptRequest(accepting('late', withAlias('three', 'two')));
  expect(late).toMatchObject({ address: 'two/', field: 'ingress.aliases[0]' });
  expect(await isFree('three')).toBe(true);
});

it('keeps an address as long as the cluster has it, or may get it', async () => {
  const move = (host: string) => change(db.store, updating('moving', at(host).spec));
  const free = async () => [await isFree('old'), await isFree('next')];
  await accept(db.store, 'moving', at('old'));
  await finish(db.store, 'moving');
  await move('next');
  expect(await free()).toEqual([false, false]);
  await finish(db.store, 'moving', 'failure');
  expect(await free()).toEqual([false, true]);
  await move('next');
  await finish(db.store, 'moving', 'dead');
  expect(await free()).toEqual([false, false]);
  await move('next');
  await finish(db.store, 'moving');
  expect(await free()).toEqual([true, false]);
  await change(db.store, changing('moving', { operation: 'DELETE' }));
  expect(await free()).toEqual([true, false]);
  await finish(db.store, 'moving');
  expect(await free()).toEqual([true, true]);
});

it('lets a failed creation that lost its address be deleted, but not repeated', async () => {
  await accept(db.store, 'failed', at('lost'));
  await finish(db.store, 'failed', 'failure');
  await accept(db.store, 'successor', at('lost'));
  expect(await db.store.changeRequest(scaling('failed', 2))).toMatchObject({
    identifier: 'successor',
  });
  await change(db.store, changing('failed', { operation: 'DELETE' }));
});

it('finds the hosts and aliases that a namespace has, or may still get', async () => {
  const listUsed = async (namespace = accepting('').namespace) => {
    const used: string[] = [];
    for (const host of ['old.test', 'new.test', 'alias.test']) {
      const user = await lockAndCheckHost(db.postgres.prisma, [namespace], host);
      if (user !== null) used.push(host);
    }
    return used;
  };
  const ingress = { host: 'new.test', aliases: ['alias.test'] };
  await accept(db.store, 'renamed', at('old.test'));
  await finish(db.store, 'renamed');
  await change(db.store, updating('renamed', { ingress }));
  expect(await listUsed()).toEqual(['old.test', 'new.test', 'alias.test']);
  expect(await listUsed('elsewhere')).toEqual([]);
  await finish(db.store, 'renamed');
  await change(db.store, updating('renamed', at('old.test').spec));
  await finish(db.store, 'renamed', 'failure');
  expect(await listUsed()).toEqual(['new.test', 'alias.test']);
});
