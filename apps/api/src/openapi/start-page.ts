/** GET /: redirects browsers to the console, and lists the main addresses for curl. */
import type { FastifyInstance } from 'fastify';
import { toRelativeUrl } from '../http/relative-url.ts';

const text = `Windlass API

Paths relative to this URL:
Console:           console/
Documentation:     swagger/index.html
OpenAPI document:  openapi.json
Runbooks:          runbooks/
Health:            api/v1/ping
`;

export function serveStartPage(server: FastifyInstance): void {
  server.get('/', { schema: { hide: true } }, (request, reply) =>
    reply
      .code(302)
      .header('location', toRelativeUrl(request, '/console/'))
      .type('text/plain; charset=utf-8')
      .send(text),
  );
}
