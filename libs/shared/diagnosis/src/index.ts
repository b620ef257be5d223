/** Diagnoses, and the overview of all systems. Pure. Read next: diagnosis.ts, overview.ts. */
export { diagnoseBoundaries } from './boundaries.ts';
export { type Command, type StepSubject, toCommand } from './commands.ts';
export { diagnoseReplication, reportControlPlane } from './control-plane.ts';
export * from './dependencies.ts';
export * from './diagnosis.ts';
export { formatGroupSize, groupProblems, type ProblemGroup } from './groups.ts';
export { type NextStep, type StepAction, stepActions } from './next-step.ts';
export * from './overview.ts';
export { diagnoseRestore, diagnoseUnknownObjects, restoreShownMs } from './recovery.ts';
export { diagnoseRisks, riskNames } from './risks.ts';
export * from './states.ts';
export * from './tile.ts';
