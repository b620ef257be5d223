/** Kills, freezes or keeps down components of the stack. Each function returns how to undo it. */
import type { Random } from '@windlass/base';
import type { FaultContext, Undo } from './fault.ts';

/** Probability of a crash. Otherwise, the process is stopped gracefully, which tests other code. */
const hardProbability = 0.6;
/** The supervisor restarts what should stay down. It is killed again within this time. */
const downPollMs = 100;

/** @param stopSignal for a graceful stop. A process that outlasts the fault is killed. */
export function kill(
  { processes, note }: FaultContext,
  components: readonly string[],
  random: Random,
  stopSignal: 'SIGTERM' | 'SIGINT' = 'SIGTERM',
): Undo {
  const signal = random.chance(hardProbability) ? 'SIGKILL' : stopSignal;
  const signalled = applyToRunning(components, (component) => processes.signal(component, signal));
  note(`${signal} to ${describeProcesses(signalled)}`);
  return () => {
    for (const { component, killIfAlive } of signalled) {
      if (killIfAlive()) note(`${component} didn't stop in time: SIGKILL`);
    }
    return Promise.resolve();
  };
}

export function freeze(
  { processes, note }: FaultContext,
  components: readonly string[],
  longestMs: number,
): Undo {
  const frozen = applyToRunning(components, (component) => processes.freeze(component, longestMs));
  note(`SIGSTOP to ${describeProcesses(frozen)}`);
  return () => {
    for (const { thaw } of frozen) thaw();
    note(`SIGCONT to ${describeProcesses(frozen)}`);
    return Promise.resolve();
  };
}

/** Connections to the components are refused immediately. A frozen component would hang instead. */
export function keepDown({ processes, note }: FaultContext, components: readonly string[]): Undo {
  let kills = 0;
  const strike = () => {
    kills += applyToRunning(components, (component) =>
      processes.signal(component, 'SIGKILL'),
    ).length;
  };
  strike();
  const timer = setInterval(strike, downPollMs);
  const names = components.join(', ');
  note(`SIGKILL to ${names} after each start`);
  return () => {
    clearInterval(timer);
    note(`${names} may start again, after ${kills} kills`);
    return Promise.resolve();
  };
}

/** Leaves out components that aren't running. */
function applyToRunning<Done extends object>(
  components: readonly string[],
  strike: (component: string) => Done | null,
) {
  return components.flatMap((component) => {
    const done = strike(component);
    return done === null ? [] : [{ component, ...done }];
  });
}

function describeProcesses(
  found: readonly { readonly component: string; readonly pid: number }[],
): string {
  const list = found.map(({ component, pid }) => `${component} (pid ${pid})`).join(', ');
  return list === '' ? 'no process (none is running)' : list;
}
