/**
 * A proxy can serve the API below a path, such as /windlass/, which the API never sees. So all links
 * and redirects are relative to the request.
 */
import type { FastifyRequest } from 'fastify';

type Request = Pick<FastifyRequest, 'originalUrl'>;

/** For the request `/a/b/c` and the path `/d`, this is `../../d`. */
export function toRelativeUrl({ originalUrl }: Request, path: string): string {
  const [requested = ''] = originalUrl.split('?');
  const depth = Math.max(0, requested.split('/').length - 2);
  return `${'../'.repeat(depth) || './'}${path.slice(1)}`;
}

/** Does the same for the links of one of our own pages. */
export function withRelativeUrls(request: Request, html: string): string {
  const root = toRelativeUrl(request, '/');
  return html.replaceAll(/ (href|src)="\//g, ` $1="${root}`);
}
