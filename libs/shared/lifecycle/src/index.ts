/** Startup, shutdown, health, loops and deadlines. Read next: boot-app.ts, run-app.ts, loop.ts. */
export { type Batcher, createBatcher } from './batcher.ts';
export { type AppContext, type BootSettings, bootApp } from './boot-app.ts';
export { startComponent } from './component.ts';
export { withDeadline } from './deadline.ts';
export { createDueWork, type DueWork, type OwnTasks, type Task } from './due-work.ts';
export { createHealth, type Health, type HealthReport } from './health.ts';

export type { Lifetime, StopHook } from './lifetime.ts';
export { findListenOptions, getListeningPort, type Listeners, openListeners } from './listeners.ts';
export { type Loop, type Round, runLoop, startLoops } from './loop.ts';
export { superviseLoop } from './supervise.ts';
