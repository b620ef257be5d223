import {
  defineSettings,
  httpSettings,
  type InferSettings,
  kubeSettings,
  lifecycleSettings,
  natsSettings,
  setting,
  telemetrySettings,
} from '@windlass/config';

/** All settings of the watcher. No other file reads its environment. */
export const settings = defineSettings(
  'watcher',
  'Watches the Deployments and databases that Windlass manages, and publishes the names of changed ones.',
  {
    ...httpSettings({ port: 8082 }),
    ...natsSettings,
    ...kubeSettings,
    ...telemetrySettings,
    ...lifecycleSettings,
    watchNamespace: setting.string({
      env: 'WATCH_NAMESPACE',
      optional: true,
      description: 'Watches only this namespace; unset: all namespaces.',
    }),
  },
);

export type WatcherSettings = InferSettings<typeof settings>;

/** How often the whole list is read again, to find changes that the watch has missed. */
export const relistMs = 300_000;
/** Changes of one Deployment within this time are combined into one message. */
export const coalesceMs = 10;
