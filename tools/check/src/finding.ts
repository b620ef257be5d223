/** A violation of a rule. All checks report it in this form. */
export type Finding = {
  /** Relative to the root of the repository, with forward slashes. */
  readonly path: string;
  /** Starts at 1. Null if the finding is about the whole file. */
  readonly line: number | null;
  readonly message: string;
};

export function formatFinding({ path, line, message }: Finding): string {
  return `${path}${line === null ? '' : `:${line}`}: ${message}`;
}

/** Sorts by path, line and message, so that the output is deterministic. */
export function sortFindings(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted(
    (left, right) =>
      compare(left.path, right.path) ||
      (left.line ?? 0) - (right.line ?? 0) ||
      compare(left.message, right.message),
  );
}

function compare(left: string, right: string): number {
  if (left === right) return 0;
  return left < right ? -1 : 1;
}
