import type { Change, Diagnosis, PartReport } from '@windlass/diagnosis';
import type { FilteredScope, Scope } from '@windlass/postgres';

/** The reports that deployments and databases provide, limited to the caller's scope. */
export type SystemReports = {
  readonly report: (scope: FilteredScope) => Promise<PartReport>;
  /** Empty if there is nothing with this name. */
  readonly diagnose: (scope: Scope, name: string) => Promise<readonly Diagnosis[]>;
  /** Newest first. */
  readonly changes: (
    scope: FilteredScope,
    ageMs: number,
    limit: number,
  ) => Promise<readonly Change[]>;
};
