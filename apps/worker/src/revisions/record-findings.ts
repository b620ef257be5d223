/**
 * Saves the drift and the warnings that a deployment has after a revision. This happens before the
 * revision finishes, so that a waiting client sees what its change has repaired, and what remains.
 */

import type { DeploymentState } from '@windlass/deployment-cluster';
import {
  databaseNames,
  dependentRows,
  listEarlyReferences,
  listReferences,
  operationProperties,
  type Warning,
} from '@windlass/deployment-model';
import type { Planned, PrepareDeps } from './prepare-change.ts';
import type { Sent } from './send-calls.ts';

export type FindingsDeps = Pick<PrepareDeps, 'recordFound'> & {
  /** Finds the drift in this state, and saves it with the warnings on the deployment's row. */
  readonly saveDrift: (afterwards: DeploymentState, lasting: readonly Warning[]) => Promise<void>;
};

export async function recordFindings(
  { recordFound, saveDrift }: FindingsDeps,
  planned: Planned,
  { written, dependents }: Sent,
): Promise<void> {
  const { change, state, lasting } = planned;
  if (operationProperties[change.operation].isRemoval) return;

  // A new deployment has no row yet on which its warnings could be saved.
  const isCreated = state.deployment === null && written !== null;
  const awaitsAddress = change.spec.service?.type === 'LoadBalancer';
  if (isCreated && (lasting.length > 0 || awaitsAddress)) await recordFound(written);

  // Most revisions have nothing to save or to clear, and skip the query.
  if (awaitsAddress || mayHaveDrift(planned) || mayHaveWarnings(planned)) {
    await saveDrift({ ...state, deployment: written ?? state.deployment, dependents }, lasting);
  }
}

/** An existing deployment has drift if a change has stopped halfway, or in its dependent objects. */
function mayHaveDrift({ change: { spec, applied }, state }: Planned): boolean {
  if (applied === null) return state.deployment !== null;
  // The unexpected revision may have had other dependent objects.
  if (state.unexpectedSpec !== undefined) return true;
  return dependentRows.some(({ field }) => Boolean(spec[field] ?? applied.spec[field]));
}

/** Whether there are warnings to save, or the deployment may have earlier ones to clear. */
function mayHaveWarnings({ change: { spec, applied }, state, lasting }: Planned): boolean {
  const live = state.deployment;
  const hasReferences = live !== null && listReferences(spec, live).length > 0;
  const usedDatabases = applied !== null && databaseNames(applied.spec).length > 0;
  const hadEarlyReferences = live !== null && listEarlyReferences(live).length > 0;
  return lasting.length > 0 || hasReferences || hadEarlyReferences || usedDatabases;
}
