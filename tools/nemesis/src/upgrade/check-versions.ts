/** Checks that the tables and the processes have the versions that a step expects. Pure. */
import { sep } from 'node:path';
import type { Member } from '../fleet/members.ts';
import type { Violation } from '../workloads/workload.ts';
import type { Age, Step } from './plan.ts';

export type Version = {
  /** Absolute, with links resolved. */
  readonly folder: string;
  /** The names of its migrations, sorted. */
  readonly migrations: readonly string[];
};

export type Observed = {
  /** The names of the migrations that the database has applied, sorted. */
  readonly migrations: readonly string[];
  /** The files that the current process of each member has loaded. */
  readonly modules: ReadonlyMap<Member['name'], readonly string[]>;
};

export function checkVersions(
  step: Step,
  versions: Readonly<Record<Age, Version>>,
  observed: Observed,
): readonly Violation[] {
  const violations: Violation[] = [];
  const wrong = (subject: string, detail: string, fields: Violation['fields']) =>
    violations.push({ rule: 'wrong-version', subject, detail, fields });
  const expected = versions[step.schema].migrations;
  if (observed.migrations.join() !== expected.join()) {
    const fields = { expected, applied: observed.migrations };
    wrong('tables', `they don't have the ${step.schema} migrations`, fields);
  }
  for (const [name, files] of observed.modules) {
    const age = step.upgraded.includes(name) ? 'new' : 'old';
    const { folder } = versions[age];
    const foreign = files.find((file) => !file.startsWith(folder + sep));
    if (files.length === 0 || foreign !== undefined) {
      wrong(name, `it should run the ${age} code, but has loaded ${foreign ?? 'none'}`, { folder });
    }
  }
  return violations;
}
