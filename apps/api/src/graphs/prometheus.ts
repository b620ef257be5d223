/** Range queries: https://prometheus.io/docs/prometheus/latest/querying/api/#range-queries */
import { assert, readBody } from '@windlass/base';
import { sendGet } from '@windlass/proxy';
import { type Static, Type } from 'typebox';
import { Check } from 'typebox/schema';
import { parseHeaders } from './headers.ts';
import type { Steps } from './queries.ts';

/** The result for 20 containers, which is the most that a spec can have, is about 120 KiB. */
const responseBytesMax = 512 * 1_024;

const seriesSchema = Type.Object({
  metric: Type.Object({ container: Type.Optional(Type.String()) }),
  /** Unix time in seconds, and a number as text. Steps without a value are missing. */
  values: Type.Array(Type.Tuple([Type.Number(), Type.String()])),
});
const responseSchema = Type.Object({ data: Type.Object({ result: Type.Array(seriesSchema) }) });

export type Series = Static<typeof seriesSchema>;

export type PrometheusConnection = {
  readonly url: string;
  readonly authorization: string | null;
  /** The text of PROMETHEUS_HEADERS. */
  readonly headers: string | null;
  readonly signal: AbortSignal;
};

/**
 * Follows no redirect, so the credentials and headers go nowhere else.
 *
 * @throws Error for the log. It can name the host, but has no header and nothing of the body
 */
export async function queryRange(
  connection: PrometheusConnection,
  query: string,
  steps: Steps,
): Promise<readonly Series[]> {
  const { url, signal } = connection;
  const target = new URL(url);
  target.pathname = `${target.pathname.replace(/\/$/, '')}/api/v1/query_range`;
  target.searchParams.set('query', query);
  target.searchParams.set('start', String(steps.startSeconds));
  target.searchParams.set('end', String(steps.endSeconds));
  target.searchParams.set('step', String(steps.stepSeconds));
  const response = await sendGet(target.href, { headers: toHeaders(connection), signal });
  const body = await readBody(response, responseBytesMax);
  if (response.status !== 200) throw new Error(describeStatus(response.status));
  const parsed = parseJson((await body?.text()) ?? '');
  if (Check(responseSchema, parsed)) return parsed.data.result;
  throw new Error('the response is not the result of a range query');
}

function toHeaders({ authorization, headers }: PrometheusConnection): Record<string, string> {
  const parsed = parseHeaders(headers);
  assert(parsed.ok, 'the settings have checked PROMETHEUS_HEADERS');
  return { ...parsed.value, ...(authorization !== null && { authorization }) };
}

function describeStatus(status: number): string {
  const problem = `the response has status ${status}`;
  // Mimir and Cortex also respond with 401 if the tenant is missing: "no org id".
  const isDenied = status === 401 || status === 403;
  return isDenied
    ? `${problem}. Check the login in PROMETHEUS_AUTHORIZATION, and the tenant in PROMETHEUS_HEADERS, such as "X-Scope-OrgID: shop"`
    : problem;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's own message quotes the text.
    throw new Error('the response is not JSON');
  }
}
