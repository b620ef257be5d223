/**
 * Why an operation has finished, for programs. Decisions use these codes, and never the sentence in
 * `reason`. The CLI loads this file at startup, so it only imports types.
 */
import type { OperationType } from '../spec/operations.ts';

/** Valid input was declined, and nothing was tried. */
const rejections = {
  'dependency-failed': 'It depends on an earlier operation, which did not succeed.',
  'write-rejected': 'Kubernetes or the operator has rejected the change.',
  'quota-exceeded': 'It would exceed a ResourceQuota.',
  'backups-unavailable': 'The cluster lacks something that backups need, such as a backup store.',
  'resource-missing': "The database's resource doesn't exist.",
  'resource-replaced': 'Another resource has the name of the adopted one.',
  'manifest-needed': "Windlass can't create an adopted resource again.",
  'record-lost': 'The database already runs, but Windlass has no record of it.',
  'volumes-lost': "The database's volumes are gone.",
  'data-exists': 'A restore would overwrite data.',
  'data-not-kept': "The operator can't keep the data of a deleted database.",
  'login-missing': 'The database has no read-only login.',
  'precondition-failed': 'Another check before the change has failed.',
} as const;

/** Public, so never rename one. The descriptions are part of the OpenAPI document. */
export const operationCodes = {
  done: 'It has succeeded.',
  cancelled: 'It was cancelled.',
  superseded: 'A later operation has replaced it.',
  deadline: 'It did not finish in time.',
  ...rejections,
  'operator-failed': 'The operator has tried, and failed.',
  'change-undone': "The database didn't accept the new values, so the old ones were restored.",
  'changed-outside': 'Its change, request or resource was removed outside of Windlass.',
  'restore-incomplete': 'The restored data is incomplete. A retry accepts it.',
  'stop-rejected': 'Kubernetes has rejected the attempt to stop it.',
  failed: 'It has failed for another reason.',
  unknown:
    'Another version of Windlass has finished it, with no code or with one that this version lacks.',
} as const;

export type OperationCode = keyof typeof operationCodes;

export type OperationParameters = {
  /** For `dependency-failed`: the type of the earlier operation. */
  readonly dependency?: OperationType;
};

/** Why an operation fails: for programs, and for its user. */
export type Problem = { readonly code: OperationCode; readonly reason: string };

export function isOperationCode(code: string): code is OperationCode {
  return Object.hasOwn(operationCodes, code);
}

/** Whether valid input was declined before anything was tried. False for a code of a newer API. */
export function isRejection(code: string): boolean {
  return Object.hasOwn(rejections, code);
}
