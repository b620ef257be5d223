/** What `get` and `status` show, with a stub API. */
import { expect, it } from 'vitest';
import { standIn } from '../../testing/stand-in.ts';

it('explains an empty list if the namespace belongs to others', async () => {
  const problem = { code: 'not-found', detail: 'blog is not one of your namespaces (shop).' };
  const api = await standIn([[200, { items: [] }]], undefined, () => [404, problem]);
  const stderr = `error: ${problem.detail}\n`;
  expect(await api.run('get deployments -n blog')).toMatchObject({ code: 3, stderr });
});

it('shows the recovery window below the backups', async () => {
  const items = [{ name: 'first', status: 'done', size: null, createdAt: '2026-12-27T03:00:00Z' }];
  const window = { archive: 'orders-x7k2p', earliestRestoreAt: '2026-12-27T03:01:00Z' };
  const api = await standIn([[200, { items, ...window, latestRestoreAt: null }]]);
  expect((await api.run('get backups orders')).stdout).toMatch(
    /archive +orders-x7k2p\nearliest restore +2026-12-27T03:01:00Z\nlatest restore +none so far/,
  );
});

it('does not say that unlisted problems are in the namespace, or that it has none', async () => {
  const overview = { problemCount: 3, problems: [{ namespace: 'blog' }], parts: [] };
  const api = await standIn([[200, { ...overview, changes: { items: [] } }]]);
  const stdout = expect.stringMatching(/^Up to 2 problems in shop/);
  expect(await api.run('status -n shop')).toMatchObject({ code: 1, stdout });
});

it('does not mistake the list of engines for a database', async () => {
  const api = await standIn([[200, { items: [] }]]);
  expect(await api.run('get databases engines')).toMatchObject({ code: 2 });
});

it.each([
  ['secret delete secret/keys --yes -n shop', '/secrets/shop/keys'],
  ['secret unset secret/keys A -n shop', '/secrets/shop/keys'],
  ['get audit secret/keys -n shop', 'target=shop/keys'],
  ['get audit deployment/web -n shop', 'target=web.shop'],
  ['get audit deployment/web.shop', 'target=web.shop'],
])('accepts the name from -o name in: %s', async (line, expected) => {
  const api = await standIn([[200, { items: [] }]]);
  await api.run(line);
  expect(decodeURIComponent(api.calls[0]?.url ?? '')).toContain(expected);
});
