import { execFile } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

let bin: string;
beforeEach(() => {
  bin = mkdtempSync(join(tmpdir(), 'stack-verify-'));
  for (const name of ['sed', 'awk', 'head', 'dirname']) {
    symlinkSync(`/usr/bin/${name}`, join(bin, name));
  }
});
afterEach(() => rmSync(bin, { recursive: true, force: true }));

function program(name: string, output: string): void {
  writeFileSync(join(bin, name), `#!/bin/sh\necho '${output}'\n`);
  chmodSync(join(bin, name), 0o755);
}

async function verify(
  path = bin,
  ...args: readonly string[]
): Promise<{ exitCode: number; lines: string[] }> {
  const script = join(import.meta.dirname, 'verify.sh');
  try {
    const { stdout } = await promisify(execFile)('/bin/sh', [script, ...args], {
      env: { PATH: path },
    });
    return { exitCode: 0, lines: stdout.split('\n') };
  } catch (error) {
    if (!(error instanceof Error) || !('stdout' in error) || !('code' in error)) throw error;
    return { exitCode: Number(error.code), lines: String(error.stdout).split('\n') };
  }
}

function installNeeded(): void {
  program('make', 'GNU Make 4.3');
  program('node', 'v26.1.0');
  program('npm', '11.19.1');
  program('go', 'go version go1.27.5 linux/amd64');
}

describe('make verify', () => {
  it('succeeds if the local stack can run', async () => {
    installNeeded();
    const { exitCode, lines } = await verify();
    expect(exitCode).toBe(0);
    expect(lines).toContain('  ok       node       26.1.0');
    expect(lines).toContain('  ok       go         1.27.5');
    expect(lines.some((line) => /^ {2}- {8}docker +missing: install/.test(line))).toBe(true);
    expect(lines.join()).toContain('-        micromamba missing: with it, the first start');
  });

  it('explains how to install what is missing, and fails', async () => {
    installNeeded();
    rmSync(join(bin, 'go'));
    const { exitCode, lines } = await verify();
    expect(exitCode).toBe(1);
    expect(lines.some((line) => /^ {2}MISSING {2}go +missing: install Go 1\./.test(line))).toBe(
      true,
    );
  });

  it('checks the cluster requirements instead if the target is a cluster', async () => {
    program('make', 'GNU Make 4.3');
    program('docker', '27.5.1');
    const { exitCode, lines } = await verify(bin, 'cluster');
    expect(exitCode).toBe(1);
    expect(lines.filter((line) => line.includes('MISSING'))).toEqual([
      '  MISSING  kubectl    missing: install it, or use tools/bin/kubectl',
    ]);
    program('kubectl', 'Client Version: v1.32.4');
    expect((await verify(bin, 'cluster')).exitCode).toBe(0);
  });

  it("doesn't run the programs in tools/bin, which would compile them", async () => {
    installNeeded();
    const { lines } = await verify(`${bin}:${join(import.meta.dirname, '../bin')}`);
    expect(lines).toContain('  ok       kubectl    in tools/bin');
    expect(lines).toContain('  ok       helm       in tools/bin');
  });

  it('reports versions that are too old', async () => {
    installNeeded();
    program('node', 'v24.23.0');
    const { exitCode, lines } = await verify();
    expect(exitCode).toBe(1);
    expect(lines.some((line) => line.startsWith('  MISSING  node       24.23.0 is too old'))).toBe(
      true,
    );
  });
});
