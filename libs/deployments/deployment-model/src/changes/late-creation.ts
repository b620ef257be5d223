/** Decides whether a worker deletes an object again that it has created without its lease. */

import type { KubeObject } from '@windlass/kube-model';
import { type DeploymentIdentity, type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { toDeleteCall } from './calls.ts';
import type { DependentRow, PlannedCall } from './objects.ts';

/**
 * The deletion fails if anybody has changed the object since its creation. Binding a volume changes
 * a claim, so no data is ever lost.
 *
 * @param specs those that are applied or may still be applied, and that could need the object
 * @returns null if the object stays
 */
export function planLateCreation(
  row: DependentRow,
  created: KubeObject,
  identity: DeploymentIdentity,
  specs: readonly DeploymentSpec[],
): PlannedCall | null {
  const { name, ownerReferences } = created.metadata;
  if (row.role === 'shared') return null;
  // Older pods may still use it. A later revision deletes it when they no longer do.
  const isOwnedInput = row.role === 'input' && ownerReferences !== undefined;
  if (isOwnedInput) return null;
  const needed = specs.flatMap((spec) => row.render(spec, identity, toDeployment(spec, identity)));
  const isNeeded = needed.some(({ metadata }) => metadata.name === name);
  return isNeeded ? null : toDeleteCall(row.kind, created);
}
