/** The API server as a library, for main.ts and for the single pod. */
export { startApi } from './app.ts';
export { settings } from './config.ts';
export { connectApi } from './connect.ts';
