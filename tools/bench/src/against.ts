/**
 * `--against=COMMIT`: runs a benchmark of this checkout and of another commit alternately. Each
 * version runs its own benchmark code, with its own packages.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { installCommit, temporaryFolder } from '@windlass/testkit';
import { repository } from './parts/image.ts';
import { parseResults, printResult } from './parts/report.ts';
import { alternate, compare } from './parts/rounds.ts';

/** @param argv the name of the benchmark, and its options */
export async function benchAgainst(commit: string, argv: readonly string[]): Promise<void> {
  const folder = temporaryFolder();
  const roots = { ours: repository, theirs: join(folder.path, 'checkout') };
  console.log(`installing ${commit}`);
  await installCommit(repository, commit, roots.theirs);
  const side = (root: string) => async () => {
    console.log(`\nRunning ${root === repository ? 'this checkout' : commit}`);
    return { operations: 1, value: 0, results: parseResults(await runBench(root, argv)) };
  };
  await buildServers(roots.theirs);
  const sides = { theirs: side(roots.theirs), ours: side(roots.ours) };
  const runs = await alternate(sides, { warmUps: 0, rounds: 4 });
  folder.remove();
  for (const { name } of runs.ours[0]?.results ?? []) {
    const [ours = [], theirs] = [runs.ours, runs.theirs].map((all) =>
      all
        .flatMap(({ results }) => results)
        .flatMap((each) => (each.name === name ? { value: each.ours } : [])),
    );
    printResult(compare(name, ours, theirs));
  }
}

/** Compiles those that are missing. Each commit pins its own versions. */
export async function buildServers(root: string): Promise<void> {
  await runNode(root, ['tools/infra/src/main.ts', 'nats', 'kubernetes', 'kwok', 'helm']);
}

/** Shows and returns the output. */
export function runBench(root: string, argv: readonly string[]): Promise<string> {
  return runNode(root, ['tools/bench/src/main.ts', ...argv]);
}

async function runNode(root: string, argv: readonly string[]): Promise<string> {
  const bin = join(root, 'node_modules/.bin');
  const child = spawn(join(bin, 'node'), argv, {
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
  if (code !== 0) throw new Error(`${argv[0]} in ${root} exited with ${code ?? signal}`);
  return lines.join('\n');
}
