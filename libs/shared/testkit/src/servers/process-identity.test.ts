import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { identify, isAlive, ownIdentity, parseProcStat } from './process-identity.ts';
import { signalProcess, stopProcess, waitUntilGone } from './stop-process.ts';

const stat = (name: string, state: string) =>
  `77 (${name}) ${state} 1 77 77 0 -1 4194560 1 0 0 0 0 0 0 0 20 0 1 0 987654 1000 10 184\n`;

describe('parseProcStat', () => {
  it('reads the parent and the start time', () => {
    expect(parseProcStat(stat('node', 'S'))).toEqual({ parent: 1, start: '987654' });
  });

  it('is not misled by a name with spaces and parentheses', () => {
    expect(parseProcStat(stat('a) Z 1 (b', 'R'))).toEqual({ parent: 1, start: '987654' });
  });

  it('counts a zombie as gone', () => {
    expect(parseProcStat(stat('node', 'Z'))).toBeNull();
  });

  it('returns null for invalid text', () => {
    expect(parseProcStat('')).toBeNull();
  });
});

describe('a process identity', () => {
  it("identifies this process, and doesn't change", () => {
    expect(ownIdentity()).toEqual(identify(process.pid));
    expect(isAlive(ownIdentity())).toBe(true);
  });

  it("doesn't match another process with the same pid", () => {
    const recycled = { pid: process.pid, startTime: `${ownIdentity().startTime}0` };
    expect(isAlive(recycled)).toBe(false);
    expect(signalProcess(recycled, 'SIGTERM')).toBe(false);
  });

  it('rejects invalid pids: 0 and -1 would signal whole groups', () => {
    expect([0, -1, 1, 1.5, Number.NaN].map(identify)).toEqual([null, null, null, null, null]);
  });

  it('no longer matches once the process has exited', async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    await once(child, 'spawn');
    const identity = identify(child.pid ?? 0);
    expect(identity).not.toBeNull();
    if (identity === null) return;
    expect(await stopProcess(identity, { graceMs: 25_000 })).toBe('stopped');
    expect(await waitUntilGone(identity, 0)).toBe(true);
    expect(await stopProcess(identity, { graceMs: 0 })).toBe('not-running');
  });

  it('is used to kill a process that ignores SIGTERM', async () => {
    const script =
      "process.on('SIGTERM', () => {}); setInterval(() => {}, 1000); console.log('up')";
    const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'ignore'] });
    await once(child.stdout, 'data');
    const identity = identify(child.pid ?? 0);
    expect(identity && (await stopProcess(identity, { graceMs: 50 }))).toBe('killed');
  });
});
