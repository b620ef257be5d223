/** Builds the console into `dist`, which apps/api/src/site/console/route.ts serves. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { defineConfig, type Plugin } from 'vite';

/** Compresses at build time, so the API doesn't have to. Browsers need HTTPS for Brotli. */
const precompress: Plugin = {
  name: 'precompress',
  writeBundle({ dir = 'dist' }, bundle) {
    for (const name of Object.keys(bundle).filter((each) => /\.(?:js|css)$/.test(each))) {
      const file = join(dir, name);
      const bytes = readFileSync(file);
      writeFileSync(`${file}.br`, brotliCompressSync(bytes));
      writeFileSync(`${file}.gz`, gzipSync(bytes, { level: 9 }));
    }
  },
};

/** For `npx vite`: the API of `make run`. */
const api = { target: 'http://127.0.0.1:8000' };

export default defineConfig({
  base: '/console/',
  // For a proxy with a path prefix. The API does the same for index.html, which has many addresses.
  experimental: { renderBuiltUrl: (_file, { hostType }) => ({ relative: hostType !== 'html' }) },
  plugins: [precompress],
  build: {
    // The content security policy allows no fonts in data: URLs.
    assetsInlineLimit: 0,
    // A test checks the compressed size instead.
    chunkSizeWarningLimit: 1_000,
    reportCompressedSize: false,
    rolldownOptions: {
      // Hundreds of Mantine's files begin with "use client", which only matters to servers.
      checks: { moduleLevelDirective: false },
      // Otherwise the first page is 30 small files, which compress worse than one.
      output: { codeSplitting: { groups: [{ name: 'first-page', tags: ['$initial'] }] } },
    },
    // For THIRD-PARTY.txt in the bundles of the API.
    license: { fileName: 'licenses.json' },
  },
  server: { proxy: { '/api': api, '/runbooks': api, '/console/settings.json': api } },
});
