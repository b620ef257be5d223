/**
 * The fields of Gateway API v1 that Windlass uses. client-node has no models for them.
 * Source: https://gateway-api.sigs.k8s.io/reference/spec/
 */
import type { KubeObject } from './objects.ts';

export const gatewayGroup = 'gateway.networking.k8s.io';

export type GatewayCondition = {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly observedGeneration?: number;
};

/** By default, a Gateway in the route's namespace. `port` and `sectionName` select its listeners. */
export type ParentReference = {
  readonly group?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
  readonly port?: number;
  readonly sectionName?: string;
};

export type HttpRouteRule = {
  readonly matches?: readonly { readonly path?: { type?: string; value?: string } }[];
  readonly backendRefs?: readonly {
    readonly group?: string;
    readonly kind?: string;
    readonly name: string;
    readonly port?: number | undefined;
    readonly weight?: number;
  }[];
};

export type HttpRoute = KubeObject & {
  readonly spec?: {
    readonly parentRefs?: readonly ParentReference[] | undefined;
    readonly hostnames?: readonly string[];
    readonly rules?: readonly HttpRouteRule[];
  };
  readonly status?: {
    readonly parents?: readonly {
      readonly parentRef: ParentReference;
      readonly conditions?: readonly GatewayCondition[];
    }[];
  };
};

export type Listener = {
  readonly name: string;
  readonly port: number;
  readonly protocol: string;
  /** Unset: all hosts. */
  readonly hostname?: string;
  readonly allowedRoutes?: { readonly namespaces?: { readonly from?: string } };
};

export type Gateway = KubeObject & {
  readonly spec?: { readonly listeners?: readonly Listener[] };
  readonly status?: {
    readonly addresses?: readonly { readonly type?: string; readonly value: string }[];
    readonly conditions?: readonly GatewayCondition[];
    readonly listeners?: readonly {
      readonly name: string;
      readonly conditions?: readonly GatewayCondition[];
    }[];
  };
};

export type GatewayName = { readonly namespace: string; readonly name: string };

/** Null if the parent is of another kind, such as a ListenerSet or a mesh's Service. */
export function toGatewayName(parent: ParentReference, route: KubeObject): GatewayName | null {
  const { group = gatewayGroup, kind = 'Gateway', name } = parent;
  if (group !== gatewayGroup || kind !== 'Gateway') return null;
  return { namespace: parent.namespace ?? route.metadata.namespace ?? '', name };
}

/** Unlike in a certificate, `*` stands for one or more parts of a name. */
export function coversHost({ hostname }: Listener, host: string): boolean {
  if (hostname === undefined || hostname === host) return true;
  return hostname.startsWith('*.') && host.endsWith(hostname.slice(1));
}

/** Leaves out the conditions that a controller has written for an earlier spec of the object. */
export function listCurrentConditions(
  { metadata: { generation = 0 } }: KubeObject,
  conditions: readonly GatewayCondition[] = [],
): GatewayCondition[] {
  return conditions.filter(
    ({ observedGeneration = generation }) => observedGeneration >= generation,
  );
}
