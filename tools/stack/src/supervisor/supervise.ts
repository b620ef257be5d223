/**
 * Keeps components running. Starts them in the order of their dependencies, waits until each is
 * ready, restarts those that exit, and stops everything in reverse order.
 *
 * Each component has its own loop, in keep-running.ts. The loops share only the statuses here, and
 * each loop changes only its own status.
 */
import { ComponentState, type ComponentStatus } from '../state/state-file.ts';
import { createChanges } from './changes.ts';
import type { Component } from './component.ts';
import { keepRunning } from './keep-running.ts';
import type { SuperviseOptions } from './options.ts';

export type Supervision = {
  /** Checks the holds again. */
  readonly wake: () => void;
  /** Stops everything. Resolves when all loops have finished. */
  readonly stop: () => Promise<void>;
};

const readyStates: ReadonlySet<ComponentState> = new Set([
  ComponentState.Running,
  ComponentState.Unready,
  ComponentState.Done,
  ComponentState.External,
]);

export function supervise(options: SuperviseOptions): Supervision {
  const { components, onChange } = options;
  const statuses = new Map(components.map((each) => [each.name, firstStatus(each)]));
  const live = new Set(components.map((each) => each.name));
  const changes = createChanges();
  let stopping = false;

  const isReady = (name: string) => {
    const status = statuses.get(name);
    return status !== undefined && readyStates.has(status.state);
  };
  const loops = components.map(async (component) => {
    const dependents = components.filter((each) => each.after.includes(component.name));
    await keepRunning(component, {
      ...options,
      changes,
      isStopping: () => stopping,
      missing: () => component.after.filter((name) => !isReady(name)),
      dependentsLive: () => dependents.some((each) => live.has(each.name)),
      update: (change) => {
        const before = statuses.get(component.name) ?? firstStatus(component);
        statuses.set(component.name, { ...before, ...change });
        onChange([...statuses.values()]);
        changes.notify();
      },
    });
    live.delete(component.name);
    changes.notify();
  });

  return {
    wake: () => changes.notify(),
    stop: async () => {
      stopping = true;
      changes.notify();
      await Promise.all(loops);
    },
  };
}

function firstStatus(component: Component): ComponentStatus {
  return {
    name: component.name,
    state: ComponentState.Waiting,
    process: null,
    port: component.port,
    startedAtMs: null,
    tookMs: null,
    restarts: 0,
    startFailures: 0,
    reason: null,
    logFile: component.logFile,
  };
}
