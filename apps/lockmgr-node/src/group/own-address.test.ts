import { expect, it } from 'vitest';
import { followsSettings, getStoredAddress } from './own-address.ts';

/** The stored address after restarts with these addresses. The node joined with the first. */
function storedAfter(...addresses: readonly string[]): string {
  return addresses.reduce<string | undefined>(getStoredAddress, undefined) ?? '';
}

it('the log tracks the configured address after a change, even if it is reverted', () => {
  expect(followsSettings(storedAfter('a:1', 'a:2'))).toBe(true);
  expect(followsSettings(storedAfter('a:1', 'a:2', 'a:2'))).toBe(true);
  expect(followsSettings(storedAfter('a:1', 'a:2', 'a:1'))).toBe(true);
});

it("the log keeps its address if the node's settings haven't changed", () => {
  expect(followsSettings(storedAfter('a:1'))).toBe(false);
  expect(followsSettings(storedAfter('a:1', 'a:1', 'a:1'))).toBe(false);
});
