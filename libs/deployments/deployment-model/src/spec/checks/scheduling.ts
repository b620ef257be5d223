/** The node selector and the tolerations. */
import type { SpecProblem } from '@windlass/base';
import type { Toleration } from '@windlass/kube-model';
import { memberPath, within } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';
import { labelValueProblems, qualifiedNameProblems } from './metadata.ts';

export function schedulingProblems({
  nodeSelector = {},
  tolerations = [],
}: DeploymentSpec): readonly SpecProblem[] {
  return [
    ...Object.entries(nodeSelector).flatMap(([key, value]) => {
      const field = memberPath('nodeSelector', key);
      return [...qualifiedNameProblems(key, field), ...labelValueProblems(value, field)];
    }),
    ...tolerations.flatMap((toleration, index) =>
      within(`tolerations[${index}]`, tolerationProblems(toleration)),
    ),
  ];
}

function tolerationProblems(toleration: Toleration): readonly SpecProblem[] {
  const { key, operator, value = '', effect, tolerationSeconds } = toleration;
  const problems = [
    ...(key === undefined ? [] : qualifiedNameProblems(key, 'key')),
    ...labelValueProblems(value, 'value'),
  ];
  if (key === undefined && operator !== 'Exists') {
    problems.push({ field: 'key', message: 'is required' });
  }
  if (operator === 'Exists' && value !== '') {
    problems.push({ field: 'value', message: 'must not be set if the operator is Exists' });
  }
  if (tolerationSeconds !== undefined && effect !== 'NoExecute') {
    problems.push({ field: 'effect', message: 'must be NoExecute if tolerationSeconds is set' });
  }
  return problems;
}
