/** The errors that a call can throw. */
import { describeLargeLogin, readBody } from '@windlass/base';
import { type NextStep } from '@windlass/diagnosis';

/** Enough for a page of 200 large specs. Streams have a limit for each event instead. */
export const RESPONSE_BYTES_MAX = 64 * 2 ** 20;

/** One invalid field. */
export type ProblemField = {
  readonly field: string;
  readonly message: string;
  /** The limit that was exceeded, if there is one. */
  readonly limit?: number | string;
};

/** `code` if the response is not a problem document: it came from a proxy, or not from the API. */
export const UNEXPECTED_ANSWER = 'unexpected-answer';

/** Enough to see where an unexpected response came from. */
const FOREIGN_DETAIL_CHARS_MAX = 200;

/** The API returned an error: a problem document (RFC 9457). */
export class ApiProblem extends Error {
  override readonly name = 'ApiProblem';
  /** HTTP status. */
  readonly status: number;
  /** Identifies the problem, such as `identifier-taken`. Programs should use this field. */
  readonly code: string;
  /** The kind of problem, for people. */
  readonly title: string;
  /** What happened in this case, for people. */
  readonly detail: string;
  /** All invalid fields. Often empty. */
  readonly errors: readonly ProblemField[];
  /** What the user can do about it. */
  readonly next?: readonly NextStep[];
  /** From Retry-After: when to try again. null without this header. */
  readonly retryAfterMs: number | null;
  /** The other members of the document. An endpoint's description names those that it adds. */
  readonly extra?: Readonly<Record<string, unknown>>;

  constructor(problem: Omit<ApiProblem, keyof Error>) {
    const fields = problem.errors.map(({ field, message }) => `${field} ${message}`).join('; ');
    const more = fields === '' ? '' : ` (${fields})`;
    super(`${problem.status} ${problem.code}: ${problem.detail}${more}`);
    this.status = problem.status;
    this.code = problem.code;
    this.title = problem.title;
    this.detail = problem.detail;
    this.errors = problem.errors;
    this.next = problem.next ?? [];
    this.retryAfterMs = problem.retryAfterMs;
    this.extra = problem.extra ?? {};
  }
}

export const UnreachableReason = { Network: 'network', Deadline: 'deadline' } as const;
export type UnreachableReason = (typeof UnreachableReason)[keyof typeof UnreachableReason];

/** There was no response: all attempts failed, or the deadline passed. */
export class ApiUnreachable extends Error {
  override readonly name = 'ApiUnreachable';
  readonly reason: UnreachableReason;
  /** The number of attempts. */
  readonly tries: number;

  constructor(reason: UnreachableReason, tries: number, cause: unknown) {
    const because = reason === UnreachableReason.Deadline ? ' within the deadline' : '';
    super(`the API did not respond${because} (attempts: ${tries})`, { cause });
    this.reason = reason;
    this.tries = tries;
  }
}

/** Reads an error response. @param nowMs wall clock, for a Retry-After with a date */
export async function readProblem(response: Response, nowMs: number): Promise<ApiProblem> {
  const text = (await (await readBody(response, RESPONSE_BYTES_MAX))?.text()) ?? '';
  const retryAfterMs = parseRetryAfterMs(response.headers, nowMs);
  const { code, title, detail, errors, next, ...extra } = parseObject(text) ?? {};
  const excerpt = text.slice(0, FOREIGN_DETAIL_CHARS_MAX);
  if (typeof code !== 'string') {
    if (isHeaderRejection(response, text)) return toLargeLoginProblem(response);
    return unexpectedResponse(response, describeRedirect(response) ?? excerpt, retryAfterMs);
  }
  return new ApiProblem({
    status: response.status,
    code,
    title: String(title),
    detail: typeof detail === 'string' ? detail : excerpt,
    errors: Array.isArray(errors) ? errors : [],
    next: Array.isArray(next) ? next : [],
    retryAfterMs,
    extra,
  });
}

export function unexpectedResponse(
  { status, statusText: title }: Response,
  detail: string,
  retryAfterMs: number | null = null,
): ApiProblem {
  const code = UNEXPECTED_ANSWER;
  return new ApiProblem({ status, code, title, detail, errors: [], retryAfterMs });
}

/** Envoy and Go respond with 431, but nginx with 400 and "Request Header Or Cookie Too Large". */
function isHeaderRejection({ status }: Response, text: string): boolean {
  return status === 431 || (status === 400 && /header.{0,20} too (?:large|long)/i.test(text));
}

function toLargeLoginProblem({ status, statusText: title }: Response): ApiProblem {
  const cause = describeLargeLogin('a proxy in front of Windlass');
  const detail = `${cause} An admin can also raise the proxy's limit for headers.`;
  return new ApiProblem({
    status,
    code: 'headers-too-large',
    title,
    detail,
    errors: [],
    retryAfterMs: null,
  });
}

/** Without the query, in which login pages have long secrets. */
function describeRedirect({ status, headers }: Response): string | null {
  const location = headers.get('location')?.replace(/[?#].*/, '');
  return location && status >= 300 && status < 400 ? `It redirects to ${location}.` : null;
}

/** Converts Retry-After (RFC 9110, section 10.2.3), seconds or a date, to milliseconds from now. */
export function parseRetryAfterMs(headers: Headers, nowMs: number): number | null {
  const value = headers.get('retry-after');
  if (value === null) return null;
  if (/^\d+$/.test(value)) return Number(value) * 1_000;
  const dateMs = Date.parse(value);
  return Number.isNaN(dateMs) ? null : Math.max(0, dateMs - nowMs);
}

/** Null if the text isn't a complete JSON object. */
export function parseObject(text: string): Record<string, unknown> | null {
  if (!text.trimStart().startsWith('{')) return null;
  try {
    return JSON.parse(text);
  } catch {
    // Incomplete, or not JSON: it is shown as text.
    return null;
  }
}
