/**
 * `npm run bundle` of an app: bundles the app in this folder, and starts the bundle once as a test.
 * The Dockerfile sets WINDLASS_VERSION and WINDLASS_COMMIT, which the app then reports.
 */
import { statSync } from 'node:fs';
import { bundleApp } from './bundle-app.ts';
import { smokeTestBundle } from './smoke-test.ts';

const folder = process.cwd();
const { WINDLASS_VERSION: version, WINDLASS_COMMIT: commit = 'unknown' } = process.env;
const bundled = await bundleApp(folder, version ? { version, commit } : undefined);
const outcome = bundled.ok ? smokeTestBundle(folder) : bundled;
if (outcome.ok) {
  console.log(`dist/main.js: ${Math.round(statSync('dist/main.js').size / 1024)} KiB`);
} else {
  console.error(outcome.error);
  process.exitCode = 1;
}
