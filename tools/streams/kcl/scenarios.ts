/** Migrations from KCL to our workers and back, step by step. Each has its own stream and table. */
import type { KclVersion } from './processes.ts';
import type { TestRun } from './test-run.ts';

export type Scenario = {
  readonly about: string;
  readonly run: (testRun: TestRun) => Promise<void>;
};

/** How long a new worker may wait for its first lease from a leader that balances. */
const joinDeadlineMs = 150_000;

export const scenarios = {
  forward: {
    about: 'replace three KCL 3 workers with ours, one by one',
    run: (testRun) => forward(testRun, '3', 3),
  },
  back: {
    about: 'replace three of our workers with KCL 3, one by one',
    run: back,
  },
  kills: {
    about: 'run KCL 3 and our workers together; kill one of each, then the leader',
    run: kills,
  },
  compatible2x: {
    about: 'replace two KCL 3 workers in 2.x compatibility mode with ours',
    run: (testRun) => forward(testRun, '3-compatible-with-2', 2),
  },
  kcl2: {
    about: 'replace two KCL 2 workers with ours',
    run: (testRun) => forward(testRun, '2', 2),
  },
} satisfies Record<string, Scenario>;

export type ScenarioName = keyof typeof scenarios;

export function isScenarioName(name: string): name is ScenarioName {
  return Object.hasOwn(scenarios, name);
}

async function forward(testRun: TestRun, version: KclVersion, count: number): Promise<void> {
  const kcl = Array.from({ length: count }, (_, index) => `kcl-${index}`);
  await startKclFleet(testRun, kcl, version);
  await testRun.mark();
  await testRun.step('windlass-0 joins', () => testRun.startWindlass('windlass-0'));
  await untilItReads(testRun, 'windlass-0');
  for (const [index, name] of kcl.entries()) {
    await testRun.step(`SIGTERM ${name}`, () => testRun.end(name));
    const next = `windlass-${index + 1}`;
    if (index + 1 < count) {
      await testRun.step(`${next} joins`, () => testRun.startWindlass(next));
    }
  }
}

async function back(testRun: TestRun): Promise<void> {
  const ours = ['windlass-0', 'windlass-1', 'windlass-2'];
  await testRun.step('three Windlass workers start', async () => {
    for (const name of ours) await testRun.startWindlass(name);
  });
  await testRun.mark();
  for (const [index, name] of ours.entries()) {
    const next = `kcl-${index}`;
    await testRun.step(`${next} joins`, () => testRun.startKcl(next));
    await untilItReads(testRun, next);
    await testRun.step(`SIGTERM ${name}`, () => testRun.end(name));
  }
}

async function kills(testRun: TestRun): Promise<void> {
  await startKclFleet(testRun, ['kcl-0', 'kcl-1', 'kcl-2'], '3');
  await testRun.mark();
  await testRun.step('two Windlass workers join', async () => {
    for (const name of ['windlass-0', 'windlass-1']) await testRun.startWindlass(name);
  });
  await untilItReads(testRun, 'windlass-0');
  await untilItReads(testRun, 'windlass-1');
  await testRun.step('SIGKILL windlass-1, a KCL worker leads', () => testRun.kill('windlass-1'));
  const leader = await testRun.table.leader();
  const other = testRun.names('kcl').find((name) => name !== leader) ?? '';
  await testRun.step(`SIGKILL ${other}, which does not lead`, () => testRun.kill(other));
  await testRun.step(`SIGKILL ${leader}, the leader`, () => testRun.kill(leader ?? ''));
}

/**
 * Starts the first worker alone, until it has written the row with its version. If two KCL 3
 * workers try to write this row concurrently, one of them never recovers.
 */
async function startKclFleet(
  testRun: TestRun,
  names: readonly string[],
  version: KclVersion,
): Promise<void> {
  const [first = '', ...more] = names;
  await testRun.step(`${names.length} KCL workers start`, async () => {
    await testRun.startKcl(first, version);
    const isReached = () => testRun.table.rows().size > 0;
    await testRun.watch(`${first} has written a row`, joinDeadlineMs, isReached);
    for (const name of more) await testRun.startKcl(name, version);
  });
  for (const name of names) await untilItReads(testRun, name);
}

async function untilItReads(testRun: TestRun, name: string): Promise<void> {
  await testRun.watch(`${name} has leases`, joinDeadlineMs, () => testRun.table.owners().has(name));
}
