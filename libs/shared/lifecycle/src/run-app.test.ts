import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';

type Run = {
  readonly process: ChildProcess;
  /** Resolves when an event with this name was logged. */
  readonly seen: (msg: string) => Promise<void>;
  readonly end: Promise<{ readonly code: number | null; readonly events: readonly string[] }>;
  readonly entries: readonly Record<string, unknown>[];
};

/**
 * Runs an app in a new process. `start` is a script that can use `lifetime` and `log`. The log is as
 * simple as possible, because loading the real one would take most of the time.
 */
function runScript(start: string, graceMs = 10_000): Run {
  const source = `
    import { writeSync } from 'node:fs';
    import { runApp } from ${JSON.stringify(new URL('run-app.ts', import.meta.url).href)};
    const event = (level) => (msg, { error, ...fields } = {}) =>
      writeSync(1, JSON.stringify({ level, msg, error: error?.message, ...fields }) + '\\n');
    const [debug, info, warn, error] = ['debug', 'info', 'warn', 'error'].map(event);
    const log = { debug, info, warn, error, flush: () => undefined };
    const serving = setInterval(() => undefined, 1_000);
    await runApp({ name: 'demo', log, graceMs: ${graceMs}, start: async (lifetime) => { ${start} } });
  `;
  const child = spawn(process.execPath, ['--input-type=module', '-e', source], {
    cwd: new URL('.', import.meta.url),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const entries: Record<string, unknown>[] = [];
  const waiting = new Map<string, () => void>();
  let rest = '';
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      const entry: Record<string, unknown> = JSON.parse(line);
      entries.push(entry);
      waiting.get(String(entry['msg']))?.();
    }
  });
  return {
    process: child,
    entries,
    seen: (msg) =>
      entries.some((entry) => entry['msg'] === msg)
        ? Promise.resolve()
        : new Promise((resolve) => waiting.set(msg, resolve)),
    end: once(child, 'close').then(([code]) => ({
      code,
      events: entries.map((entry) => String(entry['msg'])),
    })),
  };
}

const hooks = `
  lifetime.signal.addEventListener('abort', () => log.info('signal_aborted'));
  lifetime.onStop('first', () => log.info('first_stopped'));
  lifetime.onStop('second', async () => { await null; log.info('second_stopped'); });
`;
const orderly = [
  'app_stopping',
  'signal_aborted',
  'second_stopped',
  'first_stopped',
  'app_stopped',
];

/** On an overloaded machine, a process can take 30 s to start. */
describe('runApp', { timeout: 100_000 }, () => {
  it.each(['SIGTERM', 'SIGINT'] as const)(
    'stops in reverse order on %s, and exits with 0',
    async (signal) => {
      const run = runScript(hooks);
      await run.seen('app_started');
      run.process.kill(signal);
      expect(await run.end).toEqual({ code: 0, events: ['app_started', ...orderly] });
    },
  );

  it('opens no debugger on SIGUSR1', async () => {
    const run = runScript(`
      const { url } = await import('node:inspector');
      lifetime.onStop('check', () => log.info(url() ?? 'no_debugger'));`);
    await run.seen('app_started');
    run.process.kill('SIGUSR1');
    await run.seen('signal_ignored');
    run.process.kill('SIGTERM');
    expect((await run.end).events).toContain('no_debugger');
  });

  it('exits immediately on a second signal', async () => {
    const run = runScript(
      `lifetime.onStop('slow', () => new Promise(() => log.error('hook_runs')));`,
    );
    await run.seen('app_started');
    run.process.kill('SIGTERM');
    await run.seen('hook_runs');
    run.process.kill('SIGTERM');
    expect(await run.end).toMatchObject({ code: 143 });
    expect(run.entries.at(-1)).toMatchObject({ msg: 'app_stopped_at_once', running_hook: 'slow' });
  });

  it('exits with 1 after the grace period, and logs the hook that took too long', async () => {
    const run = runScript(`lifetime.onStop('slow', () => new Promise(() => undefined));`, 50);
    await run.seen('app_started');
    run.process.kill('SIGTERM');
    expect(await run.end).toMatchObject({ code: 1 });
    expect(run.entries.at(-1)).toMatchObject({
      msg: 'app_stop_deadline_exceeded',
      running_hook: 'slow',
    });
  });

  it('logs a failed start once, stops all started components, and exits with 1', async () => {
    const run = runScript(`${hooks} throw new Error('no database');`);
    const { code, events } = await run.end;
    expect(code).toBe(1);
    expect(events).toEqual(['app_start_failed', ...orderly.slice(1)]);
    expect(run.entries[0]).toMatchObject({ level: 'error', error: 'no database' });
  });

  it('shuts down in order, and exits with 1, if a component fails', async () => {
    const run = runScript(`${hooks} setTimeout(() => lifetime.fail(new Error('relay died')), 1);`);
    const { code, events } = await run.end;
    expect(code).toBe(1);
    expect(events).toEqual(['app_started', 'app_part_failed', ...orderly.slice(1)]);
  });

  it('runs the other hooks if one fails, and still exits with 0', async () => {
    const run = runScript(
      `${hooks} lifetime.onStop('bad', () => { throw new Error('bad hook'); });`,
    );
    await run.seen('app_started');
    run.process.kill('SIGTERM');
    const { code, events } = await run.end;
    expect(code).toBe(0);
    expect(events).toEqual(['app_started', ...orderly.toSpliced(2, 0, 'stop_hook_failed')]);
  });

  it('waits for the start to react to the signal before it stops', async () => {
    const run = runScript(`
      log.error('start_waits');
      await new Promise((resolve) => lifetime.signal.addEventListener('abort', () => setTimeout(resolve, 20)));
      lifetime.onStop('late', () => log.info('late_stopped'));
    `);
    await run.seen('start_waits');
    run.process.kill('SIGTERM');
    expect(await run.end).toEqual({
      code: 0,
      events: ['start_waits', 'app_stopping', 'late_stopped', 'app_stopped'],
    });
  });

  it.each([
    ['an exception', `setTimeout(() => { throw new Error('not caught'); }, 1);`],
    ['a rejection', `setTimeout(() => void Promise.reject(new Error('not caught')), 1);`],
  ])('logs %s once if it is not caught, and exits with 1', async (_, start) => {
    const run = runScript(start);
    const { code, events } = await run.end;
    expect(code).toBe(1);
    expect(events).toEqual(['app_started', 'app_crashed']);
    expect(run.entries[1]).toMatchObject({ error: 'not caught' });
  });
});
