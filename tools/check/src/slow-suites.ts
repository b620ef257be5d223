/**
 * Divides the slow tests into suites. Each suite is the Nx target `slow-NAME` in the root's
 * package.json. The target's inputs decide whether the suite runs, or its result comes from the cache.
 */
import { globSync } from 'node:fs';

/**
 * By suite, how the paths of its files start. The first match counts, and all other files belong to
 * the control plane.
 */
const pathPrefixes = {
  locks: ['apps/lockmgr-node/', 'libs/locks/'],
  streams: ['apps/lease-consumer/', 'libs/streams/'],
  // These need several systems. In the suite of one, each change of another would repeat that suite.
  platform: [
    'deploy/',
    'apps/api/src/streams/',
    'apps/cli/src/advice.',
    // Although they are in tools/, these guard the apps' bundles, locks and records.
    'tools/check/src/bundle/',
    'tools/sim/',
    'tools/streams/resharding.',
  ],
  tools: ['tools/', 'libs/shared/testkit/'],
};

const defaultSuite = 'control-plane';

export const slowSuites: readonly string[] = [...Object.keys(pathPrefixes), defaultSuite];

/** @param file relative to the root of the repository */
function getSlowSuite(file: string): string {
  for (const [suite, prefixes] of Object.entries(pathPrefixes)) {
    if (prefixes.some((prefix) => file.startsWith(prefix))) return suite;
  }
  return defaultSuite;
}

/**
 * The slow test files that a run of this suite skips, relative to the root.
 *
 * @throws Error if there is no such suite
 */
export function listFilesOfOtherSuites(suite: string, root: string): readonly string[] {
  if (!slowSuites.includes(suite)) {
    throw new Error(`WINDLASS_TEST_SUITE must be one of ${slowSuites.join(', ')}, not ${suite}.`);
  }
  const files = globSync('{apps,deploy,libs,proto,tools}/**/*.slow.test.{ts,tsx}', {
    cwd: root,
    exclude: ['**/node_modules'],
  });
  return files.filter((file) => getSlowSuite(file) !== suite);
}
