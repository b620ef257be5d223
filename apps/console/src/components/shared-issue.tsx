import { Group } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { formatGroupSize, type ProblemGroup } from '@windlass/diagnosis';
import { formatIdentifier } from '@windlass/team-model';
import { getPagePath } from '../data/steps.ts';
import { StateBadge } from './state.tsx';
import { PageLink } from './text.tsx';

type Diagnosis = Schemas['Diagnosis'];

/** One issue of several resources. The page of each has the next steps. */
export function SharedIssue(props: {
  readonly of: ProblemGroup<Diagnosis>;
  readonly isComplete: boolean;
}) {
  const { problem, repeats } = props.of;
  return (
    <>
      <Group gap="sm" wrap="nowrap" align="start">
        <StateBadge of={problem.severity} />
        <b className="subject">
          {formatGroupSize(props.of, props.isComplete)}: {problem.sharedIssue}
        </b>
      </Group>
      <Group gap="0 1rem" mt="xs">
        {[problem, ...repeats].map((each) => (
          <PageLink key={each.name} to={getPagePath(each)}>
            {formatIdentifier(each.name)}
          </PageLink>
        ))}
      </Group>
    </>
  );
}
