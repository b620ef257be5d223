/** The reconciler as a library, for main.ts and the single pod. */
export { startReconciler } from './app.ts';
export { isCommand, runCommand } from './commands.ts';
export { settings } from './config.ts';
