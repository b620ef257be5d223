/** A frozen copy of the planner before the three-way merge, for ../../oracle.test.ts. */
export * from '../../../spec/index.ts';
export { toDeployment } from './deployment-manifest.ts';
export { everyField } from './every-field.ts';
export {
  containerOf,
  foreignInitParts,
  foreignParts,
  isSameInit,
  keptMount,
  keptVolume,
  type RunningFields,
  readRunningFields,
} from './running-fields.ts';
