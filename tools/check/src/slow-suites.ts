/**
 * Divides the slow tests into suites. Each suite is the Nx target `slow-NAME` in the root's
 * package.json. The target's inputs decide whether the suite runs, or its result comes from the cache.
 */
import { globSync } from 'node:fs';

/** By suite, how the paths of its files start. All other files belong to the control plane. */
const pathPrefixes = {
  locks: ['apps/lockmgr-node/', 'libs/locks/'],
  streams: ['apps/lease-consumer/', 'libs/streams/'],
  charts: ['deploy/'],
  tools: [
    'tools/',
    'libs/shared/testkit/',
    // These tests of the control plane also start a lease consumer. In the control plane's suite,
    // they would make each change of the streams repeat that whole suite.
    'apps/api/src/streams/',
    'apps/cli/src/advice.',
  ],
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
