/**
 * Three projects: `unit` (no server, milliseconds each), `long` (no server either, but random lives and long
 * histories that compute for seconds) and `integration` (real servers through @windlass/testkit).
 * `vitest run <path>` runs what lies under a path, of any.
 */
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { isMissing } from './libs/shared/testkit/src/installed-programs.ts';

const excluded = [
  '**/node_modules/**',
  '**/dist/**',
  '**/.windlass/**',
  '**/.nx/**',
  'tools/check/fixtures/**',
  // They need a real cluster: see tools/cluster-test.
  '**/*.cluster.test.ts',
];

const longTests = '**/*.long.test.ts';
const integrationTests = '**/*.integration.test.ts';

const common = {
  exclude: excluded,
  // In a project's folder, with `--root`, only that project's tests.
  dir: process.cwd(),
  // Nx sets it to `true`: programs that a test starts would colour what the test reads.
  env: { FORCE_COLOR: '0' },
  // One more than the smallest machine has cores, because tests also wait.
  maxWorkers: 3,
  expect: { poll: { timeout: 20_000 } },
};

/** Of tests that only compute. */
const computing = {
  ...common,
  sequence: { groupOrder: 0 },
  // Files share a process, and so the modules that are loaded already: that saves more than half of the
  // work. A test that changes something of the process puts it back.
  isolate: false,
  // On a quiet machine, no test takes longer than 5 s. On an overloaded one, some took 30 s.
  testTimeout: 120_000,
  hookTimeout: 30_000,
};

/** For a task of Nx, which keeps the report with the result; `make test` adds the reports up. */
const { NX_TASK_TARGET_PROJECT: nxProject, NX_TASK_TARGET_TARGET: nxTarget } = process.env;

/** The server of `testPostgres`: see the README of testkit. Without it, no test is run. */
const { WINDLASS_TEST_POSTGRES: postgres } = process.env;
/** These set up their own servers, users or poolers, so they run only once. */
const ownPostgresTests = '**/{outages,connect,problems,session,follow-credentials}.integration.*';
const lacksServer =
  (postgres === 'debian' && isMissing('postgresql-15')) ||
  (postgres === 'pgbouncer' && isMissing('postgresql-15', 'pgbouncer'));

/** These files take a minute or more. If one of them started late, the run would wait for it alone. */
const slowTests =
  /\/(?:console|two-groups|region-changes|region-faults|fan-out-reader|outages|examples|rules|apps)\.integration/;

const rank = ({ moduleId }: TestSpecification) => (slowTests.test(moduleId) ? 0 : 1);

/** Without times from an earlier run, Vitest only orders files by their size. */
class SlowTestsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((left, right) => rank(left) - rank(right));
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: SlowTestsFirst },
    ...(lacksServer ? { testNamePattern: /(?!)/ } : {}),
    reporters:
      nxProject === undefined
        ? ['default']
        : ['default', ['json', { outputFile: `.windlass/test/${nxProject}.${nxTarget}.json` }]],
    coverage: {
      include: ['{apps,libs}/**/src/**/*.ts'],
      exclude: ['**/{gen,generated,testing,testkit}/**', '**/*.test-support.ts'],
      reporter: ['text-summary', 'html'],
      reportOnFailure: true,
    },
    // Servers stop within their deadlines; the run must not be cut off before.
    teardownTimeout: 60_000,
    projects: [
      {
        test: {
          ...computing,
          name: 'unit',
          include: ['**/*.test.ts'],
          exclude: [...excluded, longTests, integrationTests],
        },
      },
      { test: { ...computing, name: 'long', include: [longTests] } },
      {
        test: {
          ...common,
          name: 'integration',
          include: [integrationTests],
          exclude: [...excluded, ...(postgres === undefined ? [] : [ownPostgresTests])],
          // As above: a file takes a second of computing less.
          isolate: false,
          // These tests also wait for timeouts and elections. More than this only slows each one down.
          maxWorkers: 4,
          sequence: { groupOrder: 1 },
          globalSetup: ['libs/shared/testkit/src/vitest-setup.ts'],
          // The first test that wants a control plane waits for its start.
          testTimeout: 120_000,
          hookTimeout: 180_000,
        },
      },
    ],
  },
});
