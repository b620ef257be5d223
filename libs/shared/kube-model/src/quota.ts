/**
 * ResourceQuotas: whether something fits, and how Kubernetes reports that it doesn't.
 * Names of resources: https://kubernetes.io/docs/concepts/policy/resource-quotas/
 */
import type { ResourceQuota } from './objects.ts';
import { parseQuantityNanos } from './quantity.ts';

/**
 * By the names in a ResourceQuota, such as `requests.memory`, in billionths of their units. As the
 * result of a change, a negative amount is one that the change frees.
 */
export type QuotaAmounts = Readonly<Record<string, bigint>>;

/** A resource of which a quota has too little left. */
export type QuotaShortage = {
  readonly quota: string;
  readonly resource: string;
  /** In billionths. */
  readonly more: bigint;
  /** As the quota shows them. */
  readonly used: string;
  readonly limit: string;
};

/**
 * The first increase that doesn't fit, or null. Quotas with scopes aren't considered.
 *
 * @param freed what is in use now, but no longer when the increases are needed
 */
export function findQuotaShortage(
  quotas: readonly ResourceQuota[],
  increases: QuotaAmounts,
  freed: QuotaAmounts = {},
): QuotaShortage | null {
  for (const { metadata, spec, status } of quotas) {
    const hasScope = spec?.scopes !== undefined || spec?.scopeSelector !== undefined;
    if (hasScope) continue;
    for (const [resource, more] of Object.entries(increases)) {
      const limit = spec?.hard?.[resource];
      if (more <= 0n || limit === undefined) continue;
      const used = status?.used?.[resource] ?? '0';
      const fits = toNanos(used) - (freed[resource] ?? 0n) + more <= toNanos(limit);
      if (!fits) return { quota: metadata.name ?? '', resource, more, used, limit };
    }
  }
  return null;
}

/** Continues a sentence such as "This would exceed". */
export function describeQuotaShortage(shortage: QuotaShortage): string {
  const { quota, resource, more, used, limit } = shortage;
  return `the ResourceQuota ${quota}: it needs ${formatQuotaAmount(resource, more)} more of ${resource}, and ${used} of ${limit} is in use`;
}

export function formatQuotaAmount(resource: string, nanos: bigint): string {
  const unit = /(?:memory|storage)$/.test(resource) ? 'Gi' : '';
  const amount = Number(nanos) / Number(toNanos(`1${unit}`));
  return `${Number(amount.toFixed(3))}${unit}`;
}

/** The quota as it would be after these increases. */
export function assumeUsed(quota: ResourceQuota, increases: QuotaAmounts): ResourceQuota {
  const used = { ...quota.status?.used };
  for (const resource of Object.keys(quota.spec?.hard ?? {})) {
    const more = increases[resource];
    if (more === undefined) continue;
    const sum = toNanos(used[resource] ?? '0') + more;
    used[resource] = toExactQuantity(resource, sum > 0n ? sum : 0n);
  }
  return { ...quota, status: { ...quota.status, used } };
}

/** The quota with at most these amounts in use. */
export function limitUsed(quota: ResourceQuota, amounts: QuotaAmounts): ResourceQuota {
  const decreases = Object.entries(amounts)
    .map(
      ([resource, amount]) =>
        [resource, amount - toNanos(quota.status?.used?.[resource] ?? '0')] as const,
    )
    .filter(([, change]) => change < 0n);
  return assumeUsed(quota, Object.fromEntries(decreases));
}

/** With the largest usual unit that needs no rounding. */
function toExactQuantity(resource: string, nanos: bigint): string {
  const units = /(?:memory|storage)$/.test(resource) ? ['Gi', 'Mi', ''] : ['', 'm'];
  const unit = units.find((each) => nanos % toNanos(`1${each}`) === 0n) ?? 'n';
  return `${nanos / toNanos(`1${unit}`)}${unit}`;
}

function toNanos(quantity: string): bigint {
  return parseQuantityNanos(quantity) ?? 0n;
}

/** `exceeded`: the quota has no room. `failed`: the object lacks a request or limit that it requires. */
export type QuotaProblem = 'exceeded' | 'failed';

/**
 * Kubernetes has no `reason` for a rejection by a ResourceQuota. Only its message shows one.
 *
 * @param message as Kubernetes has written it. Null if it isn't about a quota.
 */
export function parseQuotaProblem(message: string): QuotaProblem | null {
  if (message.includes('exceeded quota')) return 'exceeded';
  return message.includes('failed quota') ? 'failed' : null;
}
