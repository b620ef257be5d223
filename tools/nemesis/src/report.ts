/** Formats the results at the end of a run. */
import { formatTable } from '@windlass/base';
import type { RunResult } from './nemesis.ts';
import type { SummaryRow, Violation } from './workloads/workload.ts';

/** Only the first violations are printed. They usually show the problem. */
const shownMax = 20;

export function summaryLines(result: RunResult, rows: readonly SummaryRow[]): readonly string[] {
  const faults = [...result.faultCounts].toSorted(([left], [right]) => (left < right ? -1 : 1));
  const settled = result.settledAfterMs;
  const all = [
    ...faults.map(([name, count]) => ({ name, value: String(count) })),
    ...rows,
    {
      name: 'time until all checks passed',
      value: settled === null ? 'never' : `${(settled / 1_000).toFixed(1)} s`,
    },
    { name: 'violations', value: String(result.violations.length) },
  ];
  return formatTable(all.map(({ name, value }) => [name, value])).map((line) => `  ${line}`);
}

export function violationLines(violations: readonly Violation[], logFolder: string): string[] {
  const lines = violations.slice(0, shownMax).flatMap(({ rule, subject, detail, fields }) => {
    return [`VIOLATION ${rule} ${subject}: ${detail}`, `  ${JSON.stringify(fields)}`];
  });
  const more = violations.length - shownMax;
  if (more > 0) lines.push(`and ${more} more`);
  if (violations.length > 0) lines.push(`logs: ${logFolder}`);
  return lines;
}
