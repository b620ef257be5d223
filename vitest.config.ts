/**
 * The name of a file decides its project. `make test` runs `unit` (no servers) and `integration`
 * (real servers through @windlass/testkit), `make test-slow` and `make test-nightly` the rest.
 * `vitest run <path>` runs the tests under a path, of any project.
 */
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { isMissing } from './libs/shared/testkit/src/installed-programs.ts';
import {
  fewerCollectionsEnv,
  fewerCollectionsFlag,
} from './libs/shared/testkit/src/servers/cpu-savings.ts';
import { listFilesOfOtherSuites } from './tools/check/src/slow-suites.ts';

// Tests use their own servers, whatever the shell or make's command line names.
const userSettings =
  /^(?:(?:AWS|DATABASE|HELM|KUBE|KUBERNETES|NATS|OTEL)_.*|PG[A-Z]+|KUBECONFIG|LOCKMGR_ADDRESS|STACK|CLUSTER|NAMESPACE|MAKE(?:FLAGS|LEVEL)|WINDLASS_(?:URL|USER|TOKEN|NAMESPACE))$/;
for (const name of Object.keys(process.env)) if (userSettings.test(name)) delete process.env[name];
process.env['NODE_ENV'] = 'test';

const excluded = [
  '**/node_modules/**',
  '**/dist/**',
  '**/.windlass/**',
  '**/.nx/**',
  'tools/check/fixtures/**',
  // They need a real cluster: see tools/cluster-test.
  '**/*.cluster.test.ts',
];

const integrationTests = '**/*.integration.test.{ts,tsx}';
const slowTests = '**/*.slow.test.{ts,tsx}';
/** They start whole stacks, or keep nine lock nodes busy, so each gets the machine for itself. */
const stackTests = '**/{readme,region-faults}.slow.test.ts';

/** With `--inspect-brk`, files take turns at the debugger's port, and may pause for any time. */
const debugging = process.argv.some((each) => each.startsWith('--inspect')) && {
  maxWorkers: 1,
  testTimeout: 0,
  hookTimeout: 0,
};

const common = {
  // In a project's folder, with `--root`, only that project's tests.
  dir: process.cwd(),
  // Nx sets FORCE_COLOR to `true`: programs that a test starts would colour what the test reads.
  env: { FORCE_COLOR: '0', ...fewerCollectionsEnv },
  execArgv: [fewerCollectionsFlag],
  // Node.js loads the tests itself, as it loads the apps. Vite would transform each module in every
  // run, and Node.js couldn't cache the compiled code. In return, `vi.mock` doesn't work.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  expect: { poll: { timeout: 20_000 } },
  // The summary of `make test` has a failure's message without its diff. By default, that message
  // shortens a value of more than 40 characters to something like `[ Array(1) ]`.
  chaiConfig: { truncateThreshold: 1_000 },
  // Files share a process, and so the modules that are loaded already: that saves more than half of the
  // work. A test that changes something of the process puts it back.
  isolate: false,
  // Generous, for an overloaded machine. The first test with a control plane waits for its start.
  testTimeout: 120_000,
  hookTimeout: 180_000,
};

/** For a task of Nx, which keeps the report with the result; `make test` adds the reports up. */
const { NX_TASK_TARGET_PROJECT: nxProject, NX_TASK_TARGET_TARGET: nxTarget } = process.env;

/** Changes the server of `testPostgres`: see the README of testkit. Without it, no test is run. */
const isPooled = process.env['WINDLASS_TEST_POSTGRES'] === 'pgbouncer';
/** These set up their own servers, users or poolers, so they run only once. */
const ownPostgresTests =
  '**/{outages,connect,problems,session,follow-credentials,apps-role}.slow.*';
const lacksServer = isPooled && isMissing('postgresql-15', 'pgbouncer');

/** Limits the slow tests to one suite, such as `locks`. */
const suite = process.env['WINDLASS_TEST_SUITE'];
const otherSuites = suite === undefined ? [] : listFilesOfOtherSuites(suite, import.meta.dirname);

/** The longest files of each level. If one of them started late, the run would wait for it alone. */
const longestTests =
  /\/(?:console|keycloak|generated-clients|two-groups|region-changes|lost-volumes|fan-out-reader|outages|examples|rules|apps|deploy-command|databases|advice)\.slow|\/crash\.integration/;

const rank = ({ moduleId }: TestSpecification) => (longestTests.test(moduleId) ? 0 : 1);

/** Without times from an earlier run, Vitest only orders files by their size. */
class SlowTestsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((left, right) => rank(left) - rank(right));
  }
}

function withServers(name: string, groupOrder: number, files: string, ...except: string[]) {
  // On two cores, a fourth slow file starves the others, until their servers miss deadlines. The
  // files of the streams are the exception, because they mostly wait for Kinesis and for leases.
  const needsMuchCpu = files === slowTests && suite !== 'streams';
  const workers = availableParallelism() + (needsMuchCpu ? 1 : 2);
  const test = {
    ...common,
    name,
    include: [files],
    exclude: [...excluded, ...except, ...otherSuites, ...(isPooled ? [ownPostgresTests] : [])],
    // These tests also wait for timeouts and elections. More than this only slows each one down.
    maxWorkers: files === stackTests ? 1 : Math.min(workers, 4),
    // Beside the heaviest files, a test takes five times as long as alone. These limits only end a hang.
    ...(files !== integrationTests && { testTimeout: 600_000, hookTimeout: 600_000 }),
    sequence: { groupOrder },
    globalSetup: ['libs/shared/testkit/src/vitest-setup.ts'],
    ...debugging,
  };
  return { test };
}

export default defineConfig({
  test: {
    ...debugging,
    sequence: { sequencer: SlowTestsFirst },
    // Outside CI, Vitest would write a missing snapshot and pass. With this, only `-u` writes one.
    update: 'none',
    ...(lacksServer ? { testNamePattern: /(?!)/ } : {}),
    reporters:
      nxProject === undefined
        ? ['default']
        : ['default', ['json', { outputFile: `.nx/reports/${nxProject}.${nxTarget}.json` }]],
    // Not `autoAttachSubprocess`: it mixes up the offsets in files that a test and an app both load.
    coverage: {
      include: ['{apps,libs}/**/src/**/*.{ts,tsx}'],
      exclude: ['**/{gen,generated,testing,testkit}/**', '**/*.test-support.ts'],
      reporter: ['text-summary', 'html', 'json'],
      reportOnFailure: true,
    },
    // Servers stop within their deadlines; the run must not be cut off before.
    teardownTimeout: 60_000,
    projects: [
      {
        test: {
          ...common,
          name: 'unit',
          include: ['**/*.test.{ts,tsx}'],
          exclude: [...excluded, integrationTests, slowTests],
          // One more than the smallest machine has cores, because tests also wait.
          maxWorkers: 3,
          sequence: { groupOrder: 0 },
          ...debugging,
        },
      },
      withServers('integration', 1, integrationTests),
      withServers('slow', 2, slowTests, stackTests),
      withServers('stack', 3, stackTests),
    ],
  },
});
