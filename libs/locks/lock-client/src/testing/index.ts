/** For tests and tools: clients for real lock managers, and hooks for simulated ones. */

// To run clients in simulated time, on a simulated network.
export { assembleClient } from '../client.ts';
export { toErrorCode } from '../lock-error.ts';
export type { SessionStream, StreamListener } from '../runtime.ts';
export type { Transport } from '../transport.ts';
export { HostileClient, type HostileReply } from './hostile-client.ts';
export { isValid, type LockNodes, lockNodes } from './lock-nodes.ts';
export { useLocks } from './lock-users.ts';
export { nodeClients } from './node-clients.ts';
export { openPlainSession } from './plain-session.ts';
export * from './session.ts';
// To use real lock managers under faults.
export { skipOutages } from './skip-outages.ts';
export { startLockWorkload } from './workload.ts';
