/**
 * `--against=COMMIT`: runs a benchmark of this checkout and of another commit alternately. Each
 * version runs its own benchmark code, with its own packages.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { installCommit, temporaryFolder } from '@windlass/testkit';
import { compareRuns, type Run } from './parts/compare-runs.ts';
import { repository } from './parts/image.ts';
import { printResult, printTable } from './parts/report.ts';

/** The order is balanced, so a machine that slows down favours neither. */
const runOrder = ['theirs', 'ours', 'ours', 'theirs', 'ours', 'theirs', 'theirs', 'ours'] as const;

/** @param argv the name of the benchmark, and its options */
export async function benchAgainst(commit: string, argv: readonly string[]): Promise<void> {
  const folder = temporaryFolder();
  const roots = { ours: repository, theirs: join(folder.path, 'checkout') };
  console.log(`installing ${commit}`);
  await installCommit(repository, commit, roots.theirs);
  const runs = { ours: [] as Run[], theirs: [] as Run[] };
  for (const [index, version] of runOrder.entries()) {
    const name = version === 'ours' ? 'this checkout' : commit;
    console.log(`\nRun ${index + 1} of ${runOrder.length}: ${name}`);
    runs[version].push(await runOnce(roots[version], argv));
  }
  folder.remove();
  const rows = compareRuns(runs.ours, runs.theirs);
  printTable(`This checkout (ours) against ${commit} (peer): medians and ranges`, rows);
  for (const row of rows) printResult(row);
}

async function runOnce(root: string, argv: readonly string[]): Promise<Run> {
  const bin = join(root, 'node_modules/.bin');
  const child = spawn(join(bin, 'node'), ['tools/bench/src/main.ts', ...argv], {
    cwd: root,
    env: { ...process.env, PATH: `${bin}${delimiter}${process.env['PATH']}` },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  const lines: string[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    console.log(`  ${line}`);
    lines.push(line);
  }
  const [code, signal] = await exited;
  if (code !== 0) throw new Error(`the benchmark in ${root} exited with ${code ?? signal}`);
  return lines;
}
