import type { Change, Diagnosis, PartReport, Resource } from '@windlass/diagnosis';
import { WindlassError } from '@windlass/errors';
import { withDeadline } from '@windlass/lifecycle';
import type { FilteredScope, Scope } from '@windlass/team-model';

export type Problem = Pick<Diagnosis, 'kind' | 'name' | 'namespace' | 'severity'> & {
  /** The database that explains it. Unset if another problem of the resource is as severe. */
  readonly cause?: Resource | undefined;
};

/** The reports that deployments and databases provide, limited to the caller's scope. */
export type SystemReports = {
  readonly report: (scope: FilteredScope) => Promise<PartReport>;
  /** All problems, without their explanations. If the cluster can't be read, the last known ones. */
  readonly listProblems: (scope: Scope) => Promise<readonly Problem[]>;
  /** Empty if there is nothing with this name. The caller gives up after `waitMs`. */
  readonly diagnose: (scope: Scope, name: string, waitMs: number) => Promise<readonly Diagnosis[]>;
  /** Newest first. */
  readonly changes: (
    scope: FilteredScope,
    ageMs: number,
    limit: number,
  ) => Promise<readonly Change[]>;
};

/** Half of the time that /why has by default. */
const detailDeadlineMs = 1_000;

/** Reads a detail for an explanation. Null if the cluster fails, or doesn't respond in time. */
export function readDetail<Value>(
  read: (signal: AbortSignal) => Promise<Value>,
  what: string,
  deadlineMs = detailDeadlineMs,
): Promise<Value | null> {
  return withDeadline(read, deadlineMs, what).catch((error: unknown) => {
    if (error instanceof WindlassError) return null;
    throw error;
  });
}
