/**
 * GET /console/…: the files of apps/console. They need no user and no other server, so the page
 * also loads during an outage.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance } from 'fastify';
import { toRelativeUrl, withRelativeUrls } from '../../common/http/relative-url.ts';
import type { Access } from '../../tenancy/authentication/authenticate.ts';
import type { ConsoleOptions } from './settings.ts';

/** A bundle has a copy: see tools/check/src/bundle/api-assets.ts. */
const bundledDir = join(import.meta.dirname, 'console');
const builtDir = existsSync(bundledDir)
  ? bundledDir
  : join(import.meta.dirname, '../../../../console/dist');

const notBuilt = `The console isn't built yet. Run this command, and reload the page:

  npm run build --workspace @windlass/console
`;

/**
 * A truncated link can end in an incomplete percent-encoding, which the router would reject with a
 * JSON error. With this rewrite, the console loads and shows "Page not found".
 */
export function rewriteConsoleUrl(url: string): string {
  return /^\/console\/(?!assets\/)[^?]*%/.test(url) ? '/console/' : url;
}

export async function serveConsole(
  server: FastifyInstance,
  options: ConsoleOptions,
  access: Pick<Access, 'describeLogin'>,
  root = builtDir,
): Promise<void> {
  const hidden = { schema: { hide: true } } as const;
  await server.register(async (files) => {
    await files.register(fastifyStatic, {
      root,
      serve: false,
      preCompressed: true,
      suppressWarning: true,
    });
    files.addHook('onRequest', (request, reply, done) => {
      const { provider } = access.describeLogin(request);
      reply.header('content-security-policy', buildContentSecurityPolicy(provider?.issuer));
      done();
    });
    files.get('/console', hidden, (request, reply) =>
      reply.redirect(toRelativeUrl(request, '/console/')),
    );
    files.get('/console/settings.json', hidden, (request, reply) => {
      const signIn = access.describeLogin(request);
      return reply.header('cache-control', 'no-store').send({ signIn, ...options });
    });
    // Asset names contain a content hash.
    files.get<{ Params: { '*': string } }>('/console/assets/*', hidden, (request, reply) => {
      const name = request.params['*'];
      if (!/^[\w-][\w.-]*$/.test(name)) return reply.callNotFound();
      return reply
        .header('vary', 'accept-encoding')
        .sendFile(`assets/${name}`, { maxAge: '1y', immutable: true });
    });
    // The console routes the rest of the path in the browser.
    files.get('/console/*', hidden, async (request, reply) => {
      reply.header('cache-control', 'no-cache');
      if (!existsSync(join(root, 'index.html'))) {
        return reply.code(503).type('text/plain; charset=utf-8').send(notBuilt);
      }
      const page = await readFile(join(root, 'index.html'), 'utf8');
      return reply.type('text/html; charset=utf-8').send(withRelativeUrls(request, page));
    });
  });
}

/** Mantine writes its theme into a style element. Scripts only come from this server's files. */
function buildContentSecurityPolicy(issuer: string | undefined): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self' 'unsafe-inline'",
    "font-src 'self'",
    "img-src 'self' data:",
    `connect-src 'self'${issuer === undefined ? '' : ` ${new URL(issuer).origin}`}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
}
