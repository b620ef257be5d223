/** Tests the supervisor's loop with real processes, as in production. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom, systemClock } from '@windlass/base';
import { eventually, isAlive, lacksProc, type ProcessIdentity } from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { spawnInstance } from '../components/spawned.ts';
import { findLeftovers, stopLeftovers } from '../processes/clean-up.ts';
import { findMarked, stackMarker } from '../processes/marker.ts';
import { makeStackFolder, type StackFolder, stackFolder } from '../state/folder.ts';
import { ComponentState, type ComponentStatus } from '../state/state-file.ts';
import type { Component } from './component.ts';
import { supervise } from './supervise.ts';

let repository: string;
let folder: StackFolder;

beforeEach(() => {
  repository = mkdtempSync(join(tmpdir(), 'stack-'));
  folder = stackFolder('test', repository);
  makeStackFolder(folder);
});

afterEach(() => rmSync(repository, { recursive: true, force: true }));

function program(name: string, script: string, graceMs = 2_000): Component {
  const file = join(repository, `${name}.mjs`);
  const logFile = join(folder.logs, `${name}.log`);
  writeFileSync(file, script);
  return {
    name,
    after: [],
    port: null,
    logFile,
    runs: 'always',
    external: false,
    // On an overloaded machine, Node takes half a minute to start.
    launch: () =>
      spawnInstance({
        command: process.execPath,
        args: [file],
        cwd: repository,
        env: { [stackMarker]: folder.path },
        logFile,
        graceMs,
      }),
    probe: () =>
      Promise.resolve(readFileSync(logFile, 'utf8').includes('up') ? null : 'no output yet'),
  };
}

function start(components: Component[]) {
  let statuses: readonly ComponentStatus[] = [];
  const notes: string[] = [];
  const waiting = new Set<() => void>();
  const supervision = supervise({
    components,
    policy: { initialMs: 20, maxMs: 40, stableMs: 60_000 },
    probeIntervalMs: 50,
    readyDeadlineMs: 60_000,
    notListeningMsMax: 60_000,
    clock: systemClock,
    random: seededRandom(1),
    findHold: () => null,
    onChange: (next) => {
      statuses = next;
      for (const check of waiting) check();
    },
    note: (component, line) => notes.push(`${component.name}: ${line}`),
  });
  const until = (condition: (status: ComponentStatus) => boolean) =>
    new Promise<ComponentStatus>((resolve) => {
      const check = () => {
        const [status] = statuses;
        if (status === undefined || !condition(status)) return;
        waiting.delete(check);
        resolve(status);
      };
      waiting.add(check);
      check();
    });
  return { supervision, notes, until };
}

const stayingScript = "console.log('up'); setInterval(() => {}, 1000);";
const crashingScript = "console.log('up'); setTimeout(() => process.exit(7), 20);";
const ignoringScript = `process.on('SIGTERM', () => {}); ${stayingScript}`;

describe('supervised processes', { timeout: 150_000 }, () => {
  it('are restarted with the reason, and nothing is left after a stop', async () => {
    const stack = start([program('crashing', crashingScript)]);
    const status = await stack.until(({ restarts, process }) => restarts >= 2 && process !== null);
    expect(status.process).not.toBeNull();
    const restarts = stack.notes.filter((note) => note.includes('restarting in'));
    expect(restarts[0]).toMatch(/^crashing: exit code 7; restarting in 0\.0 s \(restart 1\)$/);
    await stack.supervision.stop();
    expect(findMarked(folder.path)).toEqual([]);
  });

  it('are restarted as a new process after SIGKILL', async () => {
    const stack = start([program('app', stayingScript)]);
    const first = await stack.until(({ state }) => state === ComponentState.Running);
    process.kill(first.process?.pid ?? 0, 'SIGKILL');
    const second = await stack.until(
      ({ state, process: now }) =>
        state === ComponentState.Running && now?.pid !== first.process?.pid,
    );
    expect(second.restarts).toBe(1);
    expect(stack.notes.some((note) => note.includes('killed by SIGKILL'))).toBe(true);
    await stack.supervision.stop();
    expect(second.process && isAlive(second.process)).toBe(false);
  });

  it('are killed if they ignore the stop signal', async () => {
    const stack = start([program('stubborn', ignoringScript, 100)]);
    const { process: identity } = await stack.until(
      ({ state }) => state === ComponentState.Running,
    );
    await stack.supervision.stop();
    expect(identity && isAlive(identity)).toBe(false);
  });

  it("are not ready if the program doesn't exist", async () => {
    const broken: Component = {
      ...program('broken', stayingScript),
      launch: () =>
        spawnInstance({
          command: join(repository, 'missing'),
          args: [],
          cwd: repository,
          env: {},
          logFile: join(folder.logs, 'broken.log'),
          graceMs: 100,
        }),
    };
    const stack = start([broken]);
    const status = await stack.until(({ startFailures }) => startFailures >= 1);
    expect(status.reason).toMatch(/ENOENT/);
    await stack.supervision.stop();
  });
});

/** The marker is read from /proc. */
describe.skipIf(lacksProc())('an orphaned process', () => {
  it('is found by its marker, and stopped', async () => {
    const lost = await program('lost', stayingScript).launch(new AbortController().signal, 60_000);
    // Until the kernel has finished loading the program, its environment reads as empty.
    await eventually(() => findLeftovers(folder, null).length > 0);
    const found = findLeftovers(folder, null);
    expect(found.map(({ pid }) => pid)).toEqual([lost.process?.pid]);
    expect(await stopLeftovers(folder, found)).toEqual([]);
    expect((await lost.exited).reason).toBe('killed by SIGTERM');
    expect(findLeftovers(folder, null)).toEqual([]);
  });

  it('never includes processes of other stacks, or with a reused pid', async () => {
    const other = stackFolder('test-b', repository);
    const lost = await program('lost', stayingScript).launch(new AbortController().signal, 60_000);
    expect(findLeftovers(other, null)).toEqual([]);
    const recycled: ProcessIdentity = { pid: lost.process?.pid ?? 0, startTime: 'another' };
    expect(await stopLeftovers(other, [{ ...recycled, name: 'app', inTerminal: false }])).toEqual(
      [],
    );
    expect(lost.process && isAlive(lost.process)).toBe(true);
    await lost.stop();
  });
});
