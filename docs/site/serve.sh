#!/bin/sh
# `make docs-site`: builds a site from a copy of the Markdown files, and serves it on loopback.
# This folder is no workspace, so `make run` doesn't install its packages.
set -eu
cd "$(dirname "$0")/../.."
own=$PWD/docs/site
site=$PWD/dist/docs-site
rm -rf "$site/pages"
mkdir -p "$site/pages/.vitepress/theme" "$site/pages/public"
find ./*.md apps deploy docs examples libs proto tools \
  \( -name node_modules -o -name dist -o -name fixtures -o -name '.?*' \) -prune -o \
  \( -name '*.md' -o -path 'docs/images/*' \) -print | tar -cf - -T - | tar -xf - -C "$site/pages"

cd "$site"
if ! cmp -s "$own/package-lock.json" installed.json; then
  cp "$own/package.json" "$own/package-lock.json" .
  npm ci --prefix . --ignore-scripts --no-audit --no-fund
  cp package-lock.json installed.json
fi
cp "$own/config.mjs" pages/.vitepress
cp "$own/theme.mjs" pages/.vitepress/theme/index.mjs
cp node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js pages/public
node_modules/.bin/vitepress build pages --outDir html
# VitePress's own server would listen on all addresses.
exec node_modules/.bin/vite preview --outDir html --host 127.0.0.1 --port "${DOCS_PORT:-4173}"
