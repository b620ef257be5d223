import { expect, it } from 'vitest';
import { PreferredNode } from './preferred-node.ts';

const addresses = ['a:1', 'b:1', 'c:1'];

it('follows the session, unless its node has failed since', () => {
  let sessionAddress = 'leader:1';
  const preferred = new PreferredNode(addresses, () => sessionAddress);
  expect(preferred.get()).toBe('leader:1');
  preferred.failed('leader:1');
  expect(preferred.get()).toBe('a:1');
  sessionAddress = 'c:1';
  expect(preferred.get()).toBe('c:1');
});

it('keeps a node that has responded when an older call fails elsewhere', () => {
  const preferred = new PreferredNode(addresses, () => '');
  preferred.responded('c:1');
  expect(preferred.failed('a:1')).toBe('b:1');
  expect(preferred.get()).toBe('c:1');
});
