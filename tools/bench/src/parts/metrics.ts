/** Reads metrics of servers with /metrics. */
import { sum } from './statistics.ts';

/** The sum of a metric of all servers. */
export async function sumMetric(urls: readonly string[], name: string): Promise<number> {
  return sum(await Promise.all(urls.map((url) => readMetric(url, name))));
}

/** The value of a metric. If it has labels, the sum of all its values. */
export async function readMetric(url: string, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
  const lines = text.split('\n').filter((line) => /^[^{ ]+/.exec(line)?.[0] === name);
  if (lines.length === 0) throw new Error(`${url} has no metric ${name}`);
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}
