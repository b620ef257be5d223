/** The command that must succeed before pods with a new image start. Pure. Start with next-step.ts. */
export * from './next-step.ts';
export * from './plan-release.ts';
export type { ReleaseCommandRecord } from './record.ts';
