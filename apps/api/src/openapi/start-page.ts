/** GET /: redirects browsers to Swagger UI, and lists the main addresses for curl. */
import type { FastifyInstance } from 'fastify';

export function serveStartPage(server: FastifyInstance): void {
  server.get('/', { schema: { hide: true } }, (request, reply) => {
    const base = `${request.protocol}://${request.host}`;
    return reply
      .code(302)
      .header('location', '/swagger/index.html')
      .type('text/plain; charset=utf-8')
      .send(`Windlass API

Documentation:     ${base}/swagger/index.html
OpenAPI document:  ${base}/openapi.json
Runbooks:          ${base}/runbooks/
Health:            ${base}/api/v1/ping
`);
  });
}
