/** Finds the releases that a rollback goes back past. */
import { readRestored } from '@windlass/deployment-model';
import { findDataWarning } from '@windlass/deployment-model/diagnosis';
import type { DeploymentDeps } from './dependencies.ts';
import type { Outcome } from './errors.ts';

/** Returns the field for the response, or no field if there is nothing to warn about. */
export async function warnAboutData({ requests, nowMs }: DeploymentDeps, outcome: Outcome) {
  if (!('request' in outcome)) return {};
  const { request } = outcome;
  // An accepted rollback is in the history, with its target.
  const { spec, patch } = outcome.kind === 'planned' ? outcome.change : { ...request, patch: null };
  const target = { revision: readRestored(patch)?.revision ?? request.revision, image: spec.image };
  const dataWarning = findDataWarning(await requests.listReleases(request), target, nowMs());
  return dataWarning === null ? {} : { dataWarning };
}
