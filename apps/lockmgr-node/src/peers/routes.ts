/**
 * Resolves a member's address from the log to a route. Within a region, the address is host:port.
 * In the global group, it is a name, which each node looks up in its settings
 * (regions/region-routes.ts).
 */
import type { Metadata } from '@grpc/grpc-js';

/** gRPC metadata that a node sends with a call. */
export type CallHeaders = Readonly<Record<string, string>>;

export type Route = {
  /** host:port to connect to. */
  readonly target: string;
  /** Headers that identify the caller and the target node. */
  readonly headers: CallHeaders;
};

export type FindRoute = (address: string) => Route;

export function createDirectRoutes(headers: CallHeaders): FindRoute {
  return (address) => ({ target: address, headers });
}

/** Metadata: the call is for the global group. */
export const groupKey = 'windlass-group';
export const regionsGroup = 'regions';

/** True for a call of a node or operator that is for the global group. */
export function isForRegions({ metadata }: { readonly metadata: Metadata }): boolean {
  return metadata.get(groupKey).includes(regionsGroup);
}
