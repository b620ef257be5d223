/** Whether the deployment keeps its addresses, and may have its new ones. */
import { formatNames } from '@windlass/base';
import { describeHostRejection } from '../../policy/hosts.ts';
import type { Comparison, Finding } from '../comparison.ts';
import type { Rejection } from '../types.ts';
import type { Route } from '../usage/routes.ts';

/**
 * The API has checked the spec, but the team may have lost a host since then. A deployment only
 * keeps such a host for as long as its Ingress serves it.
 */
export function rejectForbiddenHosts(comparison: Comparison): Rejection[] {
  const { before, after, namespace, allowedHosts } = comparison;
  if (allowedHosts === undefined) return [];
  const team = { isOpen: true, hosts: allowedHosts };
  return after.routes.flatMap(({ host, address, field }) => {
    const isKept = before.routes.some((route) => route.address === address);
    if (isKept || field === null) return [];
    const message = describeHostRejection(host, { namespace, team });
    return message === null ? [] : { code: 'policy-violation', field, message };
  });
}

/** If all hosts are replaced, the spec may be that of another application with the same name. */
export function findDroppedRoutes({ before, after, isRollback }: Comparison): Finding[] {
  // `findUndoneEdits` reports the routes that others have added.
  const own = before.routes.filter(({ field }) => field !== null);
  const dropped = own.filter((route) => !isServed(route, after.routes));
  if (dropped.length === 0) return [];

  const loss = `After this change, the deployment no longer serves ${formatRoutes(dropped)}.`;
  const oldHosts = new Set(before.routes.map(({ host }) => host));
  const keepsHost = after.routes.some(({ host }) => oldHosts.has(host));
  const replacesAllHosts = after.routes.length > 0 && !keepsHost;
  const subject = { code: 'routes-dropped', field: 'ingress' } as const;
  if (!replacesAllHosts) return [{ ...subject, message: loss }];

  const message = `${loss} It serves ${formatRoutes(after.routes)} instead.`;
  return [{ ...subject, message, risk: isRollback ? undefined : 'host-swap' }];
}

/** A route also serves all paths below its own. */
function isServed({ address }: Route, routes: readonly Route[]): boolean {
  return routes.some((route) => `${address}/`.startsWith(`${route.address}/`));
}

function formatRoutes(routes: readonly Route[]): string {
  return formatNames(routes.map(({ address }) => address));
}
