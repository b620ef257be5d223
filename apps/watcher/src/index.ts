/** The watcher as a library, for main.ts and for apps that run several parts in one process. */
export { startWatcher } from './app.ts';
export { settings } from './config.ts';
