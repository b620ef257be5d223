import type { Comparison, Finding } from '../comparison.ts';

export function findIgnoredPullPolicies({ after }: Comparison): Finding[] {
  return after.ignoredPullPolicies.map((field) => ({
    code: 'field-ignored',
    field,
    message: `${field} has no effect, because the pods of teams always pull their images. An admin can change that with ALWAYS_PULL_IMAGES.`,
  }));
}
