/** Separate from the root's projects, so that `vitest run <path>` never touches a cluster. */

export default {
  test: {
    include: ['src/*.cluster.test.ts'],
    setupFiles: ['src/each-suite.test-support.ts'],
    // Starts local servers, only for the suites that need them.
    globalSetup: ['../../libs/shared/testkit/src/vitest-setup.ts'],
    reporters: ['verbose'],
    // The suites install the same releases.
    fileParallelism: false,
    maxConcurrency: 20,
    testTimeout: 600_000,
    hookTimeout: 900_000,
    teardownTimeout: 60_000,
  },
};
