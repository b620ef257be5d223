/**
 * The common part of all apps after the settings are loaded: sets up log, metrics and tracing,
 * starts the app, and shuts down in order. An app's main.ts only adds settings and connections.
 */
import { followSecretFiles } from '@windlass/config';
import {
  createLog,
  createMetrics,
  type Log,
  type LogOptions,
  type Metrics,
  startTracing,
} from '@windlass/telemetry';
import type { Lifetime } from './lifetime.ts';
import { runApp } from './run-app.ts';

/** The app's `telemetrySettings` and `lifecycleSettings` from @windlass/config. */
export type BootSettings = {
  readonly logLevel: LogOptions['level'];
  readonly logFormat: LogOptions['format'];
  readonly otlpEndpoint: string | null;
  readonly shutdownGraceMs: number;
};

/** Passed to an app when it starts. */
export type AppContext<Settings extends BootSettings> = {
  /** Name of the app in logs, metrics and connections. */
  readonly app: string;
  readonly settings: Settings;
  readonly lifetime: Lifetime;
  readonly log: Log;
  readonly metrics: Metrics;
};

/**
 * Runs an app until it is stopped. See `runApp` for the exit codes.
 *
 * @param start connects and starts everything, and registers a stop function for each component.
 *   Resolves when the app is serving. Tracing stops after all components.
 */
export async function bootApp<Settings extends BootSettings>(
  app: string,
  settings: Settings,
  start: (context: AppContext<Settings>) => Promise<void>,
): Promise<void> {
  const metrics = createMetrics(app);
  const help = "Log lines that were dropped, because standard output wasn't read in time.";
  const dropped = metrics.counter('log_lines_dropped_total', help);
  const onDropped = (lines: number) => dropped.inc(lines);
  const log = createLog({ app, level: settings.logLevel, format: settings.logFormat, onDropped });
  await runApp({
    name: app,
    log,
    graceMs: settings.shutdownGraceMs,
    start: async (lifetime) => {
      lifetime.onStop('secrets', followSecretFiles(settings, log));
      const tracing = await startTracing({ app, otlpEndpoint: settings.otlpEndpoint });
      lifetime.onStop('tracing', tracing.stop);
      await start({ app, settings, lifetime, log, metrics });
    },
  });
}
