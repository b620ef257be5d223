/** The spec of a database, and the operations that change it. Pure. Start with types.ts. */
export { describeSchedule, nextRun } from './backup-schedule.ts';
export {
  hasVersion,
  isOlder,
  newestVersion,
  type Offer,
  parseVersion,
  resolveVersion,
  versionAt,
  versionProblem,
} from './choose-version.ts';
export { missedBackups, missedBackupsMax } from './missed-backups.ts';
export {
  nameLengthMax,
  possibleResourceNames,
  reservedNames,
  resourceNameIn,
  toRequestName,
  toResourceName,
} from './names.ts';
export {
  isAppliedTo,
  isCreation,
  isLarger,
  isSameValue,
  OperationType,
  operationFor,
  type SpecChange,
  storageBytes,
} from './operations.ts';
export {
  quantityForms,
  quantityLengthMax,
  replicasMax,
  type SizeField,
  sizeFormProblem,
} from './sizes.ts';
export * from './types.ts';
export { usualSpec } from './usual-spec.ts';
