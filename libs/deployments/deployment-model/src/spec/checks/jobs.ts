/** Scheduled jobs, and the release. */
import type { SpecProblem } from '@windlass/base';
import { isTimeZone, nextRun } from '@windlass/kube-model';
import { duplicateProblems, within } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';
import { resourceProblems } from './resources.ts';

export function jobProblems({ jobs = [], release }: DeploymentSpec): readonly SpecProblem[] {
  const names = jobs.map(({ name }) => name);
  const message = 'must be UTC, or a name of the IANA database, such as Europe/Berlin';
  return [
    ...within('release', resourceProblems({ ...release })),
    ...duplicateProblems('name', names, (index) => `jobs[${index}].name`),
    ...jobs.flatMap((job, index) => {
      const run = nextRun(job.schedule, new Date(0));
      return within(`jobs[${index}]`, [
        ...(run.ok ? [] : [{ field: 'schedule', message: run.error }]),
        ...(isTimeZone(job.timeZone ?? 'UTC') ? [] : [{ field: 'timeZone', message }]),
        ...resourceProblems({ ...job }),
      ]);
    }),
  ];
}
