/** The settings of VitePress. The navigation is that of docs/README.md. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const toIndex = (path) => path.replace(/README\.md/, 'index.md');

const [, ...sections] = readFileSync('pages/docs/README.md', 'utf8').split(/^## /m);
const sidebar = sections.map((section) => ({
  text: section.split('\n')[0],
  collapsed: true,
  items: [...section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)].map(([, text, path]) => ({
    text,
    link: toIndex(join('/docs', path)),
  })),
}));

/** The site has no source files, so links to them become plain text. */
function rewriteLinks({ tokens, env }) {
  const inline = tokens.flatMap(({ children }) => children ?? []);
  for (const [index, token] of inline.entries()) {
    const href = token.type === 'link_open' ? token.attrGet('href') : '#';
    if (/^(?:#|[a-z]+:)/.test(href)) continue;
    const page = href.includes('.md') ? href : join(href, 'README.md');
    token.attrSet('href', toIndex(page));
    if (existsSync(join(dirname(env.path), page.split('#')[0]))) continue;
    const end = inline.slice(index).find(({ type }) => type === 'link_close');
    for (const each of [token, end]) each.type = 'text';
  }
}

export default {
  title: 'Windlass',
  description: 'A control plane for Kubernetes',
  rewrites: toIndex,
  ignoreDeadLinks: 'localhostLinks',
  head: [['script', { src: '/mermaid.tiny.js' }]],
  vite: { build: { chunkSizeWarningLimit: 2_000 } },
  // Wide tables need the space of the outline.
  transformPageData: ({ relativePath, frontmatter }) => {
    frontmatter.aside = !/settings|values|errors|benchmarks/.test(relativePath);
  },
  markdown: {
    attrs: { disable: true },
    // As on GitHub, so that links to sections work in both places.
    anchor: {
      slugify: (title) =>
        title
          .toLowerCase()
          .replaceAll(/[^\w -]/g, '')
          .replaceAll(' ', '-'),
    },
    config: (markdown) => markdown.core.ruler.push('links', rewriteLinks),
  },
  themeConfig: {
    nav: [
      { text: 'Documentation', link: '/docs/' },
      { text: 'Runbooks', link: '/docs/runbooks/' },
    ],
    sidebar,
    search: { provider: 'local' },
  },
};
