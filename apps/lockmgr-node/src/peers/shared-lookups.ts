/**
 * Bounds the queue of DNS lookups to one for each name.
 *
 * A connection that isn't ready in time is replaced, and the new one looks its name up again. But
 * Node runs only two lookups at a time, and can't cancel any. With a slow name server, the queue
 * would keep growing, every result would arrive too late, and no node could reconnect.
 */
import dns, { type LookupAddress } from 'node:dns';

type Lookup = (host: string, options: { readonly all: true }) => Promise<LookupAddress[]>;

/** Callers get the result of the lookup that is in progress for their name. Nothing is cached. */
export function shareLookups(lookup: Lookup): Lookup {
  const inProgress = new Map<string, Promise<LookupAddress[]>>();
  return (host, options) =>
    inProgress.getOrInsertComputed(host, () =>
      lookup(host, options).finally(() => inProgress.delete(host)),
    );
}

/**
 * Replaces Node's function, because grpc-js has no `lookup` option, and each of its channels looks
 * up names on its own. Its alternative resolver ignores /etc/hosts and search domains. grpc-js is
 * the only user of the function in this process. lookups.slow.test.ts fails without this.
 */
export function installSharedLookups(): void {
  Object.assign(dns.promises, { lookup: shareLookups(dns.promises.lookup) });
}
