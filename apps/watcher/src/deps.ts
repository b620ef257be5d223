/** The dependencies that main.ts or the single pod passes to the watcher. */
import type { KubeClient } from '@windlass/kube';
import type { Health, Lifetime } from '@windlass/lifecycle';
import type { Bus } from '@windlass/nats';
import type { Log, Metrics } from '@windlass/telemetry';
import type { WatcherSettings } from './config.ts';

export type WatcherDeps = {
  readonly settings: Pick<WatcherSettings, 'natsSubjectPrefix' | 'watchNamespace'>;
  readonly bus: Bus;
  readonly kube: KubeClient;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly health: Health;
  readonly lifetime: Lifetime;
};
