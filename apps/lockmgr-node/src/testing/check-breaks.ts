/**
 * Verifies that the fault tests detect bugs. Run it by hand after you have changed them. It runs
 * lock managers with deliberate bugs under faults, until each bug is found. The exit code is 1 if a
 * bug isn't found.
 * `node apps/lockmgr-node/src/testing/check-breaks.ts <seconds per round> <rounds at most> [name] [regions]`
 */
import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { type BrokenProgram, brokenPrograms, buildBroken } from './broken-programs.ts';
import { runFaultyCluster } from './faulty-cluster.ts';
import { runFaultyRegions } from './faulty-regions.ts';

const [seconds = '10', rounds = '6', part = '', where = 'one region'] = process.argv.slice(2);
for (const program of brokenPrograms.filter(({ name }) => name.includes(part))) {
  const folder = temporaryFolder();
  const bundle = join(folder.path, 'main.mjs');
  await buildBroken(program, bundle);
  const beganMs = performance.now();
  let found: string | null = null;
  let round = 0;
  while (found === null && round < Number(rounds)) {
    round += 1;
    found = await findViolation(bundle, round);
  }
  report(program, found, round, performance.now() - beganMs);
  folder.remove();
}

async function findViolation(program: string, seed: number): Promise<string | null> {
  try {
    const options = { program, seed, durationMs: Number(seconds) * 1_000 };
    const { problem } = await (where === 'regions'
      ? runFaultyRegions(options)
      : runFaultyCluster({ ...options, target: 'all' }));
    return problem;
  } catch (error) {
    return `a user or a node: ${String(error)}`;
  }
}

function report(
  { name }: BrokenProgram,
  found: string | null,
  round: number,
  tookMs: number,
): void {
  if (found === null) process.exitCode = 1;
  const what = found === null ? 'NOT FOUND' : found.split('\n').slice(0, 2).join(' ').slice(0, 300);
  const after = `${round} rounds, ${Math.round(tookMs / 1_000)} s`;
  process.stdout.write(`${name}: after ${after}: ${what}\n`);
}
