/** Which problems belong together. The overview is flat, so that clients can filter it first. */
import { formatCount } from '@windlass/base';
import type { Diagnosis } from './diagnosis.ts';

type Problem = Pick<Diagnosis, 'kind' | 'name' | 'severity' | 'dependency' | 'sharedIssue'>;

export type ProblemGroup<Each> = {
  readonly problem: Each;
  /** The deployments that have probably failed because of this database. */
  readonly dependants: readonly Each[];
  /** Other resources with the same `sharedIssue`. */
  readonly repeats: readonly Each[];
};

/** Each problem is in exactly one group. A group has the position of its first member. */
export function groupProblems<Each extends Problem>(
  problems: readonly Each[],
): ProblemGroup<Each>[] {
  // A warning, such as missing backups, isn't why a deployment fails.
  const outages = new Map(
    problems
      .filter(({ kind, severity }) => kind === 'database' && severity === 'critical')
      .map((each) => [each.name, each]),
  );
  const byIssue = Map.groupBy(problems, toIssueKey);
  const findHead = (each: Each): Each => {
    if (each.dependency !== undefined) return outages.get(each.dependency.name) ?? each;
    if (each.sharedIssue === undefined) return each;
    return byIssue.get(toIssueKey(each))?.[0] ?? each;
  };
  return [...Map.groupBy(problems, findHead)].map(([problem, members]) => ({
    problem,
    dependants: members.filter(({ kind }) => kind !== problem.kind),
    repeats: members.filter((each) => each.kind === problem.kind && each !== problem),
  }));
}

function toIssueKey({ kind, severity, sharedIssue = '' }: Problem): string {
  return `${kind}/${severity}/${sharedIssue}`;
}

/**
 * Shortens a sorted list, and keeps its order. Many dependants don't displace their database, and
 * many repeats of one warning don't displace another warning.
 */
export function limitProblems(problems: readonly Diagnosis[], countMax: number): Diagnosis[] {
  const groups = groupProblems(problems);
  const causes = groups.filter((each) => each.dependants.length > 0).map((each) => each.problem);
  const repeats = new Set(groups.flatMap((each) => each.repeats));
  const important = problems.filter((each) => !repeats.has(each));
  const byPriority = new Set([...causes, ...important, ...problems]);
  const kept = new Set([...byPriority].slice(0, countMax));
  return problems.filter((each) => kept.has(each));
}

/**
 * Such as `12 databases`.
 *
 * @param isComplete false if the overview omits problems, which may have this issue too
 */
export function formatGroupSize(group: ProblemGroup<Problem>, isComplete: boolean): string {
  const count = formatCount(group.repeats.length + 1, group.problem.kind);
  return isComplete ? count : `At least ${count}`;
}
