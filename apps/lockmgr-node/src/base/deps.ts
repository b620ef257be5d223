/** The dependencies that main.ts creates at startup. */
import type { Health, Lifetime } from '@windlass/lifecycle';
import type { Log, Metrics } from '@windlass/telemetry';
import { type LockmgrSettings } from './settings.ts';

export type LockmgrDeps = {
  readonly settings: LockmgrSettings;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly health: Health;
  readonly lifetime: Lifetime;
};
