/** Compares the results of two versions of a benchmark. */
import { type BenchResult, round } from './report.ts';

/** The lines that one run has printed. */
export type Run = readonly string[];

const prefix = 'RESULT ';

/** One row for each result that both versions have. A difference within the ranges may be noise. */
export function compareRuns(ourRuns: readonly Run[], theirRuns: readonly Run[]) {
  const theirResults = collect(theirRuns);
  return [...collect(ourRuns)].flatMap(([name, ours]) => {
    const peer = theirResults.get(name);
    if (peer === undefined) return [];
    const ranges = { oursRange: formatRange(ours), peerRange: formatRange(peer) };
    return [{ name, ours: median(ours), peer: median(peer), ...ranges }];
  });
}

/** The values of each result, sorted. */
function collect(runs: readonly Run[]): ReadonlyMap<string, readonly number[]> {
  const values = new Map<string, readonly number[]>();
  for (const line of runs.flat().filter((each) => each.startsWith(prefix))) {
    const { name, ours }: BenchResult = JSON.parse(line.slice(prefix.length));
    values.set(
      name,
      [...(values.get(name) ?? []), ours].toSorted((left, right) => left - right),
    );
  }
  return values;
}

function median(sorted: readonly number[]): number {
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
}

function formatRange(values: readonly number[]): string {
  return `${round(Math.min(...values))} to ${round(Math.max(...values))}`;
}
