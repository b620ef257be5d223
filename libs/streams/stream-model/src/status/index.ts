/** What the API knows about the consumers. Read next: application.ts, findings.ts. */
export { workerStates } from './application.ts';
export { diagnoseStreams, presentStreams, reportStreams, type Streams } from './present.ts';
export { WorkerRegistry } from './registry.ts';
export type { WorkerStatus } from './types.ts';
