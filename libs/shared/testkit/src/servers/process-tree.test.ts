import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { processStart } from './process-identity.ts';
import { processTree, signalTree } from './process-tree.ts';

const { platform } = process;
afterEach(() => {
  vi.unstubAllEnvs();
  Object.defineProperty(process, 'platform', { value: platform });
});

describe('a process tree', () => {
  it.runIf(platform === 'linux')('can be killed on Linux without `ps`', async () => {
    const child = spawn('/bin/sh', ['-c', 'sleep 100 & echo started; wait']);
    const exited = once(child, 'exit');
    await once(child.stdout, 'data');
    vi.stubEnv('PATH', '/nowhere');
    const pid = child.pid ?? 0;
    expect(processTree(process.pid)).toContain(pid);
    expect(processTree(pid)).toHaveLength(2);
    signalTree(pid, 'SIGKILL');
    expect(await exited).toEqual([null, 'SIGKILL']);
  });
});

describe('the start time of a process', () => {
  it("doesn't depend on the time zone where there is only `ps`", () => {
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    vi.stubEnv('TZ', 'Asia/Tokyo');
    const inTokyo = processStart(process.pid);
    vi.stubEnv('TZ', 'America/Lima');
    expect(processStart(process.pid)).toBe(inTokyo);
  });
});
