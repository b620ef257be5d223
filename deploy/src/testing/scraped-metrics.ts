/** Compares the names and labels in the alerts and the dashboard with /metrics of running apps. */
import { type Area, alerts } from '../observability/alerts.ts';
import { graphs, variables } from '../observability/graphs.ts';

/** Prometheus adds these. */
const targetLabels: readonly string[] = [...variables, 'instance'];
/** Only appears when DynamoDB throttles. calls.test.ts of lease-table checks this value. */
const rareMatchers: readonly string[] = ['outcome="throttled"'];

const selector = /\b(?<name>(?:windlass|process|nodejs)_\w+)(?:\{(?<matchers>[^}]*)\})?/g;
const matcher = /(?<label>\w+)(?<operator>=~?|![=~])"[^"]*"/g;
/** Groupings, legends and summaries. */
const labelList = /\b(?:by|on) \(([^)]*)\)|\{\{(\w+)\}\}|\$labels\.(\w+)/g;

/**
 * Lists what the alerts and graphs of these areas use, but none of the apps has.
 *
 * @param urls of the apps, without a path
 */
export async function missingMetrics(
  areas: readonly Area[],
  urls: readonly string[],
): Promise<readonly string[]> {
  const texts = await Promise.all(urls.map(async (url) => (await fetch(`${url}/metrics`)).text()));
  const lines = texts.flatMap((text) => text.split('\n'));
  const queries = areas.flatMap((area) => [
    // The API's overview.slow.test.ts checks /metrics/problems.
    ...alerts[area]
      .filter(({ expr }) => !expr.includes('windlass_problem'))
      .map(({ expr, summary }) => `${expr} ${summary}`),
    ...graphs[area].flatMap((graph) =>
      Object.entries(graph.lines).map(([legend, expr]) => `${expr} ${legend}`),
    ),
  ]);
  return [...new Set(queries.flatMap((query) => missingIn(query, lines)))];
}

function missingIn(query: string, lines: readonly string[]): readonly string[] {
  const missing: string[] = [];
  const used: string[] = [];
  for (const { groups: { name = '', matchers = '' } = {} } of query.matchAll(selector)) {
    const samples = lines.filter((line) => line.startsWith(`${name}{`));
    used.push(...samples);
    if (samples.length === 0) missing.push(name);
    for (const { 0: text, groups: { label = '', operator } = {} } of matchers.matchAll(matcher)) {
      const expected = operator === '=' && !rareMatchers.includes(text) ? text : `${label}=`;
      if (!targetLabels.includes(label) && !has(samples, expected))
        missing.push(`${name}{${text}}`);
    }
  }
  const labels = [...query.matchAll(labelList)].flatMap((match) =>
    match.slice(1).join('').split(', '),
  );
  const unknown = labels.filter(
    (label) => !targetLabels.includes(label) && !has(used, `${label}=`),
  );
  return [...missing, ...unknown.map((label) => `the label ${label} in ${query}`)];
}

function has(samples: readonly string[], label: string): boolean {
  return samples.some((line) => line.includes(`{${label}`) || line.includes(`,${label}`));
}
