/** The client of the lock manager: locks, semaphores and elections with fencing tokens. */
export type {
  Observation,
  ObservedLeader,
  ObserveOptions,
  WatchItem,
  WatchOptions,
} from './changes.ts';
export { createLockClient, type Lock, type LockClient, type Semaphore } from './client.ts';
export {
  createFencingGuard,
  type FencedGrant,
  type FencingGuard,
} from './fencing-guard.ts';
export type { Released } from './held-lock.ts';
export type { Leadership } from './leadership.ts';
export { LockError, type LockErrorCode } from './lock-error.ts';
export type {
  AcquireOptions,
  ElectOptions,
  LockClientOptions,
  PermitOptions,
  WaitOptions,
} from './options.ts';
export type {
  ForceReleaseOptions,
  ListOptions,
  LockPage,
  LockReading,
} from './reads.ts';
export type { TlsOptions } from './tls.ts';
export type { HolderView, LockEvent, LockModeName, LockView, WaiterView } from './views.ts';
