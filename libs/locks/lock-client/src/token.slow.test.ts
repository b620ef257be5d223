/** The client with real nodes that enforce client authentication. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  type LockmgrCluster,
  stableLeaderEnv,
  startLockmgr,
  startTokenIssuer,
  temporaryFolder,
} from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createLockClient, type LockClientOptions } from './index.ts';
import { fileCacheMs } from './session/limits.ts';
import { skipOutages } from './testing/skip-outages.ts';

const issuer = await startTokenIssuer();
const folder = temporaryFolder();
let cluster: LockmgrCluster;

beforeAll(async () => {
  cluster = await startLockmgr({ nodes: 3, env: { ...issuer.env, ...stableLeaderEnv } });
});
afterAll(async () => {
  await Promise.all([cluster.stop(), issuer.stop()]);
  folder.remove();
});

const connect = (options: Partial<LockClientOptions>) =>
  createLockClient({ addresses: cluster.addresses, ...options });

const denied = (message: string) => ({
  code: 'PermissionDenied',
  message: expect.stringContaining(message),
});

it.each(['early', 'late'])(
  'keeps locks, places and watches if the renewal is %s',
  async (when) => {
    const [prefix, tokenFile] = [`shop/${when}/`, join(folder.path, when)];
    const [held, queue, election] = [`${prefix}held`, `${prefix}queue`, `${prefix}election`];
    const lasting = await issuer.issue('shop');
    await using other = connect({ token: lasting });
    const blocker = await other.acquire(queue);
    const { index: afterIndex } = await other.get(election);
    const expiring = await issuer.issue('shop', { exp: Math.ceil(Date.now() / 1000) + 4 });
    writeFileSync(tokenFile, `${expiring}\n`);
    await using client = connect({ tokenFile });
    await using unrenewed = connect({ token: expiring });
    const watched = skipOutages(client.watch({ prefix: election, afterIndex })).next();
    const leaders = skipOutages(client.observe(election));
    expect((await leaders.next()).value).toMatchObject({ term: 0 });
    const observed = leaders.next();
    const lock = await client.acquire(held);
    const first = client.acquire(queue);
    await eventually(async () => (await other.get(queue)).lock.waiterCount === 1);
    await using behind = connect({ token: lasting });
    const second = behind.acquire(queue);
    await eventually(async () => (await other.get(queue)).lock.waiterCount === 2);

    if (when === 'early') writeFileSync(tokenFile, lasting);
    const isExpired = () => expect(unrenewed.get(held)).rejects.toMatchObject(denied('expired'));
    await eventually(isExpired);
    if (when === 'late') {
      const lateMs = Date.now() + 1_000;
      await eventually(() => Date.now() > lateMs);
      writeFileSync(tokenFile, lasting);
    }

    await client.acquire(`${prefix}resumed`);
    await blocker.release();
    expect(await Promise.race([first.then(() => 1), second.then(() => 2)])).toBe(1);
    await (await first).release();
    await second;
    await other.elect(election, { value: 'new' });
    expect((await observed).value).toMatchObject({ text: 'new' });
    expect((await watched).value).toMatchObject({ events: [{ kind: 'granted', key: election }] });
    const { holders } = (await client.get(held)).lock;
    expect(holders).toMatchObject([{ token: lock.token, identity: 'oidc:shop-app' }]);
    expect(lock.signal.aborted).toBe(false);
  },
  60_000,
);

it.each([
  ['without a token', null, 'a token is required'],
  ['of another tenant', 'blog', 'may only use keys that start with blog/'],
])(
  'reports the reason to a client %s, and does not retry',
  async (_, tenant, message) => {
    const token = tenant === null ? {} : { token: await issuer.issue(tenant) };
    await using client = connect({ ...token, callDeadlineMs: 600_000 });
    for (const call of [
      () => client.acquire('shop/a', { waitMs: Infinity }),
      () => client.list({ prefix: 'shop/' }).next(),
      () => skipOutages(client.watch({ prefix: 'shop/', afterIndex: 1 })).next(),
      () => skipOutages(client.observe('shop/a')).next(),
    ]) {
      await expect(call()).rejects.toMatchObject(denied(message));
    }
  },
  30_000,
);

it.each([
  ['missing', null],
  ['empty', '\n'],
  ['malformed', 'two\nlines'],
])('rejects a file that is %s at the start, and later keeps the last token', async (name, text) => {
  const tokenFile = join(folder.path, name);
  writeFileSync(tokenFile, await issuer.issue('shop'));
  await using client = connect({ tokenFile });
  if (text === null) rmSync(tokenFile);
  else writeFileSync(tokenFile, text);
  expect(() => connect({ tokenFile })).toThrow(tokenFile);
  for (const endMs = Date.now() + 2 * fileCacheMs; Date.now() < endMs;) await client.get('shop/a');
  await client.get('shop/a');
});

it('rejects a malformed token, and a token together with a file', () => {
  expect(() => connect({ token: 'a\n' })).toThrow('token: must be one line');
  expect(() => connect({ token: 'a', tokenFile: 'b' })).toThrow(
    'tokenFile: not allowed with token',
  );
});
