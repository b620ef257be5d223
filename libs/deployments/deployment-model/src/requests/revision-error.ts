/** Why a revision has failed, or is being retried. */
import type { NextStep } from '@windlass/diagnosis';
import type { QuotaProblem } from '@windlass/kube-model';

export type RevisionError = {
  /** One of `revisionCodes`, unless a newer version has stored it. */
  readonly code: string;
  readonly message: string;
  /** For `refused-by-kubernetes`, if a ResourceQuota is the cause. */
  readonly parameters?: { readonly quota: QuotaProblem };
  readonly next?: readonly NextStep[];
};
