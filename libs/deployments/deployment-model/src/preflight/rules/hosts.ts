/** Whether the deployment keeps its addresses and the port behind them, and may have its new ones. */
import { formatNames } from '@windlass/base';
import { describeHostRejection } from '../../policy/hosts.ts';
import type { Comparison, Finding } from '../comparison.ts';
import type { Rejection } from '../types.ts';
import type { Ports, Target } from '../usage/ports.ts';
import type { Route } from '../usage/routes.ts';

/**
 * The API has checked the spec, but the team may have lost a host since then. A deployment only
 * keeps such a host for as long as its Ingress or HTTPRoute serves it.
 */
export function rejectForbiddenHosts(comparison: Comparison): Rejection[] {
  const { before, after, namespace, allowedHosts, hostsOfOtherTeams = [] } = comparison;
  if (allowedHosts === undefined) return [];
  const team = { isOpen: true, hosts: allowedHosts };
  return after.routes.flatMap(({ host, address, field }) => {
    const isKept = before.routes.some((route) => route.address === address);
    if (isKept || field === null) return [];
    const isTaken = hostsOfOtherTeams.includes(host) && !allowedHosts.includes(host);
    const message = isTaken
      ? `must not be ${host}, which belongs to another namespace`
      : describeHostRejection(host, { namespace, team });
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

/** If the old port is still there, the site probably is too, and a private port becomes public. */
export function findMovedRoutes({ before, after, isRollback }: Comparison): Finding[] {
  const hosts = listOwnHosts(after.routes).filter((host) =>
    listOwnHosts(before.routes).includes(host),
  );
  const [old] = before.ports.targets;
  const [next] = after.ports.targets;
  if (hosts.length === 0 || old === undefined || next === undefined) return [];
  // No request has reached a port with an undefined name.
  if (old.isUndefinedName || old.port === next.port) return [];
  const remaining = findRemainingPort(old, after.ports);
  if (remaining === undefined || remaining === next.port) return [];

  const state = remaining === old.port ? 'still exists' : `has become port ${remaining}`;
  return [
    {
      code: 'routes-moved',
      field: 'service.ports[0]',
      parameters: { hosts, from: old.port, to: next.port },
      message: `After this change, requests for ${formatNames(hosts)} go to port ${next.port} of the pods, although port ${old.port} ${state}.`,
      risk: isRollback ? undefined : 'port-swap',
    },
  ];
}

function listOwnHosts(routes: readonly Route[]): string[] {
  return routes.filter(({ field }) => field !== null).map(({ host }) => host);
}

/** The port itself. If the application has left it: the new target of the same port of the Service. */
function findRemainingPort(old: Target, { known, targets }: Ports): string | undefined {
  const exists = known.includes(old.port) || targets.some(({ port }) => port === old.port);
  if (exists) return old.port;
  const byName = targets.find(({ source }) => source.name === old.source.name);
  const byNumber = targets.find(({ source }) => source.port === old.source.port);
  return (byName ?? byNumber)?.port;
}

/** A route also serves all paths below its own. */
function isServed({ address }: Route, routes: readonly Route[]): boolean {
  return routes.some((route) => `${address}/`.startsWith(`${route.address}/`));
}

function formatRoutes(routes: readonly Route[]): string {
  return formatNames([...new Set(routes.map(({ address }) => address))]);
}
