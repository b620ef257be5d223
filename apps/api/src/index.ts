/** The API server as a library, for main.ts and for apps that run several parts in one process. */
export { startApi } from './app.ts';
export { settings } from './config.ts';
