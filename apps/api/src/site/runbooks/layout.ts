/** The HTML layout of each page. It loads no scripts, fonts or images. */
import { createHash } from 'node:crypto';
import { guidePaths } from '@windlass/base';
import { indexUrl } from './urls.ts';

const style = `
:root { color-scheme: light dark; --text: #1a1a1a; --page: #fff; --code: #f2f3f5; --line: #d5d8dc; --link: #0b57d0; }
@media (prefers-color-scheme: dark) {
  :root { --text: #dcdfe3; --page: #141618; --code: #24272b; --line: #3b4046; --link: #8ab4f8; }
}
body { max-width: 52rem; margin: 0 auto; padding: 16px 16px 48px; color: var(--text); background: var(--page);
  font: 16px/1.5 system-ui, sans-serif; overflow-wrap: break-word; }
h1 { font-size: 24px; line-height: 1.25; }
h2 { font-size: 20px; margin-top: 32px; }
a { color: var(--link); }
ol, ul { padding-left: 24px; }
li { margin: 8px 0; }
code { font: 0.875em ui-monospace, monospace; padding: 1px 4px; background: var(--code); }
pre { padding: 12px; overflow-x: auto; background: var(--code); }
pre code { padding: 0; }
blockquote { margin: 16px 0; padding: 1px 16px; border-left: 4px solid #d29922; background: var(--code); }
table { display: block; overflow-x: auto; border-collapse: collapse; }
th, td { padding: 8px 16px 8px 0; text-align: left; vertical-align: top; border-bottom: 1px solid var(--line); }
/* On a phone, the cells of a row are below each other. */
@media (max-width: 600px) {
  thead, tbody, tr, th, td { display: block; }
  tr { padding: 8px 0; border-bottom: 1px solid var(--line); }
  th, td { padding: 2px 0; border: 0; }
  th { display: inline; }
  th + th::before { content: "/ "; }
  td + td { padding-left: 16px; }
}
`;

const styleHash = createHash('sha256').update(style).digest('base64');

export const contentSecurityPolicy = `default-src 'none'; style-src 'sha256-${styleHash}'; frame-ancestors 'none'`;

const navigation = [
  '<a href="/console/">Windlass console</a>',
  `<a href="${guidePaths.fromCompose}">Guide</a>`,
  `<a href="${guidePaths.fileFormat}">File format</a>`,
  `<a href="${indexUrl}">Runbooks</a>`,
].join(' · ');

/** Most readers come from an alert, and haven't seen the index. */
const variablesHint = ` · <a href="${indexUrl}#start-here">set <code>$api</code> and <code>$as</code></a>`;

/** Both arguments are HTML. */
export function renderLayout(title: string, body: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · Windlass</title>
<style>${style}</style>
</head>
<body>
<nav>${navigation}${body.includes('$api') ? variablesHint : ''}</nav>
<main>
${body}</main>
</body>
</html>
`;
}
