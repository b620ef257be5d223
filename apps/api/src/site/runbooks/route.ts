/**
 * GET /runbooks/…: the runbooks and guides as web pages, for links in alerts, responses and help.
 * They need no user and no other server, so they also work during an outage.
 */
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { toRelativeUrl, withRelativeUrls } from '../../common/http/relative-url.ts';
import { contentSecurityPolicy } from './layout.ts';
import { indexUrl, toRunbookUrl } from './urls.ts';

/** A bundle has a copy of the documents: see tools/check/src/bundle/api-assets.ts. */
const bundledDir = join(import.meta.dirname, 'docs');
const docsDir = existsSync(bundledDir)
  ? bundledDir
  : join(import.meta.dirname, '../../../../../docs');

export function serveRunbooks(server: FastifyInstance): void {
  /** Maps URLs to files. No other file can be requested. */
  let files: ReadonlyMap<string, string> | null = null;
  /** Rendered pages by file. Cached, because unauthenticated clients can request them. */
  const pages = new Map<string, string>();

  async function send(reply: FastifyReply, url: string): Promise<FastifyReply> {
    files ??= await findDocuments();
    // A link from a newer version may name a page that this one lacks. Its reader gets the index.
    const file = files.get(url) ?? 'runbooks/README.md';
    const page = pages.get(file) ?? (await readPage(file));
    pages.set(file, page);
    return reply
      .code(files.has(url) ? 200 : 404)
      .header('content-security-policy', contentSecurityPolicy)
      .type('text/html; charset=utf-8')
      .send(withRelativeUrls(reply.request, page));
  }

  const hidden = { schema: { hide: true } } as const;
  server.get('/runbooks', hidden, (request, reply) =>
    reply.redirect(toRelativeUrl(request, indexUrl)),
  );
  server.get<{ Params: { '*': string } }>(`${indexUrl}*`, hidden, (request, reply) =>
    send(reply, `${indexUrl}${request.params['*']}`),
  );
}

async function findDocuments(): Promise<ReadonlyMap<string, string>> {
  const files = await readdir(docsDir, { recursive: true });
  return new Map(
    files.filter((file) => file.endsWith('.md')).map((file) => [toRunbookUrl(file), file]),
  );
}

async function readPage(file: string): Promise<string> {
  // Loaded on demand, because most processes never show a page.
  const { renderPage } = await import('./render.ts');
  return renderPage(file, await readFile(join(docsDir, file), 'utf8'));
}
