/** Details of errors from Node's own functions. */

/** Such as `ENOENT`. Null if the error has no code. */
export function errorCode(error: unknown): string | null {
  return getStringField(error, 'code');
}

/** The error's message, or the text of any other value. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** What a failed program wrote to standard error. Null if this wasn't recorded. */
export function errorOutput(error: unknown): string | null {
  return getStringField(error, 'stderr')?.trim() ?? null;
}

function getStringField(error: unknown, key: 'code' | 'stderr'): string | null {
  if (!(error instanceof Error)) return null;
  const value: unknown = Reflect.get(error, key);
  return typeof value === 'string' ? value : null;
}
