/** The watcher as a library, for main.ts and the single pod. */
export { startWatcher } from './app.ts';
export { settings } from './config.ts';
