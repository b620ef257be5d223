/** Decides whether a running Deployment can be adopted, and reads it as a spec. Pure. Start with check-adoption.ts. */
export { type AdoptionRefusal, checkAdoption } from './check-adoption.ts';
export { adoptionNamespaceViolations } from './namespace.ts';
export { podSecretNames } from './pod-secrets.ts';
export { readOwnSpec } from './read-own-spec.ts';
export { selectorLabelProblems } from './selector-labels.ts';
export { managingTool, Tool, toolTitles } from './tools.ts';
