/** Range queries: https://prometheus.io/docs/prometheus/latest/querying/api/#range-queries */
import { readBody } from '@windlass/base';
import { sendGet } from '@windlass/proxy';
import { type Static, Type } from 'typebox';
import { Check } from 'typebox/schema';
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
  readonly signal: AbortSignal;
};

/**
 * Follows no redirect, so the credentials go nowhere else.
 *
 * @throws Error for the log. It can name the host, but has no credentials and nothing of the body
 */
export async function queryRange(
  { url, authorization, signal }: PrometheusConnection,
  query: string,
  steps: Steps,
): Promise<readonly Series[]> {
  const target = new URL(url);
  target.pathname = `${target.pathname.replace(/\/$/, '')}/api/v1/query_range`;
  target.searchParams.set('query', query);
  target.searchParams.set('start', String(steps.startSeconds));
  target.searchParams.set('end', String(steps.endSeconds));
  target.searchParams.set('step', String(steps.stepSeconds));
  const headers = authorization === null ? {} : { authorization };
  const response = await sendGet(target.href, { headers, signal });
  const body = await readBody(response, responseBytesMax);
  if (response.status !== 200) throw new Error(`the response has status ${response.status}`);
  const parsed = parseJson((await body?.text()) ?? '');
  if (Check(responseSchema, parsed)) return parsed.data.result;
  throw new Error('the response is not the result of a range query');
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's own message quotes the text.
    throw new Error('the response is not JSON');
  }
}
