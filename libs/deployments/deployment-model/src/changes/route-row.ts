/** The HTTPRoute of a deployment, and the choice between it and an Ingress. See ADR 0115. */

import type { HttpRoute } from '@windlass/kube-model';
import { findOwnRule, gatewayAnnotation, parseGateway, toHttpRoute } from '../spec/http-route.ts';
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

/**
 * Keeps the parents, the other rules, and what an admin has added to our rule, such as a filter for
 * authentication. Our rule already has the new path if an earlier attempt has written it.
 */
function withAdminFields(
  manifest: HttpRoute,
  route: HttpRoute,
  _isPaused: boolean,
  old: HttpRoute | null,
): HttpRoute {
  const { parentRefs, rules: live = [] } = route.spec ?? {};
  const [ours] = manifest.spec?.rules ?? [];
  const paths = [old?.spec?.rules?.[0], ours].map((rule) => rule?.matches?.[0]?.path?.value);
  const index = findOwnRule(route, paths);
  const filters = live[index]?.backendRefs?.[0]?.filters;
  const backendRefs = (ours?.backendRefs ?? []).map((each) => ({
    ...each,
    ...(filters && { filters }),
  }));
  const rules = live.toSpliced(index, 1, { ...live[index], ...ours, backendRefs });
  return { ...manifest, spec: { ...manifest.spec, parentRefs, rules } };
}
