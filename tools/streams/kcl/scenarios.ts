/** Migrations from KCL to our workers and back, step by step. Each has its own stream and table. */
import type { KclVersion } from './processes.ts';
import type { TestRun } from './test-run.ts';

export type Scenario = {
  readonly about: string;
  readonly run: (run: TestRun) => Promise<void>;
};

/** How long a new worker may wait for its first lease from a leader that balances. */
const joinDeadlineMs = 150_000;

export const scenarios = {
  forward: {
    about: 'replace three KCL 3 workers with ours, one by one',
    run: (run) => forward(run, '3', 3),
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
    run: (run) => forward(run, '3-compatible-with-2', 2),
  },
  kcl2: {
    about: 'replace two KCL 2 workers with ours',
    run: (run) => forward(run, '2', 2),
  },
} satisfies Record<string, Scenario>;

export type ScenarioName = keyof typeof scenarios;

export function isScenarioName(name: string): name is ScenarioName {
  return Object.hasOwn(scenarios, name);
}

async function forward(run: TestRun, version: KclVersion, count: number): Promise<void> {
  const kcl = Array.from({ length: count }, (_, index) => `kcl-${index}`);
  await startKclFleet(run, kcl, version);
  await run.mark();
  await run.step('windlass-0 joins', () => run.startWindlass('windlass-0'));
  await untilItReads(run, 'windlass-0');
  for (const [index, name] of kcl.entries()) {
    await run.step(`SIGTERM ${name}`, () => run.end(name));
    const next = `windlass-${index + 1}`;
    if (index + 1 < count) {
      await run.step(`${next} joins`, () => run.startWindlass(next));
    }
  }
}

async function back(run: TestRun): Promise<void> {
  const ours = ['windlass-0', 'windlass-1', 'windlass-2'];
  await run.step('three of ours start', async () => {
    for (const name of ours) await run.startWindlass(name);
  });
  await run.mark();
  for (const [index, name] of ours.entries()) {
    const next = `kcl-${index}`;
    await run.step(`${next} joins`, () => run.startKcl(next));
    await untilItReads(run, next);
    await run.step(`SIGTERM ${name}`, () => run.end(name));
  }
}

async function kills(run: TestRun): Promise<void> {
  await startKclFleet(run, ['kcl-0', 'kcl-1', 'kcl-2'], '3');
  await run.mark();
  await run.step('two of ours join', async () => {
    for (const name of ['windlass-0', 'windlass-1']) await run.startWindlass(name);
  });
  await untilItReads(run, 'windlass-0');
  await untilItReads(run, 'windlass-1');
  await run.step('SIGKILL windlass-1, a KCL worker leads', () => run.kill('windlass-1'));
  const leader = await run.table.leader();
  const other = run.names('kcl').find((name) => name !== leader) ?? '';
  await run.step(`SIGKILL ${other}, which does not lead`, () => run.kill(other));
  await run.step(`SIGKILL ${leader}, the leader`, () => run.kill(leader ?? ''));
}

/**
 * Starts the first worker alone, until it has written the row with its version. If two KCL 3
 * workers try to write this row at once, one of them never recovers.
 */
async function startKclFleet(
  run: TestRun,
  names: readonly string[],
  version: KclVersion,
): Promise<void> {
  const [first = '', ...more] = names;
  await run.step(`${names.length} KCL workers start`, async () => {
    await run.startKcl(first, version);
    const isReached = () => run.table.rows().size > 0;
    await run.watch(`${first} has written a row`, joinDeadlineMs, isReached);
    for (const name of more) await run.startKcl(name, version);
  });
  for (const name of names) await untilItReads(run, name);
}

async function untilItReads(run: TestRun, name: string): Promise<void> {
  await run.watch(`${name} has leases`, joinDeadlineMs, () => run.table.owners().has(name));
}
