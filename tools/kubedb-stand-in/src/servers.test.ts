import { expect, it } from 'vitest';
import { toServerName } from './servers.ts';

it('gives databases in different namespaces different servers', () => {
  expect(toServerName('shop', 'orders-x7k2p')).not.toBe(toServerName('blog', 'orders-x7k2p'));
  expect(toServerName('shop-eu', 'orders')).not.toBe(toServerName('shop', 'eu-orders'));
});
