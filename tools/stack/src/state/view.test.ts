import { describe, expect, it } from 'vitest';
import { ComponentState, type ComponentStatus } from './state-file.ts';
import { statusView } from './view.ts';

const supervisor = { pid: 10, startTime: 'a' };
const nowMs = 1_000_000;

const status = (name: string, change: Partial<ComponentStatus>): ComponentStatus => ({
  name,
  state: ComponentState.Running,
  process: { pid: 100, startTime: 'b' },
  port: 8000,
  startedAtMs: nowMs - 65_000,
  tookMs: 300,
  restarts: 0,
  startFailures: 0,
  reason: null,
  logFile: '',
  ...change,
});

const view = (components: ComponentStatus[], alivePids = [10, 100]) => {
  return statusView({ supervisor, components }, nowMs, ({ pid }) => alivePids.includes(pid));
};

describe('the status table', () => {
  it('shows every component, aligned', () => {
    const { lines, allHealthy } = view([
      status('api', {}),
      status('migrations', { state: ComponentState.Done, process: null, port: null }),
      status('worker', {
        state: ComponentState.BackingOff,
        process: null,
        port: 8081,
        startedAtMs: null,
        restarts: 3,
        reason: 'exit code 1',
      }),
    ]);
    expect(lines.join('\n')).toMatchInlineSnapshot(`
      "COMPONENT   STATE        PID  PORT  UPTIME  RESTARTS  LAST REASON
      api         running      100  8000  65 s    0         -
      migrations  done         -    -     -       0         -
      worker      backing-off  -    8081  -       3         exit code 1"
    `);
    expect(allHealthy).toBe(false);
  });

  it('is healthy if every component is running, done, external or in the foreground', () => {
    const { Done, External, Foreground, Running } = ComponentState;
    const healthy = [Running, Done, External, Foreground].map((state) => status(state, { state }));
    expect(view(healthy).allHealthy).toBe(true);
  });

  it('is unhealthy while one component is in any other state', () => {
    const { Waiting, Starting, Unready, BackingOff, Off, Stopping, Stopped } = ComponentState;
    for (const state of [Waiting, Starting, Unready, BackingOff, Off, Stopping, Stopped]) {
      expect(view([status('api', {}), status('x', { state })]).allHealthy).toBe(false);
    }
  });

  it('ignores the states of a dead supervisor', () => {
    const all = [status('api', {}), status('worker', { process: { pid: 101, startTime: 'c' } })];
    const { lines, allHealthy } = view(all, [100]);
    expect(allHealthy).toBe(false);
    expect(lines[1]).toMatch(/^api +orphaned +100/);
    expect(lines[2]).toMatch(/^worker +stopped +-/);
    expect(lines.at(-1)).toBe('The supervisor is not running. Orphaned processes: 1.');
  });
});
