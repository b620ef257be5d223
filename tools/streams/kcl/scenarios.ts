/** Migrations from KCL to our workers and back, step by step. Each has its own stream and table. */
import type { KclVersion } from './processes.ts';
import type { Proof } from './proof.ts';

export type Scenario = {
  readonly about: string;
  readonly run: (proof: Proof) => Promise<void>;
};

/** How long a new worker may wait for its first lease from a leader that balances. */
const joinDeadlineMs = 150_000;

export const scenarios = {
  forward: {
    about: 'replace three KCL 3 workers with ours, one by one',
    run: (proof) => forward(proof, '3', 3),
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
    run: (proof) => forward(proof, '3-compatible-with-2', 2),
  },
  kcl2: {
    about: 'replace two KCL 2 workers with ours',
    run: (proof) => forward(proof, '2', 2),
  },
} satisfies Record<string, Scenario>;

export type ScenarioName = keyof typeof scenarios;

export function isScenarioName(name: string): name is ScenarioName {
  return Object.hasOwn(scenarios, name);
}

async function forward(proof: Proof, version: KclVersion, count: number): Promise<void> {
  const kcl = Array.from({ length: count }, (_, index) => `kcl-${index}`);
  await startKclFleet(proof, kcl, version);
  await proof.mark();
  await proof.step('windlass-0 joins', () => proof.startWindlass('windlass-0'));
  await untilItReads(proof, 'windlass-0');
  for (const [index, name] of kcl.entries()) {
    await proof.step(`SIGTERM ${name}`, () => proof.end(name));
    const next = `windlass-${index + 1}`;
    if (index + 1 < count) {
      await proof.step(`${next} joins`, () => proof.startWindlass(next));
    }
  }
}

async function back(proof: Proof): Promise<void> {
  const ours = ['windlass-0', 'windlass-1', 'windlass-2'];
  await proof.step('three of ours start', async () => {
    for (const name of ours) await proof.startWindlass(name);
  });
  await proof.mark();
  for (const [index, name] of ours.entries()) {
    const next = `kcl-${index}`;
    await proof.step(`${next} joins`, () => proof.startKcl(next));
    await untilItReads(proof, next);
    await proof.step(`SIGTERM ${name}`, () => proof.end(name));
  }
}

async function kills(proof: Proof): Promise<void> {
  await startKclFleet(proof, ['kcl-0', 'kcl-1', 'kcl-2'], '3');
  await proof.mark();
  await proof.step('two of ours join', async () => {
    for (const name of ['windlass-0', 'windlass-1']) await proof.startWindlass(name);
  });
  await untilItReads(proof, 'windlass-0');
  await untilItReads(proof, 'windlass-1');
  await proof.step('SIGKILL windlass-1, a KCL worker leads', () => proof.kill('windlass-1'));
  const leader = await proof.table.leader();
  const other = proof.names('kcl').find((name) => name !== leader) ?? '';
  await proof.step(`SIGKILL ${other}, which does not lead`, () => proof.kill(other));
  await proof.step(`SIGKILL ${leader}, the leader`, () => proof.kill(leader ?? ''));
}

/**
 * Starts the first worker alone, until it has written the row with its version. If two KCL 3
 * workers try to write this row at once, one of them never recovers.
 */
async function startKclFleet(
  proof: Proof,
  names: readonly string[],
  version: KclVersion,
): Promise<void> {
  const [first = '', ...more] = names;
  await proof.step(`${names.length} KCL workers start`, async () => {
    await proof.startKcl(first, version);
    const isReached = () => proof.table.rows().size > 0;
    await proof.watch(`${first} has written a row`, joinDeadlineMs, isReached);
    for (const name of more) await proof.startKcl(name, version);
  });
  for (const name of names) await untilItReads(proof, name);
}

async function untilItReads(proof: Proof, name: string): Promise<void> {
  await proof.watch(`${name} has leases`, joinDeadlineMs, () => proof.table.owners().has(name));
}
