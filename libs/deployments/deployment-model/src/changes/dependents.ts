/** The table of the objects that belong to a Deployment. plan-dependents.ts plans them. See ADR 0066. */

import { cronJobRow } from './cron-job-row.ts';
import type { DependentRow } from './objects.ts';
import { filesRow, serviceAccountRow } from './pod-rows.ts';
import { ingressRow, serviceRow } from './service-rows.ts';

/** In the order in which they are written. */
export const dependentRows: readonly DependentRow[] = [
  serviceAccountRow,
  filesRow,
  serviceRow,
  ingressRow,
  cronJobRow,
];
