import { seededRandom, systemClock } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { ComponentState, type ComponentStatus } from '../state/state-file.ts';
import type { Component, Exit } from './component.ts';
import type { Hold } from './options.ts';
import { supervise } from './supervise.ts';

/** A component without a process: the test decides when it is ready and when it exits. */
function fake(
  name: string,
  after: string[] = [],
  { moves = [], ...more }: Partial<Component> & { moves?: string[] } = {},
) {
  const events: string[] = [];
  let exit: ((exit: Exit) => void) | null = null;
  let problem: string | null = null;
  const component: Component = {
    name,
    after,
    port: null,
    logFile: `${name}.log`,
    runs: 'always',
    external: false,
    launch: () => {
      events.push('launch');
      moves.push(`launch ${name}`);
      const exited = new Promise<Exit>((resolve) => {
        exit = resolve;
      });
      const stop = () => {
        events.push('stop');
        moves.push(`stop ${name}`);
        exit?.({ clean: true, reason: 'exit code 0' });
        return Promise.resolve();
      };
      return Promise.resolve({ process: null, exited, stop });
    },
    probe: () => Promise.resolve(problem),
    ...more,
  };
  return {
    component,
    events,
    end: (reason: string, clean = false) => exit?.({ clean, reason }),
    setProblem: (reason: string | null) => {
      problem = reason;
    },
  };
}

function start(
  components: Component[],
  findHold: (name: string) => Hold | null = () => null,
  readyDeadlineMs = 5_000,
) {
  let statuses: readonly ComponentStatus[] = [];
  const notes: string[] = [];
  const trail: string[] = [];
  const waiting = new Set<() => void>();
  const supervision = supervise({
    components,
    policy: { initialMs: 1, maxMs: 4, stableMs: 60_000 },
    probeIntervalMs: 5,
    readyDeadlineMs,
    notListeningMsMax: 20,
    clock: systemClock,
    random: seededRandom(1),
    findHold,
    onChange: (next) => {
      for (const status of next) {
        const line = `${status.name} ${status.state}`;
        const before = statuses.find((each) => each.name === status.name);
        if (before?.state !== status.state) trail.push(line);
      }
      statuses = next;
      for (const check of waiting) check();
    },
    note: (component, line) => notes.push(`${component.name}: ${line}`),
  });
  const of = (name: string) => statuses.find((each) => each.name === name);
  const until = (condition: () => boolean) =>
    new Promise<void>((resolve) => {
      const check = () => condition() && waiting.delete(check) && resolve();
      waiting.add(check);
      check();
    });
  const state = (name: string, expected: ComponentState) =>
    until(() => of(name)?.state === expected);
  return { supervision, notes, trail, of, until, state };
}

const { Starting, Running, Waiting, Unready, Done, Off, Stopped, External } = ComponentState;

describe('supervise', () => {
  it('starts dependencies first, and stops them last', async () => {
    const moves: string[] = [];
    const database = fake('database', [], { moves });
    const app = fake('app', ['database'], { moves });
    const stack = start([app.component, database.component]);
    await stack.state('app', Running);
    await stack.supervision.stop();
    expect(moves).toEqual(['launch database', 'launch app', 'stop app', 'stop database']);
    const stops = stack.trail.filter((line) => line.endsWith('stopped'));
    expect(stops).toEqual(['app stopped', 'database stopped']);
  });

  it('waits until dependencies are ready', async () => {
    const database = fake('database');
    database.setProblem('recovering');
    const app = fake('app', ['database']);
    const stack = start([database.component, app.component]);
    await stack.state('app', Waiting);
    expect(stack.of('app')?.reason).toBe('waiting for database');
    expect(app.events).toEqual([]);
    database.setProblem(null);
    await stack.state('app', Running);
    await stack.supervision.stop();
  });

  it('restarts a component that exited, and reports the reason', async () => {
    const app = fake('app');
    const stack = start([app.component]);
    await stack.state('app', Running);
    app.end('killed by SIGKILL');
    await stack.until(() => stack.of('app')?.restarts === 1 && stack.of('app')?.state === Running);
    expect(app.events).toEqual(['launch', 'launch']);
    const line = stack.notes.find((note) => note.includes('restarting in'));
    expect(line).toMatch(/^app: killed by SIGKILL; restarting in 0\.0 s \(restart 1\)$/);
    await stack.supervision.stop();
  });

  it('counts the starts that failed until one succeeds', async () => {
    let launches = 0;
    const app = fake('app');
    const failing = { ...app.component };
    const component: Component = {
      ...failing,
      launch: (signal) => {
        launches += 1;
        if (launches <= 3) return Promise.reject(new Error(`no luck\nand more`));
        return failing.launch(signal, 60_000);
      },
    };
    const stack = start([component]);
    await stack.until(() => stack.of('app')?.startFailures === 3);
    expect(stack.of('app')?.reason).toBe('no luck');
    await stack.state('app', Running);
    expect(stack.of('app')).toMatchObject({ startFailures: 0, restarts: 3, reason: null });
    await stack.supervision.stop();
  });

  it("restarts a component that isn't ready in time", async () => {
    const app = fake('app');
    app.setProblem('still loading');
    const stack = start([app.component], undefined, 0);
    await stack.until(() => (stack.of('app')?.startFailures ?? 0) >= 2);
    expect(stack.of('app')?.reason).toBe('not ready after 0 s: still loading');
    expect(app.events.slice(0, 3)).toEqual(['launch', 'stop', 'launch']);
    await stack.supervision.stop();
  });

  it('gives each launcher the whole deadline, or the longer one of its component', async () => {
    const deadlines: Record<string, number> = {};
    const record = (name: string, readyDeadlineMsMin: number): Component => {
      const { component } = fake(name, [], { readyDeadlineMsMin });
      const launch: Component['launch'] = (signal, deadlineMs) => {
        deadlines[name] = deadlineMs;
        return component.launch(signal, deadlineMs);
      };
      return { ...component, launch };
    };
    const stack = start([record('kinesis', 0), record('build', 3_600_000)], undefined, 900_000);
    await Promise.all([stack.state('kinesis', Running), stack.state('build', Running)]);
    expect(deadlines).toEqual({ kinesis: 900_000, build: 3_600_000 });
    await stack.supervision.stop();
  });

  it("shows a running component that isn't ready, and doesn't stop it", async () => {
    const app = fake('app');
    const stack = start([app.component]);
    await stack.state('app', Running);
    app.setProblem('database is down');
    await stack.state('app', Unready);
    expect(stack.of('app')?.reason).toBe('database is down');
    app.setProblem(null);
    await stack.state('app', Running);
    expect(app.events).toEqual(['launch']);
    await stack.supervision.stop();
  });

  it('restarts a component whose process is running but no longer listens', async () => {
    const app = fake('app');
    const stack = start([app.component]);
    await stack.state('app', Running);
    app.setProblem('/healthcheck: connection refused');
    await stack.until(() => app.events.length === 3);
    app.setProblem(null);
    await stack.state('app', Running);
    expect(app.events).toEqual(['launch', 'stop', 'launch']);
    expect(stack.of('app')?.restarts).toBe(1);
    await stack.supervision.stop();
  });

  it('treats a component that runs once as ready when it has succeeded', async () => {
    const migrations = fake('migrations', [], { runs: 'once' });
    const app = fake('app', ['migrations']);
    const stack = start([migrations.component, app.component]);
    await stack.until(() => migrations.events.length === 1);
    await stack.state('app', Waiting);
    migrations.end('exit code 0', true);
    await stack.state('app', Running);
    expect(stack.of('migrations')?.state).toBe(Done);
    await stack.supervision.stop();
    expect(migrations.events).toEqual(['launch']);
  });

  it('shows the progress of a one-off component until it is done', async () => {
    const build = fake('build', [], { runs: 'once' });
    build.setProblem('31 %');
    const stack = start([build.component]);
    await stack.until(() => stack.of('build')?.reason === '31 %');
    expect(stack.of('build')?.state).toBe(Starting);
    build.setProblem('100 %');
    await stack.until(() => stack.of('build')?.reason === '100 %');
    build.end('exit code 0', true);
    await stack.state('build', Done);
    expect(stack.of('build')?.reason).toBeNull();
    await stack.supervision.stop();
  });

  it('reruns a one-off component if it failed', async () => {
    const migrations = fake('migrations', [], { runs: 'once' });
    const stack = start([migrations.component]);
    await stack.until(() => migrations.events.length === 1);
    migrations.end('exit code 3');
    await stack.until(() => migrations.events.length === 2);
    expect(stack.of('migrations')?.restarts).toBe(1);
    await stack.supervision.stop();
  });

  it("doesn't run a component while it has a hold", async () => {
    let hold: Hold | null = { state: Off, reason: 'not requested' };
    const app = fake('app');
    const stack = start([app.component], () => hold);
    await stack.state('app', Off);
    expect(app.events).toEqual([]);
    hold = null;
    stack.supervision.wake();
    await stack.state('app', Running);
    hold = { state: Off, reason: 'not requested' };
    stack.supervision.wake();
    await stack.state('app', Off);
    expect(app.events).toEqual(['launch', 'stop']);
    await stack.supervision.stop();
  });

  it('stops in the middle of a start', async () => {
    let aborted = false;
    const app = fake('app', [], {
      launch: (signal) =>
        new Promise((_, reject) => {
          signal.addEventListener('abort', () => {
            aborted = true;
            reject(new Error('aborted'));
          });
        }),
    });
    const stack = start([app.component]);
    await stack.state('app', ComponentState.Starting);
    await stack.supervision.stop();
    expect(aborted).toBe(true);
    expect(stack.of('app')?.state).toBe(Stopped);
  });

  it('stops a component whose launch succeeded after the abort', async () => {
    const app = fake('app');
    const component: Component = {
      ...app.component,
      launch: (signal) =>
        new Promise((resolve) => {
          signal.addEventListener('abort', () => resolve(app.component.launch(signal, 60_000)));
        }),
    };
    const stack = start([component]);
    await stack.state('app', ComponentState.Starting);
    await stack.supervision.stop();
    expect(app.events).toEqual(['launch', 'stop']);
  });

  it('marks an external component as external', async () => {
    const stack = start([fake('database', [], { external: true }).component]);
    await stack.state('database', External);
    await stack.supervision.stop();
    expect(stack.trail).toEqual([
      'database starting',
      'database external',
      'database stopping',
      'database stopped',
    ]);
  });
});
