import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { citedPaths, guidePaths } from '@windlass/base';
import fastify from 'fastify';
import { afterAll, expect, it } from 'vitest';
import { renderPage } from './render.ts';
import { serveRunbooks } from './route.ts';

const server = fastify();
serveRunbooks(server);
afterAll(() => server.close());

const runbooks = readdirSync(join(import.meta.dirname, '../../../../../docs/runbooks'))
  .filter((file) => file !== 'README.md')
  .map((file) => `/runbooks/${file.replace(/\.md$/, '')}`);

async function linksIn(url: string): Promise<readonly string[]> {
  const { body } = await server.inject(url);
  const links = [...body.matchAll(/<a href="([./#][^"]*)"/g)].map(([, link = '']) => link);
  const proxy = 'https://example.com/prefix';
  return links.map((link) => new URL(link, `${proxy}${url}`).href.replace(proxy, ''));
}

it('lists every runbook in the index', async () => {
  expect((await server.inject('/runbooks')).headers.location).toBe('./runbooks/');
  expect(await linksIn('/runbooks/')).toEqual(expect.arrayContaining(runbooks));
});

it('serves every page and section that can be reached from a runbook or a guide', async () => {
  // The loop also visits the links that it adds.
  const links = new Set(['/runbooks/', ...Object.values(guidePaths), ...Object.values(citedPaths)]);
  const broken: string[] = [];
  for (const link of links) {
    if (link === '/console/') continue;
    const [url = '', anchor] = link.split('#');
    expect(url).toMatch(/^\//);
    const { statusCode, body } = await server.inject(url);
    const hasSection = anchor === undefined || body.includes(` id="${anchor}"`);
    if (statusCode !== 200 || !hasSection) broken.push(link);
    for (const next of await linksIn(url)) links.add(next);
  }
  expect(broken).toEqual([]);
}, 60_000);

it('shows a callout as a warning', () => {
  const page = renderPage('a.md', '> [!WARNING]\n> It is lost.');
  expect(page).toContain('<blockquote><p><strong>Warning:</strong>\nIt is lost.</p>');
});

it('omits images and diagrams', () => {
  expect(renderPage('a.md', '```mermaid\nflowchart LR\n```')).not.toContain('flowchart');
  expect(renderPage('console.md', '![x](images/a.png)')).not.toContain('<img');
});

it.each(['none', 'quota.md', '..%2f..%2fREADME', 'docs/..%2fREADME'])(
  'responds to /runbooks/%s with 404 and the index',
  async (name) => {
    expect((await server.inject(`/runbooks/${name}`)).statusCode).toBe(404);
    expect(await linksIn(`/runbooks/${name}`)).toEqual(expect.arrayContaining(runbooks));
  },
);

it.each([
  ['README.md', '<a href="/runbooks/">x</a>'],
  ['../streams/README.md#set-up', '<a href="/runbooks/docs/streams#set-up">x</a>'],
  ['../howto/', '<a href="/runbooks/docs/howto">x</a>'],
  ['https://example.com/a.md', '<a href="https://example.com/a.md">x</a>'],
  ['../../deploy/README.md#tests', 'x (<code>deploy/README.md</code> in the repository)'],
])('shows a link to %s as %s', (href, html) => {
  expect(renderPage('runbooks/quota.md', `[x](${href})`)).toContain(`<p>${html}</p>`);
});
