import { LockScope } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { getRights } from './rights.ts';

const policy = {
  clientAuthMode: 'enforce',
  sharedPrefixes: ['invoices/=shop billing', 'a=b/=*', 'posts/=blog shopping'],
  shares: ['shop=30', '*=5'],
  globalTenants: ['east/shop', 'north/*', '*/billing'],
} as const;
const shop = { region: 'east', tenant: 'shop', name: 'web', isReader: false };

it('allows the own prefix and shared ones, and names them otherwise', () => {
  const { findDenial } = getRights(policy, LockScope.Regional, shop);
  for (const key of ['shop/', 'shop/cart', 'invoices/42', 'a=b/c', null]) {
    expect(findDenial('use', key)).toBeNull();
  }
  for (const key of ['', 'shop', 'shopping/cart', 'blog/shop/', 'posts/1', 'invoices']) {
    expect(findDenial('read', key)).toBe(
      'the tenant shop may only use keys that start with shop/ or invoices/ or a=b/',
    );
  }
});

it('lets a reader see all locks, but not take them', () => {
  const { findDenial } = getRights(policy, LockScope.Global, {
    ...shop,
    tenant: 'ui',
    isReader: true,
  });
  expect(findDenial('read', '')).toBeNull();
  expect(findDenial('use', 'ui/key')).not.toBeNull();
});

it.each([
  ['east', 'shop', true],
  ['west', 'shop', false],
  ['east', 'blog', false],
  ['north', 'blog', true],
  ['west', 'billing', true],
])('trusts %s/%s with GLOBAL locks: %s', (region, tenant, isTrusted) => {
  const { findDenial } = getRights(policy, LockScope.Global, { ...shop, region, tenant });
  for (const denial of [findDenial('use', null), findDenial('read', `${tenant}/key`)]) {
    expect(String(denial)).toContain(isTrusted ? 'null' : 'CLIENT_AUTH_GLOBAL_TENANTS');
  }
});

it('gives a tenant its own share, or that of all others, or a tenth', () => {
  const getShare = (tenant: string, shares: readonly string[]) =>
    getRights({ ...policy, shares }, LockScope.Regional, { ...shop, tenant }).owner.sharePercent;
  expect([
    getShare('shop', policy.shares),
    getShare('blog', policy.shares),
    getShare('blog', []),
  ]).toEqual([30, 5, 10]);
});
