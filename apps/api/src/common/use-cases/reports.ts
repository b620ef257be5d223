import type { Change, Diagnosis, PartReport } from '@windlass/diagnosis';
import type { FilteredScope, Scope } from '@windlass/postgres';

export type Problem = Pick<Diagnosis, 'kind' | 'name' | 'namespace' | 'severity'>;

/** The reports that deployments and databases provide, limited to the caller's scope. */
export type SystemReports = {
  readonly report: (scope: FilteredScope) => Promise<PartReport>;
  /** All problems, without their explanations. If the cluster can't be read, the last known ones. */
  readonly listProblems: (scope: Scope) => Promise<readonly Problem[]>;
  /** Empty if there is nothing with this name. */
  readonly diagnose: (scope: Scope, name: string) => Promise<readonly Diagnosis[]>;
  /** Newest first. */
  readonly changes: (
    scope: FilteredScope,
    ageMs: number,
    limit: number,
  ) => Promise<readonly Change[]>;
};
