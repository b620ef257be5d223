/** What a verified client may do, according to the settings. */
import { LockScope, type SessionOwner } from '@windlass/lock-wire';
import type { ClientAuthSettings } from '../base/client-auth-settings.ts';

/** A client whose token a node has verified. */
export type Identity = {
  /** Of that node. */
  readonly region: string;
  readonly tenant: string;
  /** For people, such as `system:serviceaccount:shop:web`. */
  readonly name: string;
  /** Its own region decides this, because each region has a copy of all GLOBAL locks anyway. */
  readonly isReader: boolean;
};

export type Access = 'read' | 'use';

export type Rights = {
  readonly owner: SessionOwner;
  /**
   * Returns why the access is denied, or null.
   *
   * @param key a key or a prefix of keys; null for a call that only needs a session
   */
  readonly findDenial: (access: Access, key: string | null) => string | null;
};

type Policy = Pick<
  ClientAuthSettings,
  'clientAuthMode' | 'globalTenants' | 'sharedPrefixes' | 'shares'
>;

const sharePercentDefault = 10;

export function getRights(policy: Policy, scope: LockScope, identity: Identity): Rights {
  const { isReader, name, region, tenant } = identity;
  const shares = new Map(policy.shares.map(splitItem));
  const owner = {
    tenant,
    identity: name,
    sharePercent: Number(shares.get(tenant) ?? shares.get('*') ?? sharePercentDefault),
    isEnforced: policy.clientAuthMode === 'enforce',
  };
  const shared = policy.sharedPrefixes
    .map(splitItem)
    .filter(([, tenants]) => tenants === '*' || tenants.split(' ').includes(tenant));
  const prefixes = [`${tenant}/`, ...shared.map(([prefix]) => prefix)];
  const isTrusted = listTenants(policy, scope, region).some(
    (each) => each === tenant || each === '*',
  );
  const denial = isTrusted
    ? `the tenant ${tenant} may only use keys that start with ${prefixes.join(' or ')}`
    : `the tenant ${tenant} of ${region} may not use GLOBAL locks, because CLIENT_AUTH_GLOBAL_TENANTS (clientAuth.globalTenants) doesn't list it`;
  return {
    owner,
    findDenial: (access, key) => {
      if (access === 'read' && isReader) return null;
      const isOwn = key === null || prefixes.some((prefix) => key.startsWith(prefix));
      return isTrusted && isOwn ? null : denial;
    },
  };
}

/** The tenants of a region that may use the locks of this scope. `*` means all. */
export function listTenants(policy: Policy, scope: LockScope, region: string): readonly string[] {
  if (scope !== LockScope.Global) return ['*'];
  return policy.globalTenants
    .map((item) => item.split('/'))
    .filter(([from]) => from === region || from === '*')
    .map(([, tenant = '']) => tenant);
}

/** Splits at the last `=`, because a prefix can contain one. */
function splitItem(item: string): [string, string] {
  const at = item.lastIndexOf('=');
  return [item.slice(0, at), item.slice(at + 1)];
}
