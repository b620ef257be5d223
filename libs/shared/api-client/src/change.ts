/** Shared by the functions that make changes: the request ID, and the response. */
import { bodyOf, type FetchResult } from './calls.ts';
import { unexpectedResponse } from './problem.ts';

export type ChangeOptions = {
  /**
   * 1 to 200 visible ASCII characters. By default, an ID is generated. If your program can crash,
   * store the ID first. Then the same call after the restart changes nothing.
   * If the resource has been deleted since, the call throws `conflict`.
   */
  readonly idempotencyKey?: string;
  readonly signal?: AbortSignal;
};

const ACCEPTED = 202;

type FetchOptions<Params> = {
  readonly params: Params & { readonly header: { readonly 'X-Request-ID'?: string } };
  readonly signal?: AbortSignal;
};

/** The options for openapi-fetch. */
export function toRequestInit<Params>(
  params: Params,
  { idempotencyKey, signal }: ChangeOptions = {},
): FetchOptions<Params> {
  const header = idempotencyKey === undefined ? {} : { 'X-Request-ID': idempotencyKey };
  return { params: { ...params, header }, ...(signal === undefined ? {} : { signal }) };
}

type DryRun = { readonly valid: boolean };

/** The response to a change. `accepted` is false if the API had nothing to do. */
export async function readOutcome<Body extends object>(
  call: Promise<FetchResult<Body | DryRun>>,
): Promise<{ readonly body: Exclude<Body, DryRun>; readonly accepted: boolean }> {
  const body = await bodyOf(call);
  const { response } = await call;
  if (isApplied(body)) return { body, accepted: response.status === ACCEPTED };
  throw unexpectedResponse(response, 'The API returned a dry run that was not requested.');
}

function isApplied<Body extends object>(body: Body | DryRun): body is Exclude<Body, DryRun> {
  return !('valid' in body);
}
