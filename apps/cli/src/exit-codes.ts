/** The one table from an error's code to the exit code. No command chooses its own. */
import { isRejection as isOperationRejection } from '@windlass/database-model/operation-codes';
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
