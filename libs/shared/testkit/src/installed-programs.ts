/** Finds the programs that some tests need from the machine. Nothing is downloaded. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { findOnPath } from './servers/binaries.ts';

/** The program in `CHROMIUM`, or else Chromium on the PATH. Null if there is none. */
export function findChromium(): string | null {
  const { CHROMIUM: given = '' } = process.env;
  // A wrong path fails the start, instead of silently skipping the tests.
  if (given !== '') return given;
  // The headless shell has no browser UI, and needs a third less CPU time.
  const names = ['chromium-headless-shell', 'chromium', 'chromium-browser'];
  return names.map(findProgram).find((file) => file !== null) ?? null;
}

/** The folder with the programs of the oldest version that we support. Unlike the pinned one, it has JIT. */
export function findDebianPostgres(): string | null {
  const folder = '/usr/lib/postgresql/15/bin';
  return existsSync(join(folder, 'postgres')) ? folder : null;
}

export function findPgBouncer(): string | null {
  return findProgram('pgbouncer');
}

export function findRedis(): string | null {
  return findProgram('redis-server');
}

/** Debian puts servers into /usr/sbin, which is only on root's PATH. */
function findProgram(name: string): string | null {
  return findOnPath(name, { PATH: `${process.env['PATH'] ?? ''}${delimiter}/usr/sbin` });
}

/** By the name of Debian's package. `.ci/run` installs them. */
const finders = {
  'chromium-headless-shell': findChromium,
  'postgresql-15': findDebianPostgres,
  pgbouncer: findPgBouncer,
  prometheus: () => findOnPath('promtool', process.env),
  'redis-server': findRedis,
  'util-linux': () => findProgram('prlimit'),
};

/**
 * For `describe.skipIf`. Prints the reason.
 *
 * @throws Error instead, if WINDLASS_TEST_NO_SKIP is set
 */
export function isMissing(...packages: readonly (keyof typeof finders)[]): boolean {
  const missing = packages.filter((name) => finders[name]() === null).join(' ');
  if (missing === '') return false;
  return skipOutsideCi(
    `Some tests need programs that aren't installed: apt-get install ${missing}`,
  );
}

/** Like `isMissing`, for tests whose programs only come from conda-forge. */
export function lacksMicromamba(): boolean {
  if (findOnPath('micromamba', process.env) !== null) return false;
  return skipOutsideCi('Some tests need micromamba on the PATH.');
}

/** Like `isMissing`. Debian 12's JDK and Maven are too old. */
export function lacksJava(): boolean {
  const hasJdk = spawnSync('javac', ['--release', '25', '--version']).status === 0;
  if (hasJdk && findProgram('mvn') !== null) return false;
  return skipOutsideCi('Some tests need JDK 25 and Maven 3.10 on the PATH.');
}

/** Like `isMissing`. Debian 12's Python is too old. */
export function lacksPython(): boolean {
  const check = 'import ensurepip, sys; assert sys.version_info >= (3, 15)';
  if (spawnSync('python3', ['-c', check]).status === 0) return false;
  return skipOutsideCi('Some tests need Python 3.15 on the PATH, as python3.');
}

function skipOutsideCi(reason: string): boolean {
  if ((process.env['WINDLASS_TEST_NO_SKIP'] ?? '') !== '') throw new Error(reason);
  return isSkipped(true, reason);
}

/** For `describe.skipIf`, if a test needs something that can't be installed. Prints the reason. */
export function isSkipped(condition: boolean, reason: string): boolean {
  if (condition) process.stderr.write(`Skipped. ${reason}\n`);
  return condition;
}

/** For `describe.skipIf`. True on macOS. */
export function lacksProc(): boolean {
  return isSkipped(!existsSync('/proc/self/status'), 'Some tests need /proc.');
}
