/** The worker as a library, for main.ts and the single pod. */
export { startWorker } from './app.ts';
export { settings } from './config.ts';
