/**
 * Runs everything that CI runs: `make test`, `.ci/run`, `npm test`. The tasks are in the Nx target
 * `ci` of the root's package.json. This script also checks the lock file before the run,
 * and counts the tests after it.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { formatFinding } from './finding.ts';
import { checkLockFile } from './install.ts';
import { summarize, type TaskRecord, type TestReport } from './test-summary.ts';
import { toolEnvironment } from './tool-path.ts';

/**
 * Only stops a run that hangs. CI times out after 90 minutes, including the installation. The
 * summary must be printed before that, because it names the task that hangs.
 */
const deadlineMs = 80 * 60_000;

const root = resolve(import.meta.dirname, '../../..');
const reportsDir = join(root, '.windlass/test');
const recordFile = join(root, '.nx/cache/run.json');

const nxSettings = {
  // Print lines in a terminal too, so that earlier output stays visible.
  NX_TUI: 'false',
  NX_TASKS_RUNNER_DYNAMIC_OUTPUT: 'false',
  // .env is for the local stack.
  NX_LOAD_DOT_ENV_FILES: 'false',
  // Otherwise, Nx makes its tasks use colours even if the output goes to a file.
  ...(process.stdout.isTTY ? {} : { FORCE_COLOR: '0' }),
};

const problems = [...updateProblems(process.env), ...checkLockFile(root).map(formatFinding)];
for (const problem of problems) console.error(problem);
const { lines, exitCode } = summarize(
  problems.length === 0 ? await runTasks() : { tasks: [], reports: new Map(), isSuccess: false },
);
console.log(lines.join('\n'));
process.exitCode = exitCode;

/** Tests that update their own expected output prove nothing. */
function updateProblems({ CI, UPDATE }: NodeJS.ProcessEnv): readonly string[] {
  return isSet(CI) && isSet(UPDATE) ? ['UPDATE must not be set in CI'] : [];
}

function isSet(value = ''): boolean {
  return !/^(?:|0|false)$/.test(value);
}

async function runTasks() {
  // Afterwards, all files there belong to this run: tasks wrote them, or Nx restored them from its
  // cache.
  rmSync(reportsDir, { recursive: true, force: true });
  rmSync(recordFile, { force: true });
  const nx = spawn('nx', ['run', 'windlass:ci', '--nxBail=false', '--parallel=100%'], {
    cwd: root,
    env: { ...process.env, ...toolEnvironment(root), ...nxSettings },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  // Nx stops its tasks, and they stop their child processes.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => nx.kill(signal));
  }
  const deadline = setTimeout(() => nx.kill('SIGTERM'), deadlineMs);
  const [code] = await once(nx, 'exit');
  clearTimeout(deadline);
  return { tasks: readRecord(), reports: readReports(), isSuccess: code === 0 };
}

function readRecord(): readonly TaskRecord[] {
  // If Nx fails before the first task, there is no record.
  if (!existsSync(recordFile)) return [];
  const record: { readonly tasks: readonly TaskRecord[] } = JSON.parse(
    readFileSync(recordFile, 'utf8'),
  );
  return record.tasks;
}

/** By task ID. vitest.config.ts names the report of raft:test `raft.test.json`. */
function readReports(): ReadonlyMap<string, TestReport> {
  const files = existsSync(reportsDir) ? readdirSync(reportsDir) : [];
  return new Map(
    files.map((file) => {
      const report: TestReport = JSON.parse(readFileSync(join(reportsDir, file), 'utf8'));
      return [basename(file, '.json').replace('.', ':'), report];
    }),
  );
}
