/** The status of the lock manager, for users. Pure. Read next: cluster-view.ts, problems.ts. */
export * from './cluster-view.ts';
export { describeLongestContended, diagnoseLock, type ScopedLock } from './contention.ts';
export * from './lock-view.ts';
export {
  type History,
  type LockCluster,
  presentCluster,
  reportLocks,
  updateHistory,
} from './problems.ts';
