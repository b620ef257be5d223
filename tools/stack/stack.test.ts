import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { identify, ownIdentity } from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';

const repository = join(import.meta.dirname, '../..');

/** A checkout with only the files that `make run` needs before it installs packages. */
let checkout: string;
/** The only folder in PATH. */
let bin: string;
beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), 'stack-sh-'));
  const infra = ['tools/infra/go.mod', 'tools/infra/go-flags.mjs', 'tools/infra/micromamba.mjs'];
  const stack = ['tools/stack/stack.sh', 'tools/stack/bootstrap'];
  for (const path of [...stack, ...infra, 'libs/shared/testkit/src/servers']) {
    cpSync(join(repository, path), join(checkout, path), { recursive: true });
  }
  writeFileSync(join(checkout, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(checkout, 'package-lock.json'), '{}');
  bin = join(checkout, 'bin');
  mkdirSync(bin);
  symlinkSync('/usr/bin/dirname', join(bin, 'dirname'));
  symlinkSync('/bin/date', join(bin, 'date'));
});
afterEach(() => rmSync(checkout, { recursive: true, force: true }));

function program(name: string, script: string): void {
  writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`);
  chmodSync(join(bin, name), 0o755);
}

async function make(
  command: string,
  variables: Record<string, string> = {},
): Promise<{ exitCode: number; output: string }> {
  const script = join(checkout, 'tools/stack/stack.sh');
  const env = { PATH: bin, HOME: checkout, ...variables };
  try {
    const { stdout } = await promisify(execFile)('/bin/sh', [script, command], { env });
    return { exitCode: 0, output: stdout };
  } catch (error) {
    if (!(error instanceof Error) || !('stderr' in error) || !('code' in error)) throw error;
    return { exitCode: Number(error.code), output: String(error.stderr) };
  }
}

/** As if an older version of the project were installed, with a supervisor that left this lock. */
function installedWith(lock: string): void {
  mkdirSync(join(checkout, 'node_modules/.bin'), { recursive: true });
  symlinkSync(process.execPath, join(checkout, 'node_modules/.bin/node'));
  const packages = { 'node_modules/old': { version: '1.0.0' } };
  writeFileSync(join(checkout, 'node_modules/.package-lock.json'), JSON.stringify({ packages }));
  mkdirSync(join(checkout, '.windlass/default'), { recursive: true });
  writeFileSync(join(checkout, '.windlass/default/supervisor.lock'), lock);
  program('go', 'exit 0');
  program('npm', `echo installed > ${checkout}/npm-ran`);
}

/** On an overloaded machine, Node takes half a minute to start. */
const timeout = 100_000;

describe('make run names a missing requirement, and exits with 1', { timeout }, () => {
  it('without Node.js', async () => {
    const { exitCode, output } = await make('run');
    expect(exitCode).toBe(1);
    expect(output).toMatch(/^Node\.js is missing\. Install version 26 or later/);
  });

  it('with a Node.js that is too old', async () => {
    const old = "Object.defineProperty(process, 'versions', { value: { node: '24.23.0' } });";
    program(
      'node',
      `case "$1" in
        --version) echo v24.23.0 ;;
        -e) exec ${process.execPath} -e "${old} $2" ;;
        *) echo SyntaxError >&2; exit 1 ;;
      esac`,
    );
    const { exitCode, output } = await make('run');
    expect(exitCode).toBe(1);
    expect(output).toMatch(/^Node\.js v24\.23\.0 is too old\. Install version 26 or later/);
  });

  it('with node_modules from another system', async () => {
    mkdirSync(join(checkout, 'node_modules/.bin'), { recursive: true });
    const node = join(checkout, 'node_modules/.bin/node');
    // The first bytes of a program for macOS.
    writeFileSync(node, Buffer.from('cffaedfe0c000001', 'hex'), { mode: 0o755 });
    const { exitCode, output } = await make('run');
    expect(exitCode).toBe(1);
    expect(output).toContain('If node_modules was copied from another system, delete it');
  });

  it('without Go, before it installs anything', async () => {
    symlinkSync(process.execPath, join(bin, 'node'));
    program('npm', `echo installed > ${checkout}/npm-ran`);
    const { exitCode, output } = await make('run');
    expect(exitCode).toBe(1);
    expect(output).toMatch(/Go is missing\. Install Go 1\.\d+.* or later/);
    expect(existsSync(join(checkout, 'npm-ran'))).toBe(false);
  });

  it('with a Go that is too old', async () => {
    symlinkSync(process.execPath, join(bin, 'node'));
    program('go', 'echo go version go1.26.8 linux/amd64');
    const { exitCode, output } = await make('run');
    expect(exitCode).toBe(1);
    expect(output).toMatch(/Go 1\.26 is too old\. Install Go 1\.\d+.* or later/);
  });

  it('without npm', async () => {
    symlinkSync(process.execPath, join(bin, 'node'));
    program('go', 'exit 0');
    const { exitCode, output } = await make('run');
    expect(exitCode).toBe(1);
    expect(output).toContain('npm is missing. It comes with Node.js');
  });
});

describe('the first make run', { timeout }, () => {
  it('downloads with micromamba and compiles with Go while npm runs', async () => {
    symlinkSync(process.execPath, join(bin, 'node'));
    program('micromamba', `[ $1 != create ] || echo "$*" > ${checkout}/download`);
    program('go', `case "$*" in *-export*kwok) echo "$*" > ${checkout}/compile ;; esac`);
    // The loop also ends when the checkout is deleted.
    const isDone = '[ -s download ] && [ -s compile ] || [ ! -e package.json ]';
    program('npm', `until ${isDone}; do /bin/sleep 0.02; done`);
    const { output } = await make('run');
    const read = (name: string) => readFileSync(join(checkout, name), 'utf8');
    expect(read('download')).toContain('--download-only');
    expect(read('compile')).not.toContain('./kubernetes');
    // This npm installs nothing, as on a platform without the optional package.
    expect(output).toContain("npm didn't install Node.js 26 for");
  });

  it('needs no Go for locks', async () => {
    symlinkSync(process.execPath, join(bin, 'node'));
    program('npm', `echo installed > ${checkout}/npm-ran`);
    await make('run', { ONLY: 'locks' });
    expect(existsSync(join(checkout, 'npm-ran'))).toBe(true);
  });

  it('compiles only NATS for streams', async () => {
    symlinkSync(process.execPath, join(bin, 'node'));
    program('micromamba', `[ $1 != create ] || echo micromamba >> ${checkout}/calls`);
    program('go', `[ $1 != list ] || echo "$*" >> ${checkout}/calls`);
    program('npm', 'until [ -s calls ] || [ ! -e package.json ]; do /bin/sleep 0.02; done');
    await make('run', { ONLY: 'streams' });
    expect(readFileSync(join(checkout, 'calls'), 'utf8')).toMatch(/^list .*nats-server\/v2\n$/);
  });

  it('installs everything anew after an interruption, one command at a time', async () => {
    installedWith('');
    rmSync(join(checkout, 'node_modules/.package-lock.json'));
    program('npm', 'echo "$*" >> calls; /bin/sleep 0.5; echo end >> calls');
    await Promise.all([make('run'), make('prepare')]);
    const calls = readFileSync(join(checkout, 'calls'), 'utf8');
    expect(calls).toMatch(/^(?:ci .*--include=dev.*\nend\n){2}$/);
  });
});

describe('make run with packages that must be updated', { timeout }, () => {
  it('does not update the packages while a stack is running', async () => {
    installedWith(JSON.stringify(ownIdentity()));
    const { output } = await make('run');
    expect(output).toContain(
      'a stack is running. Run make restart CLUSTER=local STACK=default first',
    );
    expect(existsSync(join(checkout, 'npm-ran'))).toBe(false);
  });

  it('lets make restart stop the stack first', async () => {
    const supervisor = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    onTestFinished(() => void supervisor.kill('SIGKILL'));
    const exited = once(supervisor, 'exit');
    await once(supervisor, 'spawn');
    installedWith(JSON.stringify(identify(supervisor.pid ?? 0)));
    await make('restart');
    expect(existsSync(join(checkout, 'npm-ran'))).toBe(true);
    expect(await exited).toEqual([null, 'SIGTERM']);
  });

  it.each([
    ['a reused pid', JSON.stringify({ ...ownIdentity(), startTime: 'before the crash' })],
    ['an empty lock', ''],
  ])('updates the packages after a crash that left %s', async (_, lock) => {
    installedWith(lock);
    await make('run');
    expect(existsSync(join(checkout, 'npm-ran'))).toBe(true);
  });
});
