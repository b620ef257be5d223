import { settings as api } from '@windlass/app-api';
import { settings as reconciler } from '@windlass/app-reconciler';
import { settings as watcher } from '@windlass/app-watcher';
import { settings as worker } from '@windlass/app-worker';
import { defineSettings, type InferSettings } from '@windlass/config';

/** The settings of all four apps, without duplicates. Port and rules are those of the API. */
export const settings = defineSettings(
  'single-pod',
  'API, worker, watcher and reconciler in one process. You can run several: only one of them reconciles.',
  { ...reconciler.settings, ...watcher.settings, ...worker.settings, ...api.settings },
  { refine: () => api.rules },
);

export type SinglePodSettings = InferSettings<typeof settings>;
