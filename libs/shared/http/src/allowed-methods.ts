/** Finds the methods that a path supports, for 405, `Allow` and OPTIONS. */
import type { FastifyInstance } from 'fastify';

type PathMethods = { readonly path: RegExp; readonly methods: Set<string> };

/**
 * Records the routes when they are registered.
 *
 * @returns a function that returns the methods of a path (without its query), sorted; empty if the
 *   path is unknown
 */
export function trackRoutes(server: FastifyInstance): (path: string) => readonly string[] {
  const known = new Map<string, PathMethods>();
  server.addHook('onRoute', ({ url, method }) => {
    const entry = known.get(url) ?? { path: toPathPattern(url), methods: new Set() };
    for (const each of Array.isArray(method) ? method : [method]) entry.methods.add(each);
    known.set(url, entry);
  });
  return (path) => {
    const methods = new Set<string>();
    for (const entry of known.values()) {
      if (entry.path.test(path)) for (const method of entry.methods) methods.add(method);
    }
    if (methods.size > 0) methods.add('OPTIONS');
    return [...methods].toSorted();
  };
}

/** Converts `/a/:id/*` into a regular expression. A parameter is one segment, a star the rest. */
function toPathPattern(url: string): RegExp {
  const pattern = url
    .split('/')
    .map((segment) =>
      segment.replaceAll(/::|:\w+(?:\([^)]*\))?\??|\*|[.+?^${}()|[\]\\]/g, (token) => {
        if (token === '::') return ':';
        if (token.startsWith(':')) return '[^/]+';
        return token === '*' ? '.*' : `\\${token}`;
      }),
    )
    .join('/');
  return new RegExp(`^${pattern}$`);
}
