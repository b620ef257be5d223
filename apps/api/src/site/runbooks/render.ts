/** Turns a document of docs/ into a web page. The documents are ours, so their HTML is trusted. */
import { posix } from 'node:path';
import { Marked } from 'marked';
import { renderLayout } from './layout.ts';
import { toRunbookUrl } from './urls.ts';

/** @param file relative to docs/ */
export function renderPage(file: string, markdown: string): string {
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const html = this.parser.parseInline(tokens);
        return `<h${depth} id="${toAnchor(html)}">${html}</h${depth}>\n`;
      },
      // GitHub's syntax for a callout.
      blockquote({ tokens }) {
        const html = this.parser.parse(tokens).replace('[!WARNING]', '<strong>Warning:</strong>');
        return `<blockquote>${html}</blockquote>\n`;
      },
      // Drawing a diagram would need a script.
      code: ({ lang }) => (lang === 'mermaid' ? '' : false),
      // Images aren't served.
      image: () => '',
      link({ href, tokens }) {
        // Returning false selects the default renderer.
        if (/^(?:[a-z]+:|#)/.test(href)) return false;
        return renderLink(file, href, this.parser.parseInline(tokens));
      },
    },
  });
  const body = marked.parse(markdown, { async: false });
  const [, title = file] = /<h1[^>]*>(.*)<\/h1>/.exec(body) ?? [];
  return renderLayout(withoutTags(title), body);
}

/** Files outside of docs/ aren't served, so the reader gets their path instead of a link. */
function renderLink(file: string, href: string, html: string): string {
  const [path = '', anchor] = href.split('#');
  const target = posix.join('docs', posix.dirname(file), path);
  if (!target.startsWith('docs/')) return `${html} (<code>${target}</code> in the repository)`;
  const url = toRunbookUrl(posix.relative('docs', target));
  return `<a href="${anchor === undefined ? url : `${url}#${anchor}`}">${html}</a>`;
}

/** Matches GitHub's anchors, so that a link to a section works in both places. */
function toAnchor(heading: string): string {
  const text = withoutTags(heading).toLowerCase();
  return text.replaceAll(/&#?\w+;|[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-');
}

function withoutTags(html: string): string {
  return html.replaceAll(/<[^>]*>/g, '');
}
