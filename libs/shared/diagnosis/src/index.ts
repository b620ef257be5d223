/** Diagnoses, and the overview of all systems. Pure. Read next: diagnosis.ts, overview.ts. */
export { diagnoseBoundaries } from './boundaries.ts';
export { diagnoseReplication, reportControlPlane } from './control-plane.ts';
export * from './diagnosis.ts';
export * from './overview.ts';
export { diagnoseRestore, diagnoseUnknownObjects, restoreShownMs } from './recovery.ts';
export * from './states.ts';
export * from './tile.ts';
