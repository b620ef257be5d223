/** The HTTPRoute of a deployment, and the choice between it and an Ingress. See ADR 0115. */

import { assert } from '@windlass/base';
import type { HttpRoute, HttpRouteRule } from '@windlass/kube-model';
import {
  findOwnRule,
  gatewayAnnotation,
  listPaths,
  parseGateway,
  toHttpRoute,
} from '../spec/http-route.ts';
import type { ClusterState, DependentRow, DesiredChange } from './objects.ts';
import { canWriteDependent } from './ownership.ts';

export const routeRow: DependentRow<HttpRoute> = {
  kind: 'HTTPRoute',
  field: 'ingress',
  isOptionalKind: true,
  render: (spec, identity, _deployment, settings) =>
    [toHttpRoute(spec, identity, settings?.gateway)].filter((each) => each !== null),
  keep: withAdminFields,
};

type Owner = Pick<DesiredChange, 'identity' | 'uid' | 'spec' | 'settings'>;

/** What Windlass maintains for the field `ingress`. */
type Publication = {
  readonly unusedKind: 'Ingress' | 'HTTPRoute' | null;
  /** The parent of a new route. */
  readonly gateway: string | null;
};

/**
 * The setting GATEWAY only counts if neither object exists, because a route lacks the
 * authentication that an admin may have added to the Ingress.
 */
export function choosePublication(
  change: Owner,
  dependents: ClusterState['dependents'],
): Publication {
  const [ingress] = dependents.Ingress ?? [];
  const hasRoute = findOwnRoute(change, dependents) !== null;
  if (ingress === undefined) {
    const gateway = change.settings?.gateway ?? null;
    return { unusedKind: hasRoute || gateway !== null ? 'Ingress' : 'HTTPRoute', gateway };
  }
  const annotation = ingress.metadata.annotations?.[gatewayAnnotation] ?? '';
  const gateway = parseGateway(annotation) === null ? null : annotation;
  return { unusedKind: hasRoute || gateway !== null ? null : 'HTTPRoute', gateway };
}

/** A route that an admin has written by hand may have the deployment's name too. */
export function findOwnRoute(
  change: Owner,
  dependents: ClusterState['dependents'],
): HttpRoute | null {
  return dependents.HTTPRoute?.find((each) => canWriteDependent(routeRow, each, change)) ?? null;
}

/** Keeps the parents and the other rules. An earlier attempt may have written our new path. */
function withAdminFields(
  manifest: HttpRoute,
  route: HttpRoute,
  _isPaused: boolean,
  old: HttpRoute | null,
): HttpRoute {
  const { parentRefs, rules: live = [] } = route.spec ?? {};
  const [ours = {}] = manifest.spec?.rules ?? [];
  const paths = [...(old?.spec?.rules ?? []), ours].flatMap(listPaths);
  const index = findOwnRule(route, paths);
  const found = live[index];
  const rules = found ? live.with(index, mergeRule(found, ours, paths)) : [...live, ours];
  return { ...manifest, spec: { ...manifest.spec, parentRefs, rules } };
}

/**
 * Only sets the path and the Service's port. All else may protect the site, such as a filter for
 * authentication, or a header that requests must have.
 *
 * @param paths our old and our new one
 */
function mergeRule(live: HttpRouteRule, ours: HttpRouteRule, paths: readonly string[]) {
  const { matches = [], backendRefs = [] } = live;
  const [ownMatch] = ours.matches ?? [];
  const [ownBackend] = ours.backendRefs ?? [];
  assert(ownMatch !== undefined && ownBackend !== undefined, 'our rule is complete');

  // If an admin has changed the path, all matches move back to ours, with their conditions.
  const withOwnPath = matches.filter(({ path }) => paths.includes(path?.value ?? '/'));
  const moved = withOwnPath.length > 0 ? withOwnPath : matches;
  const { name, port } = ownBackend;
  const hasOwnBackend = backendRefs.some((each) => each.name === name);
  return {
    ...live,
    matches: matches.map((each) => (moved.includes(each) ? { ...each, ...ownMatch } : each)),
    backendRefs: hasOwnBackend
      ? backendRefs.map((each) => (each.name === name ? { ...each, port } : each))
      : [ownBackend],
  };
}
