/**
 * The lifecycle of a process: start, run, stop.
 *
 *   starting ──started──▶ running ──signal, fail──▶ stopping ──hooks done──▶ exit 0 (1 after fail)
 *      │ throws                                        │ grace over, second signal
 *      └──────────▶ stopping, exit 1                   └──▶ exit immediately
 */

import { constants } from 'node:os';
import { raceDeadline } from '@windlass/base';
import type { Log } from '@windlass/telemetry';
import { createStopHooks, type Lifetime } from './lifetime.ts';

export type RunAppOptions = {
  readonly name: string;
  readonly log: Log;
  /** Time for the whole shutdown, including an unfinished start. Then the process exits anyway. */
  readonly graceMs: number;
  /** Starts everything, and registers the stop hooks. Resolves when the app is serving. */
  readonly start: (lifetime: Lifetime) => Promise<void>;
};

const stopSignals = ['SIGTERM', 'SIGINT'] as const;

/**
 * Runs an app until it is stopped, and exits. Exit codes: 0 after a signal and a clean stop; 1 if
 * the start or a component failed, the grace period ran out, or an error was uncaught; 128 + the
 * signal's number after a second signal.
 */
export async function runApp(options: RunAppOptions): Promise<void> {
  const { name, log, graceMs } = options;
  const controller = new AbortController();
  const hooks = createStopHooks();
  const stopRequested = Promise.withResolvers<{ readonly exitCode: 0 | 1 }>();

  const exit = (exitCode: number): never => {
    log.flush();
    process.exit(exitCode);
  };
  const requestStop = (exitCode: 0 | 1): void => {
    stopRequested.resolve({ exitCode });
    controller.abort();
  };
  let signals = 0;
  const onSignal = (signal: (typeof stopSignals)[number]): void => {
    signals += 1;
    if (signals > 1) {
      log.warn('app_stopped_at_once', { name, signal, running_hook: hooks.running() });
      exit(128 + constants.signals[signal]);
    }
    log.info('app_stopping', { name, signal, grace_ms: graceMs });
    requestStop(0);
  };
  const onUncaught = (error: unknown, origin: string): void => {
    log.error('app_crashed', { name, origin, error });
    exit(1);
  };

  for (const signal of stopSignals) process.on(signal, onSignal);
  // Without a listener, Node.js opens its debugger, which every user of the machine can reach.
  process.on('SIGUSR1', (signal) => log.info('signal_ignored', { name, signal }));
  process.on('uncaughtException', onUncaught);
  process.on('unhandledRejection', (reason) => onUncaught(reason, 'unhandledRejection'));

  const lifetime: Lifetime = {
    signal: controller.signal,
    onStop: hooks.add,
    fail: (error) => {
      if (controller.signal.aborted) {
        log.warn('app_part_failed_while_stopping', { name, error });
        return;
      }
      log.error('app_part_failed', { name, error });
      requestStop(1);
    },
  };
  const started = startApp(lifetime, options, requestStop);
  const { exitCode } = await stopRequested.promise;
  const stopped = started.then(() => hooks.run(log)).then(() => 'stopped' as const);
  const outcome = await raceDeadline(stopped, graceMs, () => 'late');
  if (outcome !== 'stopped') {
    log.error('app_stop_deadline_exceeded', { name, running_hook: hooks.running() });
    exit(1);
  }
  log.info('app_stopped', { name });
  exit(exitCode);
}

/** Starts the app. Never rejects: failures are logged here, and nowhere else. */
async function startApp(
  lifetime: Lifetime,
  { name, log, start }: RunAppOptions,
  requestStop: (exitCode: 0 | 1) => void,
): Promise<void> {
  try {
    await start(lifetime);
    if (!lifetime.signal.aborted) log.info('app_started', { name });
  } catch (error) {
    if (lifetime.signal.aborted) log.warn('app_start_interrupted', { name, error });
    else log.error('app_start_failed', { name, error });
    requestStop(1);
  }
}
