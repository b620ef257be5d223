/** Commands that run to completion in a deployment's pod. Pure. Start with job-spec.ts. */
export { planDatabaseWait } from './database-wait.ts';
export * from './job-result.ts';
export * from './job-spec.ts';
export * from './job-status.ts';
export * from './keep-result.ts';
export * from './suspend-jobs.ts';
