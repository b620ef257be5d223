import { expect, it } from 'vitest';
import { orderByReleases } from './release-order.ts';

const release = { args: ['migrate'] };
const connect = (name: string, key = 'url') => ({ env: [{ name: 'DB', database: { name, key } }] });
const order = (bodies: Record<string, Record<string, unknown>>) =>
  orderByReleases(Object.entries(bodies).map(([name, body]) => ({ name, body }))).map(
    ({ name }) => name,
  );

it.each([
  ['the same name', 'worker.shop', connect('orders'), true],
  ['the full name', 'worker.shop', connect('orders.shop'), true],
  ['a sidecar', 'worker.shop', { containers: [connect('orders')] }, true],
  ['an init container', 'worker.shop', { initContainers: [connect('orders')] }, true],
  ['an unknown namespace', 'worker', connect('orders'), true],
  ['the host, from another namespace', 'worker.blog', connect('orders.shop', 'host'), true],
  ['the host of a namesake', 'worker.blog', connect('orders', 'host'), false],
  ['another database', 'worker.shop', connect('stock'), false],
  ['the same name in another namespace', 'worker.blog', connect('orders'), false],
  ['another namespace as a field', 'worker', { namespace: 'blog', ...connect('orders') }, false],
  ['invalid variables', 'worker.shop', { env: [null, { database: 'orders' }] }, false],
])('decides whether a deployment waits for a release, with %s', (_case, name, body, waits) => {
  const [first] = order({ [name]: body, 'web.shop': { release, ...connect('orders') } });
  expect(first).toBe(waits ? 'web.shop' : name);
});

it('only moves a deployment as far as the last release of its databases', () => {
  const bodies = {
    report: { ...connect('orders'), containers: [connect('stock')] },
    worker: connect('orders'),
    mailer: connect('orders'),
    cache: {},
    web: { release, ...connect('orders') },
    admin: { release, ...connect('orders') },
    depot: { release, ...connect('stock') },
    proxy: {},
  };
  expect(order(bodies).join(' ')).toBe('cache web admin worker mailer depot report proxy');
});
