/** Prints the results of a benchmark: tables, and at the end a line that programs can read. */
import { cpus, totalmem } from 'node:os';

export type Row = Readonly<Record<string, string | number>>;

export type BenchResult = {
  /** Name of the result, for example deployments.burst. */
  readonly name: string;
  readonly ours: number;
  /** Null if there is no peer. */
  readonly peer: number | null;
} & Partial<Record<'ratio' | 'low' | 'high' | 'cpuUs' | 'peerCpuUs', number>>;

/** As Markdown, so that docs/internals/benchmark-notes.md can include it. */
export function printTable(title: string, rows: readonly Row[]): void {
  const columns = Object.keys(rows[0] ?? {});
  const cells = rows.map((row) => columns.map((column) => cell(row[column])));
  const widths = columns.map((column, index) =>
    Math.max(column.length, ...cells.map((row) => (row[index] ?? '').length)),
  );
  const line = (row: readonly string[]) =>
    `| ${row.map((text, index) => text.padEnd(widths[index] ?? 0)).join(' | ')} |`;
  console.log(`\n${title}`);
  console.log(line(columns));
  console.log(line(widths.map((width) => '-'.repeat(width))));
  for (const row of cells) console.log(line(row));
}

/** Prints the line `RESULT {…}`. Results of rounds.ts also have an interval and CPU times. */
export function printResult({ name, ours, peer, ...more }: BenchResult): void {
  const result = { name, ours, peer, ratio: peer && ours / peer, ...more };
  const text = JSON.stringify(result, (_, value) =>
    typeof value === 'number' ? round(value) : value,
  );
  console.log(`RESULT ${text}`);
}

/** Instead of a result that this machine can't measure. */
export function printSkipped(name: string, reason: string): void {
  console.log(`SKIPPED ${name}: ${reason}`);
}

/** The reason that printSkipped has printed for a result, or null. */
export function findSkipReason(output: string, name: string): string | null {
  return output.split(`SKIPPED ${name}: `)[1]?.split('\n')[0] ?? null;
}

export function parseResults(output: string): readonly BenchResult[] {
  return (output.match(/(?<=^RESULT ).*/gm) ?? []).map((text) => JSON.parse(text));
}

/** Prints the machine, to compare results later. */
export function printMachine(): void {
  const [first] = cpus();
  const gigabytes = Math.round(totalmem() / 2 ** 30);
  console.log(
    `${cpus().length} × ${first?.model ?? 'unknown'}, ${gigabytes} GiB, Node.js ${process.version}`,
  );
}

function cell(value: string | number | undefined): string {
  return typeof value === 'number' ? String(round(value)) : (value ?? '');
}

function round(value: number): number {
  return Math.abs(value) >= 100 ? Math.round(value) : Number(value.toPrecision(3));
}
