/** Details of errors from Node's own functions. */

/** The error's message, or the text of any other value. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** What a failed program wrote to standard error. Null if this wasn't recorded. */
export function errorOutput(error: unknown): string | null {
  const stderr = error instanceof Error && 'stderr' in error ? error.stderr : null;
  return typeof stderr === 'string' ? stderr.trim() : null;
}
