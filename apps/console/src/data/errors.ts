import { ApiProblem, ApiUnreachable, UNEXPECTED_ANSWER } from '@windlass/api-client';

export function hasStatus(error: unknown, ...statuses: readonly number[]): error is ApiProblem {
  return error instanceof ApiProblem && statuses.includes(error.status);
}

/** The API rejected the request: retrying won't help, and cached data is no longer valid. */
export function isRejection(error: unknown): boolean {
  return hasStatus(error, 400, 403, 404, 410) && error.code !== UNEXPECTED_ANSWER;
}

export function describeError(error: Error): string {
  if (error instanceof ApiUnreachable) return 'The API is unreachable.';
  if (!(error instanceof ApiProblem)) return error.message;
  // The text is then a proxy's error page.
  if (error.code === UNEXPECTED_ANSWER) return `The API is unreachable (HTTP ${error.status}).`;
  const fields = error.errors.map(
    ({ field, message }) => `${field.replace(/^path\./, '')} ${message}.`,
  );
  return [error.detail.replace(/\w$/, '$&.'), ...fields].join(' ');
}

export async function nullIfMissing<Body>(call: Promise<Body>): Promise<Body | null> {
  try {
    return await call;
  } catch (error) {
    if (hasStatus(error, 404)) return null;
    throw error;
  }
}
