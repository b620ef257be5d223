/** The table of the objects that belong to a Deployment. plan-dependents.ts plans them. See ADR 0062. */

import { split } from '../pod/fields.ts';
import type { DeploymentSpec } from '../spec/index.ts';
import { cronJobRow } from './cron-job-row.ts';
import type { DependentRow } from './objects.ts';
import { filesRow, serviceAccountRow } from './pod-rows.ts';
import { routeRow } from './route-row.ts';
import { autoscalerRow, budgetRow } from './scaling-rows.ts';
import { ingressRow, serviceRow } from './service-rows.ts';
import { volumeClaimRow } from './volume-claim-row.ts';

/** In the order in which they are written. */
export const dependentRows: readonly DependentRow[] = [
  serviceAccountRow,
  volumeClaimRow,
  filesRow,
  serviceRow,
  ingressRow,
  routeRow,
  cronJobRow,
  autoscalerRow,
  budgetRow,
];

export function isInput({ role }: DependentRow): boolean {
  return role !== undefined && role !== 'pods';
}

/** The fields of a spec that describe objects other than the Deployment and what its pods need. */
export function pickDependentFields(spec: DeploymentSpec): Partial<DeploymentSpec> {
  const fields = dependentRows.filter((row) => !isInput(row)).map(({ field }) => field);
  return split(spec, new Set(fields))[0];
}
