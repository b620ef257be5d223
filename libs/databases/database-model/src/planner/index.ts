/** Plans each check of a database for the worker, and the API's dry runs. Pure. Start with plan-check.ts. */
export { type Failure, type LogSource, type Read, toReadKey } from '../cluster/snapshot.ts';
export type { ClusterWrite } from '../cluster/writes.ts';
export type { CheckInput, LeasedDatabase, LeasedOperation } from '../operations/steps/context.ts';
export type { DatabaseUpdate, EarlyStart, Evidence, OperationProgress, Plan } from './plan.ts';
export { planCheck, planRetry } from './plan-check.ts';
export { type DryRunInput, type DryRunVerdict, planDryRun } from './plan-dry-run.ts';
export { reportRestarts } from './update.ts';
