/** The reconciler as a library, for main.ts and for apps that run several parts in one process. */
export { startReconciler } from './app.ts';
export { isCommand, runCommand } from './commands.ts';
export { settings } from './config.ts';
