/** Decides whether a running Deployment can be adopted, and reads it as a spec. Pure. Start with check-adoption.ts. */
export { type AdoptionRejection, checkAdoption } from './check-adoption.ts';
export { checkAdopter } from './namespace.ts';
export { readOwnSpec } from './read-own-spec.ts';
export { checkSelectorLabels } from './selector-labels.ts';
export { findManagingTool, Tool, toolTitles } from './tools.ts';
