/** What the cluster says about whether a controller serves the Ingress or the HTTPRoute. */
import {
  coversHost,
  type Gateway,
  type GatewayCondition,
  type GatewayName,
  getChangedAtMs,
  type HttpRoute,
  type KubeObject,
  type Listener,
  listCurrentConditions,
  type ParentReference,
  toGatewayName,
} from '@windlass/kube-model';
import { gatewayAnnotation, listPaths } from '../../spec/http-route.ts';
import { memberPath } from '../../spec/index.ts';
import type { IngressClasses, Surroundings } from '../types.ts';
import { withoutFinalSlash } from './routes.ts';
import type { Version } from './version.ts';

export type Serving = {
  readonly ingress: IngressFacts | null;
  readonly route: RouteFacts | null;
  /** What the spec sets for an Ingress, although there is only a route. */
  readonly ignoredOptions: readonly IgnoredOption[];
};

type IgnoredOption = {
  readonly field: string;
  readonly annotation?: string;
  readonly value: string;
};

type IngressFacts = {
  readonly name: string;
  readonly lacksAddress: boolean;
  readonly ageMs: number;
  /** Why no IngressClass applies to it. Null if one does, or if that is unknown. */
  readonly classProblem: string | null;
  readonly requestedGateway: string | undefined;
};

export type RouteFacts = {
  readonly name: string;
  readonly hosts: readonly string[];
  /** That of the spec, without a final slash. */
  readonly path: string;
  /** Whether a rule of an admin has that path too. */
  readonly isPathShared: boolean;
  readonly parents: readonly Parent[];
  /** How long the controllers have had to report on it. */
  readonly waitedMs: number;
};

export type Parent = {
  readonly reference: ParentReference;
  /** Null if the parent is of another kind. */
  readonly gatewayName: GatewayName | null;
  /** Null: it doesn't exist. Undefined: unknown. */
  readonly gateway: Gateway | null | undefined;
  /** What its controller says about the route as it is now. */
  readonly conditions: readonly GatewayCondition[];
};

export const noServing: Serving = { ingress: null, route: null, ignoredOptions: [] };

export function toServing(version: Version, surroundings: Surroundings): Serving {
  const { spec, ingress, httpRoute } = version;
  if (spec.ingress === undefined) return noServing;
  return {
    ingress: toIngressFacts(version, surroundings),
    route: httpRoute && toRouteFacts(httpRoute, version, surroundings),
    ignoredOptions: ingress === null && httpRoute !== null ? listOptions(version) : [],
  };
}

function listOptions({ spec }: Version): IgnoredOption[] {
  const { tlsSecret, annotations = {} } = spec.ingress ?? {};
  const options = Object.entries(annotations).map(([annotation, value]) => ({
    field: memberPath('ingress.annotations', annotation),
    annotation,
    value,
  }));
  return tlsSecret ? [{ field: 'ingress.tlsSecret', value: tlsSecret }, ...options] : options;
}

function toIngressFacts(
  { ingress }: Version,
  { nowMs, ingressClasses }: Surroundings,
): IngressFacts | null {
  if (ingress === null) return null;
  const { name = '', annotations = {} } = ingress.metadata;
  // Controllers match the value of this older annotation without an IngressClass.
  const classes = 'kubernetes.io/ingress.class' in annotations ? undefined : ingressClasses;
  return {
    name,
    lacksAddress: (ingress.status?.loadBalancer?.ingress ?? []).length === 0,
    ageMs: getAgeMs(ingress, nowMs),
    classProblem: classes ? findClassProblem(ingress.spec?.ingressClassName, classes) : null,
    requestedGateway: annotations[gatewayAnnotation],
  };
}

function findClassProblem(
  className: string | undefined,
  { names, hasDefault }: IngressClasses,
): string | null {
  if (className === undefined) return hasDefault ? null : 'the cluster has no default IngressClass';
  return names.includes(className) ? null : `its IngressClass ${className} doesn't exist`;
}

function toRouteFacts(
  route: HttpRoute,
  { spec, calls }: Version,
  { gateways, nowMs }: Surroundings,
): RouteFacts {
  // The controller hasn't seen a new spec. Every revision also writes its number to the metadata.
  const call = calls.find(({ kind }) => kind === 'HTTPRoute');
  const isWritten = call?.verb === 'patch' && 'spec' in call.patch;
  const statuses = isWritten ? [] : (route.status?.parents ?? []);
  const parents = (route.spec?.parentRefs ?? []).map((reference) => {
    const gatewayName = toGatewayName(reference, route);
    const status = statuses.find(({ parentRef }) => isSameParent(parentRef, reference, route));
    return {
      reference,
      gatewayName,
      gateway: gatewayName ? gateways?.get(formatGateway(gatewayName)) : undefined,
      conditions: listCurrentConditions(route, status?.conditions),
    };
  });
  const path = withoutFinalSlash(spec.ingress?.path ?? '/');
  const withPath = (route.spec?.rules ?? []).filter((rule) =>
    listPaths(rule).map(withoutFinalSlash).includes(path),
  );
  return {
    name: route.metadata.name ?? '',
    hosts: route.spec?.hostnames ?? [],
    path,
    isPathShared: withPath.length > 1,
    parents,
    waitedMs: isWritten ? 0 : getWaitedMs(route, nowMs),
  };
}

/** If no controller has ever reported on the route, a change doesn't restart the time. */
function getWaitedMs(route: HttpRoute, nowMs: number): number {
  const hasStatus = (route.status?.parents ?? []).length > 0;
  return hasStatus ? nowMs - getChangedAtMs(route, nowMs) : getAgeMs(route, nowMs);
}

function getAgeMs({ metadata: { creationTimestamp } }: KubeObject, nowMs: number): number {
  return creationTimestamp === undefined ? 0 : nowMs - Date.parse(creationTimestamp);
}

/** Some controllers leave the port or the listener out of the status. */
function isSameParent(reported: ParentReference, own: ParentReference, { metadata }: HttpRoute) {
  return (
    reported.name === own.name &&
    (reported.namespace ?? metadata.namespace) === (own.namespace ?? metadata.namespace) &&
    (reported.port ?? own.port) === own.port &&
    (reported.sectionName ?? own.sectionName) === own.sectionName
  );
}

export function formatGateway({ namespace, name }: GatewayName): string {
  return `${namespace}/${name}`;
}

/** Those of the Gateway that the reference selects, and that can serve the host over HTTP(S). */
export function listListeners(gateway: Gateway, parent: ParentReference, host: string): Listener[] {
  return (gateway.spec?.listeners ?? []).filter(
    (listener) =>
      (parent.port ?? listener.port) === listener.port &&
      (parent.sectionName ?? listener.name) === listener.name &&
      ['HTTP', 'HTTPS'].includes(listener.protocol) &&
      coversHost(listener, host),
  );
}
