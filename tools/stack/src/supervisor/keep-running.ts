/**
 * The lifecycle of one component under the supervisor:
 *
 *   waiting → starting → running ⇄ unready
 *                │          │
 *                └──────────┴→ backing-off → waiting …
 *
 * A component with a hold stays in `foreground` or `off`. A stopped one ends in `stopped`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ComponentState, type ComponentStatus } from '../state/state-file.ts';
import { errorMessage } from '../system-errors.ts';
import type { Changes } from './changes.ts';
import { type Component, connectionRefused, type Exit, type Instance } from './component.ts';
import type { SuperviseOptions } from './options.ts';
import { afterExit, noFailures } from './restart-policy.ts';

/** How often a starting component is probed. This is also the precision of its start-up time. */
const startProbeIntervalMs = 50;

export type KeepContext = Omit<SuperviseOptions, 'components' | 'onChange'> & {
  readonly changes: Changes;
  readonly isStopping: () => boolean;
  /** Names of the components that it needs and that aren't ready. */
  readonly missing: () => readonly string[];
  /** True while a component that needs it still runs. */
  readonly dependentsLive: () => boolean;
  readonly update: (change: Partial<ComponentStatus>) => void;
};

/** How one run of the component ended. */
type RunOutcome =
  | { readonly kind: 'halted' }
  | { readonly kind: 'done' }
  | { readonly kind: 'failed'; readonly reason: string; readonly readyForMs: number | null };

/** Keeps the component running until the supervisor stops. Resolves when the component is gone. */
export async function keepRunning(component: Component, context: KeepContext): Promise<void> {
  const { changes, isStopping, findHold, update, note, policy, random } = context;
  let history = noFailures;
  let starts = 0;

  while (!isStopping()) {
    await waitUntilStartable(component, context);
    if (isStopping()) break;

    const outcome = await runOnce(component, context, starts);
    if (outcome.kind === 'halted') continue;
    if (outcome.kind === 'done') {
      await changes.until(isStopping);
      break;
    }
    starts += 1;
    const next = afterExit(history, outcome.readyForMs, policy, random);
    history = next.history;
    update({
      state: ComponentState.BackingOff,
      process: null,
      startedAtMs: null,
      tookMs: null,
      startFailures: history.startFailures,
      reason: outcome.reason,
    });
    const afterSeconds = (next.delayMs / 1_000).toFixed(1);
    note(component, `${outcome.reason}; restarting in ${afterSeconds} s (restart ${starts})`);
    await raceAbort(
      context,
      () => isStopping() || findHold(component.name) !== null,
      (signal) => sleep(next.delayMs, undefined, { signal }),
    );
  }
  await changes.until(() => !context.dependentsLive());
  update({ state: ComponentState.Stopped, process: null, startedAtMs: null });
}

/** Waits until everything it needs is ready and it has no hold. */
async function waitUntilStartable(component: Component, context: KeepContext): Promise<void> {
  const { changes, isStopping, missing, findHold, update } = context;
  let shown = '';
  await changes.until(() => {
    const hold = findHold(component.name);
    const needs = missing();
    const reason = hold?.reason ?? (needs.length > 0 ? `waiting for ${needs.join(', ')}` : '');
    if (isStopping() || reason === '') return true;
    if (reason !== shown) {
      shown = reason;
      const state = hold?.state ?? ComponentState.Waiting;
      // Deferred, because this runs within a notification.
      queueMicrotask(() => shown === reason && update({ state, reason, process: null }));
    }
    return false;
  });
  shown = '';
}

/** Starts the component, and watches it until it exits. */
async function runOnce(
  component: Component,
  context: KeepContext,
  restarts: number,
): Promise<RunOutcome> {
  const { clock, update, note } = context;
  const startedMs = clock.monotonicMs();
  const halted = () => context.isStopping() || context.findHold(component.name) !== null;
  const readyDeadlineMs = getReadyDeadlineMs(component, context);
  update({
    state: ComponentState.Starting,
    startedAtMs: clock.nowMs(),
    tookMs: null,
    restarts,
    reason: null,
  });
  let instance: Instance;
  try {
    instance = await abortable(context, halted, (signal) =>
      component.launch(signal, readyDeadlineMs),
    );
  } catch (error) {
    if (halted()) return { kind: 'halted' };
    return { kind: 'failed', reason: firstLine(errorMessage(error)), readyForMs: null };
  }
  update({ process: instance.process });
  if (instance.process !== null) note(component, `started, pid ${instance.process.pid}`);

  const exit = instance.exited;
  const becameReady = await untilReady(component, exit, context, halted);
  if (becameReady.kind === 'halted') return halt(instance, context);
  if (becameReady.kind === 'late') {
    await instance.stop();
    const reason = `not ready after ${readyDeadlineMs / 1_000} s: ${becameReady.reason}`;
    return { kind: 'failed', reason, readyForMs: null };
  }
  const tookMs = Math.round(clock.monotonicMs() - startedMs);
  if (becameReady.kind === 'exited') {
    if (component.runs === 'always' || !becameReady.exit.clean) {
      return { kind: 'failed', reason: becameReady.exit.reason, readyForMs: null };
    }
    update({
      state: ComponentState.Done,
      process: null,
      tookMs,
      startFailures: 0,
      reason: null,
    });
    note(component, `done after ${tookMs} ms`);
    return { kind: 'done' };
  }
  const state = component.external ? ComponentState.External : ComponentState.Running;
  update({ state, tookMs, startFailures: 0 });
  note(component, `ready after ${tookMs} ms`);
  const readyMs = clock.monotonicMs();
  const failure = await watch(component, exit, context, halted);
  if (failure === null) return halt(instance, context);
  if (failure.isNotListening === true) await instance.stop();
  return { kind: 'failed', reason: failure.reason, readyForMs: clock.monotonicMs() - readyMs };
}

function getReadyDeadlineMs({ readyDeadlineMsMin = 0 }: Component, context: KeepContext): number {
  return Math.max(readyDeadlineMsMin, context.readyDeadlineMs);
}

/** Launchers append the end of the log to their errors. The log already has it. */
function firstLine(text: string): string {
  return text.split('\n', 1)[0] ?? '';
}

/** Stops the component. If everything is stopping, waits first for the components that need it. */
async function halt(instance: Instance, context: KeepContext): Promise<RunOutcome> {
  const { changes, isStopping, dependentsLive, update } = context;
  if (isStopping()) await changes.until(() => !dependentsLive());
  update({ state: ComponentState.Stopping });
  await instance.stop();
  update({ process: null, startedAtMs: null });
  return { kind: 'halted' };
}

type Readiness =
  | { readonly kind: 'ready' | 'halted' }
  | { readonly kind: 'exited'; readonly exit: Exit }
  | { readonly kind: 'late'; readonly reason: string };

async function untilReady(
  component: Component,
  exit: Promise<Exit>,
  context: KeepContext,
  halted: () => boolean,
): Promise<Readiness> {
  const deadlineMs = context.clock.monotonicMs() + getReadyDeadlineMs(component, context);
  const probing = async (signal: AbortSignal): Promise<Readiness> => {
    // A component that runs once is ready when it exits. Until then, its probe reports the
    // progress.
    const isOnce = component.runs === 'once';
    const intervalMs = isOnce ? context.probeIntervalMs : startProbeIntervalMs;
    let lastResult: string | null = null;
    while (!signal.aborted) {
      const result = await component.probe(signal);
      if (isOnce && result !== lastResult) context.update({ reason: result });
      lastResult = result;
      if (result === null && !isOnce) return { kind: 'ready' };
      if (context.clock.monotonicMs() >= deadlineMs) {
        return { kind: 'late', reason: result ?? 'still running' };
      }
      await sleep(intervalMs, undefined, { signal });
    }
    return { kind: 'halted' };
  };
  const exited = exit.then((value): Readiness => ({ kind: 'exited', exit: value }));
  const outcome = await raceAbort(context, halted, (signal) =>
    Promise.race([exited, probing(signal)]),
  );
  return outcome ?? { kind: 'halted' };
}

/** `isNotListening`: the process is still running, but nothing listens on its port. */
type Failure = Exit & { readonly isNotListening?: true };

/**
 * Probes the running component. Returns how it failed, or null if it has to stop. If its port
 * refuses connections for too long, returns the reason to restart it.
 */
async function watch(
  component: Component,
  exit: Promise<Exit>,
  context: KeepContext,
  halted: () => boolean,
): Promise<Failure | null> {
  const good = component.external ? ComponentState.External : ComponentState.Running;
  const { clock, notListeningMsMax } = context;
  const probing = async (signal: AbortSignal): Promise<Failure | null> => {
    let shown: string | null = null;
    let lastListeningMs = clock.monotonicMs();
    while (!signal.aborted) {
      await sleep(context.probeIntervalMs, undefined, { signal });
      const reason = await component.probe(signal);
      if (component.external || reason?.endsWith(connectionRefused) !== true) {
        lastListeningMs = clock.monotonicMs();
      } else if (clock.monotonicMs() - lastListeningMs >= notListeningMsMax) {
        return { clean: false, reason, isNotListening: true };
      }
      if (signal.aborted || reason === shown) continue;
      shown = reason;
      context.update({ state: reason === null ? good : ComponentState.Unready, reason });
      context.note(component, reason === null ? 'ready again' : `not ready: ${reason}`);
    }
    return null;
  };
  return raceAbort(context, halted, (signal) => Promise.race([exit, probing(signal)]));
}

/**
 * Runs the work until it settles or the condition holds. In the second case, returns null and
 * abandons the work.
 */
async function raceAbort<Value>(
  context: Pick<KeepContext, 'changes'>,
  condition: () => boolean,
  work: (signal: AbortSignal) => Promise<Value>,
): Promise<Value | null> {
  return abortable(context, condition, (signal) => {
    const interrupted = new Promise<null>((resolve) => {
      signal.addEventListener('abort', () => resolve(null), { once: true });
    });
    // The order matters: an abort also makes the work reject, and null must win.
    return Promise.race([interrupted, work(signal)]);
  });
}

/**
 * Runs the work with a signal that aborts when the condition holds, and settles as the work does.
 * At the end, the signal is always aborted, so that no timer or request is left.
 */
async function abortable<Value>(
  context: Pick<KeepContext, 'changes'>,
  condition: () => boolean,
  work: (signal: AbortSignal) => Promise<Value>,
): Promise<Value> {
  const controller = new AbortController();
  let settled = false;
  void context.changes.until(() => settled || condition()).then(() => controller.abort());
  try {
    return await work(controller.signal);
  } finally {
    settled = true;
    context.changes.notify();
  }
}
