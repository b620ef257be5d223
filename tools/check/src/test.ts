/**
 * `make lint` and the levels of tests: node tools/check/src/test.ts LEVEL [SUITE]. Runs the Nx
 * targets that test-levels.ts lists. Their output goes to a log, and only the results are printed.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { formatDuration, required } from '@windlass/base';
import { formatFinding } from './finding.ts';
import { checkLockFile } from './install.ts';
import { levels, selectTargets } from './test-levels.ts';
import { describeSlowestFiles, describeTask, type Task } from './test-summary.ts';
import { toolEnvironment } from './tool-path.ts';

const [levelName = '', suite] = process.argv.slice(2);
const level = required(levels[levelName], 'a level, such as test, as the argument');
const targets = selectTargets(level, suite);
if (!targets.ok) {
  console.error(targets.error);
  process.exit(2);
}

/** Only stops a run that hangs, early enough to name the task before CI's limit of 90 minutes. */
const deadlineMs = 70 * 60_000;
const recordFile = '.nx/cache/run.json';
const nxSettings = {
  // .env is for the local stack.
  NX_LOAD_DOT_ENV_FILES: 'false',
  // Without a process for each plugin, Nx starts in half the time.
  NX_ISOLATE_PLUGINS: 'false',
  FORCE_COLOR: '0',
  NO_COLOR: '1',
  // Speeds up tsc and the linter.
  GOGC: '200',
};

const root = resolve(import.meta.dirname, '../../..');
process.chdir(root);
mkdirSync('.windlass', { recursive: true });
const log = openSync(level.logFile, 'w');
const stopping = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stopping.abort());
setTimeout(() => stopping.abort(), deadlineMs).unref();

const problems = checkLockFile(root).map(formatFinding);
for (const problem of problems) console.error(problem);

console.log(`The full log is in ${level.logFile}`);
const tasks = new Map<string, Task>();
let isSuccess = true;
for (const target of problems.length === 0 ? targets.value : []) {
  if (!stopping.signal.aborted && !(await runTarget(target))) isSuccess = false;
}
for (const reason of new Set(read(level.logFile).match(/^Skipped\. .*/gm))) console.log(reason);
const results = [...tasks.values()];
for (const row of describeSlowestFiles(results, level.slowestFilesMax)) console.log(row);
const { line, exitCode } = level.summarize(results, isSuccess && !stopping.signal.aborted);
console.log(`Finished after ${formatDuration(performance.now())}\n${line}`);
process.exitCode = exitCode;

/** Prints the result of each task that the target needed. Resolves with true if all passed. */
async function runTarget(target: string): Promise<boolean> {
  for (const old of [recordFile, getReportFile(`windlass:${target}`)]) rmSync(old, { force: true });
  const [startedMs, logOffset] = [performance.now(), read(level.logFile).length];
  const progress = setInterval(() => {
    const files = read(level.logFile)
      .slice(logOffset)
      .match(/\.test\.tsx? \(\d+ test/g);
    const done = files === null ? '' : `, ${files.length} files done`;
    console.log(`  ${target}: running for ${formatDuration(performance.now() - startedMs)}${done}`);
  }, level.progressIntervalMs);
  const nx = spawn('nx', ['run', `windlass:${target}`, '--nxBail=false', '--parallel=100%'], {
    env: { ...process.env, ...toolEnvironment(root), ...nxSettings },
    stdio: ['ignore', log, log],
  });
  // Nx stops its tasks, and they stop their child processes.
  stopping.signal.addEventListener('abort', () => nx.kill());
  const [code] = await once(nx, 'exit');
  clearInterval(progress);
  const finished = readTasks();
  // Several targets need the same tasks, such as a build. One line for each success is enough.
  for (const task of finished.filter((each) => !tasks.has(each.taskId) || each.status !== 0)) {
    tasks.set(task.taskId, task);
    console.log(describeTask(task, root));
  }
  if (code !== 0 && finished.every(({ status }) => status === 0)) {
    console.log(`✗ windlass:${target} didn't finish. See the end of the log.`);
  }
  return code === 0;
}

function readTasks(): readonly Task[] {
  // If Nx fails before the first task, there is no record.
  const record: { readonly tasks?: readonly (Task & { readonly hash: string })[] } = JSON.parse(
    read(recordFile) || '{}',
  );
  return (record.tasks ?? []).map((task) => ({
    ...task,
    output: read(`.nx/cache/terminalOutputs/${task.hash}`),
    report: JSON.parse(read(getReportFile(task.taskId)) || 'null'),
  }));
}

/** vitest.config.ts writes it, or Nx restores it from its cache. */
function getReportFile(taskId: string): string {
  return `.nx/reports/${taskId.replace(':', '.')}.json`;
}

function read(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}
