/**
 * Prepares the checkout for a command of the stack: installs npm packages and generates code, if
 * needed. During the first install, Go already compiles packages of the
 * pinned servers, and micromamba downloads the others.
 */
import { spawn, spawnSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { constants, homedir, setPriority, tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { listRequiredFolders, whyInstall } from './installed.mjs';

// Imported by path, because npm hasn't installed the packages yet.
const fromInfra = (file) => import(String(new URL(`../../infra/${file}`, import.meta.url)));
const { compilerEnvironment, compilerFlags, quickCompilerFlags } = await fromInfra('go-flags.mjs');
const { micromambaArguments } = await fromInfra('micromamba.mjs');

/** How often progress is printed if the output isn't a terminal. */
const PROGRESS_INTERVAL_MS = 10_000;
const REPAINT_INTERVAL_MS = 500;

/** The other commands only inspect or stop what these have started. */
const NEEDS_PACKAGES = /^(?:prepare|setup|restart|run|run-.*|deployed-.*)$/;
const NATS = 'github.com/nats-io/nats-server/v2';
const ETCD_AND_KWOK = ['go.etcd.io/etcd/server/v3', 'sigs.k8s.io/kwok/cmd/kwok'];
/** After this time, tools/infra takes over from Go and micromamba, and shows its progress. */
const WARM_UP_DEADLINE_MS = 180_000;
const PINNED_NODE = 'node_modules/.bin/node';
/** Generates the database client if it is out of date, and writes the stamp last. */
const GENERATE = 'libs/shared/postgres/scripts/generate.ts';
const GENERATED_STAMP = 'libs/shared/postgres/src/generated/stamp';

/** The same as for `make stop`. */
const STOP_DEADLINE_MS = 90_000;

/** How much output of a failed program is shown. */
const OUTPUT_CHARACTERS_MAX = 4_000;

/** An error that the user can fix. It is shown without a stack trace. */
class Failure extends Error {}

const command = process.argv[2] ?? '';
/** ONLY=locks needs no other server, and ONLY=streams only NATS. */
const only = process.env.ONLY ?? '';
const isStart = command === 'run' || command === 'setup';
const needsServers = isStart && (only === '' || only.includes('streams'));
for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) {
  process.once(signal, () => process.exit(128 + constants.signals[signal]));
}
try {
  await prepare();
} catch (error) {
  console.error(error instanceof Failure ? `✗ ${error.message}` : error);
  process.exit(1);
}

async function prepare() {
  if (needsServers) checkGo();
  if (!NEEDS_PACKAGES.test(command)) {
    if (isInstalled() && existsSync(GENERATED_STAMP)) return;
    // Nothing can be running, unless the packages were removed after a start.
    if (lockedStacks().length === 0) exitNotInstalled();
  }
  await lockCheckout();
  const why = findLockMismatch();
  const isFirstStart = why !== null && needsServers && !wasBuiltOnce();
  const caches = isFirstStart ? warmCaches() : null;
  try {
    if (why !== null) await install(why);
    await execute(PINNED_NODE, [GENERATE]);
    await caches?.waitForFirst();
  } finally {
    await caches?.stop();
  }
}

/** False after an interrupted installation too: these two files are written last. */
function isInstalled() {
  return existsSync(PINNED_NODE) && readInstalledLock() !== null;
}

/**
 * Keeps two commands from installing at once. The lock is a socket that listens until this process
 * exits, so that it can't outlive a crash.
 */
async function lockCheckout() {
  const id = createHash('sha256').update(`${process.getuid()} ${process.cwd()}`).digest('hex');
  const path = `/tmp/windlass-${id.slice(0, 16)}.sock`;
  for (;;) {
    const server = createServer((socket) => socket.unref()).listen(path);
    const [error] = await once(server.unref(), 'listening').catch((cause) => [cause]);
    if (error?.code !== 'EADDRINUSE') return;
    const holder = connect(path, () => console.log('Waiting for another command to install'));
    await once(holder, 'close').catch(({ code }) => {
      if (code === 'ECONNREFUSED') rmSync(path, { force: true });
    });
  }
}

/** Why the installed packages don't match the lock file; null if they do. */
function findLockMismatch() {
  if (!existsSync(PINNED_NODE)) return 'the pinned Node.js is missing';
  return whyInstall(readLock(), readInstalledLock());
}

function readLock() {
  return readFileSync('package-lock.json', 'utf8');
}

function readInstalledLock() {
  return readOrNull('node_modules/.package-lock.json');
}

function exitNotInstalled() {
  console.log('Nothing is installed or running. Run `make run` to install and start Windlass.');
  process.exit(command === 'stop' || command === 'clean' ? 0 : 1);
}

/**
 * Fails early if Go is missing or too old, before npm installs packages for minutes. If the user
 * may have configured other servers, only the build can tell whether Go is needed.
 */
function checkGo() {
  const named = `${process.env.MAKEFLAGS}\n${readOrNull('.env')}`.replaceAll(/#.*/g, '');
  if (/WINDLASS_INFRA|NATS_URL|KUBECONFIG/.test(named)) return;
  if (process.env.WINDLASS_INFRA || wasBuiltOnce()) return;
  const minorMin = Number(/^go 1\.(\d+)/m.exec(readFileSync('tools/infra/go.mod', 'utf8'))?.[1]);
  const problem = whyNoGo(minorMin);
  if (problem === null) return;
  throw new Failure(
    `${problem}. Install Go 1.${minorMin} or later, which is needed to build the local servers. ` +
      '`make run ONLY=locks` works without it. Run `make verify` to check all requirements.',
  );
}

/** Null if Go can build the servers. */
function whyNoGo(minorMin) {
  const { error, stdout } = spawnSync('go', ['version'], { encoding: 'utf8' });
  if (error !== undefined) return 'Go is missing';
  const minor = /\bgo1\.(\d+)/.exec(stdout)?.[1];
  return Number(minor) < minorMin ? `Go 1.${minor} is too old` : null;
}

function isOnPath(program) {
  return spawnSync(program, ['--version'], { stdio: 'ignore' }).error === undefined;
}

async function install(why) {
  if (command === 'restart' && existsSync(PINNED_NODE)) await stopSupervisor();
  const running = isInstalled() ? await runningStacks() : [];
  if (running.length > 0) {
    const commands = running.map((name) => `make restart CLUSTER=local STACK=${name}`).join(', ');
    throw new Failure(
      `npm packages must be updated (${why}), but a stack is running. Run ${commands} first.`,
    );
  }
  const startedMs = Date.now();
  const folders = listRequiredFolders(readLock());
  const progress = showProgress(() => {
    const done = folders.filter((path) => existsSync(join(path, 'package.json'))).length;
    return `Installing npm packages: ${done} of ${folders.length}`;
  });
  try {
    // `npm install` keeps installed packages, but also those that an interruption left incomplete.
    const action = isInstalled() ? 'install' : 'ci';
    // The pinned Node is linked by a script, so these must run even if the user's npm ignores them.
    const options = ['--no-save', '--prefer-offline', '--loglevel=error', '--ignore-scripts=false'];
    // Also with NODE_ENV=production: `make test` can't add its packages while a stack is running.
    await execute('npm', [action, ...options, '--include=dev', '--include=optional']);
  } finally {
    progress.end();
  }
  if (!existsSync(PINNED_NODE)) {
    throw new Failure(
      `npm didn't install Node.js 26 for ${process.platform}-${process.arch}. It is an optional ` +
        'dependency for Linux and macOS on x64 and arm64. Check that npm can download it, and ' +
        'run the command again.',
    );
  }
  const mismatch = findLockMismatch();
  if (mismatch !== null) {
    throw new Failure(`package.json and package-lock.json don't match: ${mismatch}`);
  }
  console.log(`✓ npm packages (${Math.round((Date.now() - startedMs) / 1000)} s)`);
}

/** Updates a single line on a terminal, and prints new lines elsewhere. */
function showProgress(describe) {
  const { isTTY } = process.stdout;
  const show = () => process.stdout.write(isTTY ? `\r\x1b[2K${describe()}` : `${describe()}\n`);
  const timer = setInterval(show, isTTY ? REPAINT_INTERVAL_MS : PROGRESS_INTERVAL_MS);
  show();
  return {
    end: () => {
      clearInterval(timer);
      if (isTTY) process.stdout.write('\r\x1b[2K');
    },
  };
}

/** Stacks with a supervisor, dead or alive. */
function lockedStacks() {
  if (!existsSync('.windlass')) return [];
  return readdirSync('.windlass').filter((name) => existsSync(getLockFile(name)));
}

/**
 * Loads a module of testkit by its path, because the link to the package may be missing or out of
 * date. Call it only if the pinned Node is installed: this script then runs on it, and can load
 * TypeScript.
 */
function fromTestkit(file) {
  return import(
    String(new URL(`../../../libs/shared/testkit/src/servers/${file}`, import.meta.url))
  );
}

async function runningStacks() {
  const { liveHolder } = await fromTestkit('process-identity.ts');
  return lockedStacks().filter((name) => liveHolder(getLockFile(name)) !== null);
}

/**
 * Doesn't run `make stop`, because its code may already import packages that aren't installed yet.
 * After the install, `make restart` stops what is left.
 */
async function stopSupervisor() {
  const { parseEnv } = await import('node:util');
  const { liveHolder } = await fromTestkit('process-identity.ts');
  const { stopProcess } = await fromTestkit('stop-process.ts');
  const name = process.env.STACK || parseEnv(readOrNull('.env') ?? '').STACK || 'default';
  const supervisor = liveHolder(getLockFile(name));
  if (supervisor !== null) await stopProcess(supervisor, { graceMs: STOP_DEADLINE_MS });
}

function getLockFile(name) {
  return join('.windlass', name, 'supervisor.lock');
}

/**
 * Before the very first start, fills the caches of Go and micromamba while npm runs. If one of them
 * is missing or fails, tools/infra reports the reason later.
 */
function warmCaches() {
  const usesConda = (process.env.WINDLASS_INFRA ?? 'auto') === 'auto' && isOnPath('micromamba');
  const needsCluster = only === '';
  const stopping = new AbortController();
  setTimeout(() => stopping.abort(), WARM_UP_DEADLINE_MS).unref();
  const start = (program, args) => runInBackground(program, args, stopping.signal);
  const [flags, cluster] = usesConda
    ? [quickCompilerFlags, ETCD_AND_KWOK]
    : [compilerFlags, ['./kubernetes']];
  // With -export, Go compiles, but doesn't link. It starts only when it has all sources, so the
  // many sources of the cluster are downloaded by another process.
  const list = ['list', '-deps', '-f', '', ...flags];
  const nats = start('go', [...list, '-export', NATS]);
  const startForCluster = (program, args) => (needsCluster ? start(program, args) : null);
  const sources = startForCluster('go', [...list, ...cluster]);
  const compiled = nats.then(() => startForCluster('go', [...list, '-export', ...cluster]));
  // micromamba creates an empty environment even if it only downloads.
  const unusedPrefix = join(tmpdir(), `windlass-conda-${randomUUID()}`);
  const args = [...micromambaArguments('environment.yml', unusedPrefix), '--download-only'];
  const download = usesConda ? startForCluster('micromamba', args) : null;
  return {
    /** Waits for what the stack needs first. Stopping it would lose the work in progress. */
    waitForFirst: async () => {
      const what = download === null ? '' : ', and downloading programs from conda-forge';
      const progress = showProgress(() => `Compiling NATS${what}`);
      await Promise.all([nats, download]);
      progress.end();
    },
    stop: async () => {
      stopping.abort();
      await Promise.all([sources, compiled, download]);
      rmSync(unusedPrefix, { recursive: true, force: true });
    },
  };
}

/** Resolves when the program has exited, successfully or not. */
async function runInBackground(program, args, signal) {
  if (signal.aborted) return;
  const child = spawn(program, args, {
    cwd: 'tools/infra',
    env: { ...compilerEnvironment, ...process.env, MAMBA_REGISTER_ENVS: 'false' },
    stdio: 'ignore',
    signal,
    killSignal: 'SIGKILL',
  });
  if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
  await new Promise((resolve) => {
    child.on('error', () => {}).once('close', resolve);
  });
}

/** Whether the cache contains servers of any version. */
function wasBuiltOnce() {
  const cacheHome = process.env.XDG_CACHE_HOME;
  const cache = cacheHome && isAbsolute(cacheHome) ? cacheHome : join(homedir(), '.cache');
  const built = join(cache, 'windlass');
  return existsSync(built) && readdirSync(built).some((name) => name.startsWith('infra-'));
}

/** Runs a program. Its output is only shown if it fails. */
function execute(program, args) {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    // After Ctrl-C, npm would go on for minutes, and its rollback would delete the next installation.
    process.once('exit', () => child.kill('SIGKILL'));
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        // Programs print the error first, and npm prints its usage after it.
        output = (output + chunk).slice(0, OUTPUT_CHARACTERS_MAX);
      });
    }
    child.once('error', (error) => {
      reject(
        new Failure(
          error.code === 'ENOENT'
            ? `${program} is missing. It comes with Node.js. Run \`make verify\` to check all requirements.`
            : `${program}: ${error.message}`,
        ),
      );
    });
    child.once('close', (code, signal) => {
      if (code === 0) resolve(undefined);
      else
        reject(
          new Failure(`${program} ${args.join(' ')} exited with ${code ?? signal}:\n${output}`),
        );
    });
  });
}

function readOrNull(path) {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return null;
    throw error;
  }
}
