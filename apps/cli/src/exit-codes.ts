/** The one table from an error's code to the exit code. No command chooses its own. */
import {
  isRejection as isOperationRejection,
  type OperationCode,
} from '@windlass/database-model/operation-codes';
import { isRejection as isRevisionRejection } from '@windlass/deployment-model/revision-codes';
import { type ErrorEntry, ExitCode, errorRegistry } from '@windlass/errors';

/** The codes that are neither in the API's registry, nor a worker's rejection. */
const ownCodes: Readonly<Record<string, ExitCode>> = {
  usage: ExitCode.Usage,
  'change-failed': ExitCode.Failure,
  'outcome-unknown': ExitCode.Failure,
  cancelled: ExitCode.Rejected,
  superseded: ExitCode.Rejected,
  'permission-missing': ExitCode.Rejected,
  'lock-held': ExitCode.Rejected,
  unreachable: ExitCode.TryAgain,
  timeout: ExitCode.TryAgain,
};

/** A result that a deployment can have too is reported with the same code. */
const deploymentCodes: Readonly<Record<string, string>> = {
  'write-rejected': 'refused-by-kubernetes',
  // The API's error `quota-exceeded` is about Windlass's own quotas.
  'quota-exceeded': 'refused-by-kubernetes',
  'resource-missing': 'object-missing',
  'resource-replaced': 'foreign-object',
  'dependency-failed': 'earlier-change-failed',
  failed: 'change-failed',
  unknown: 'change-failed',
} satisfies Partial<Record<OperationCode, string>>;

/** The error's code for the code of a database operation, or of a dry run that predicts one. */
export function fromOperationCode(code: string): string {
  return deploymentCodes[code] ?? code;
}

/** @param code of the API, a dry run, a revision, a database operation, or the CLI itself */
export function toExitCode(code: string): ExitCode {
  if (isRevisionRejection(code) || isOperationRejection(code)) return ExitCode.Rejected;
  const entries: Readonly<Record<string, ErrorEntry>> = errorRegistry;
  return ownCodes[code] ?? ExitCode[entries[code]?.exitCode ?? 'Failure'];
}

/**
 * The code of a command with several failures: the one with the lowest exit code. A change that has
 * failed must not look like a rejection, and neither must look like an outage that is worth a retry.
 *
 * @returns undefined if there are no failures
 */
export function findWorstCode(failures: readonly { readonly code: string }[]): string | undefined {
  const codes = failures.map(({ code }) => code);
  return codes.toSorted((left, right) => toExitCode(left) - toExitCode(right))[0];
}
