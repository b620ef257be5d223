/** The hosts and paths that the Ingress serves, or else the HTTPRoute. */
import { compareText } from '@windlass/base';
import { toIngressShape } from '../../spec/http-route.ts';
import { listAddresses } from '../../spec/index.ts';
import type { Version } from './version.ts';

export type Route = {
  readonly host: string;
  /** The host and the path, without a final slash: `example.com` or `example.com/shop`. */
  readonly address: string;
  /** Where the spec sets it. Null if somebody else has added it. */
  readonly field: string | null;
};

export function listRoutes({ spec, ingress, httpRoute }: Version): Route[] {
  const published = ingress ?? (httpRoute && toIngressShape(httpRoute));
  const fields = new Map(
    listAddresses(spec.ingress).map(({ address, field }) => [withoutFinalSlash(address), field]),
  );
  const routes: Route[] = [];
  for (const { host = '', http } of published?.spec?.rules ?? []) {
    for (const { path = '/' } of http?.paths ?? []) {
      const address = withoutFinalSlash(`${host}${path}`);
      routes.push({ host, address, field: fields.get(address) ?? null });
    }
  }
  return routes.toSorted((left, right) => compareText(left.address, right.address));
}

export function withoutFinalSlash(address: string): string {
  return address.replace(/\/+$/, '');
}
