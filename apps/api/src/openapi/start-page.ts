/** GET /: redirects browsers to the console, and lists the main addresses for curl. */
import type { FastifyInstance } from 'fastify';

export function serveStartPage(server: FastifyInstance): void {
  server.get('/', { schema: { hide: true } }, (request, reply) => {
    const base = `${request.protocol}://${request.host}`;
    return reply
      .code(302)
      .header('location', '/console/')
      .type('text/plain; charset=utf-8')
      .send(`Windlass API

Console:           ${base}/console/
Documentation:     ${base}/swagger/index.html
OpenAPI document:  ${base}/openapi.json
Runbooks:          ${base}/runbooks/
Health:            ${base}/api/v1/ping
`);
  });
}
