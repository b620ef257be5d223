/** Lines and tables for a terminal. */
import { formatAge, formatTable } from '@windlass/base';

export type Tone = 'critical' | 'warning' | 'heading';
export type Line = string | { readonly text: string; readonly tone: Tone };
export type Cell = string | number | null | undefined;

/** Strips characters that could move the cursor or reorder the text, which is often untrusted. */
export function plain(text: string): string {
  return text.replaceAll(/[\t\r\n]+/g, ' ').replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, '');
}

export function toned(text: string, tone: Tone | 'none' | undefined): Line {
  return tone === undefined || tone === 'none' ? text : { text, tone };
}

export function aligned(rows: readonly (readonly Cell[])[]): string[] {
  return formatTable(rows.map((row) => row.map((cell) => plain(String(cell ?? '-')))));
}

/** The keys are the headings. */
export type Columns<Item> = Readonly<Record<string, (item: Item, nowMs: number) => Cell>>;

export function toTableLines<Item>(
  items: readonly Item[],
  columns: Columns<Item>,
  nowMs: number,
  getTone?: (item: Item) => Tone | undefined,
): Line[] {
  if (items.length === 0) return [];
  const rows = items.map((item) => Object.values(columns).map((cell) => cell(item, nowMs)));
  const tones = ['heading' as const, ...items.map((item) => getTone?.(item))];
  return aligned([Object.keys(columns), ...rows]).map((text, row) => toned(text, tones[row]));
}

export function ago(time: string | null, nowMs: number): string {
  return time === null ? '-' : `${formatAge(nowMs - Date.parse(time))} ago`;
}

type Change = { readonly field: string; readonly before: Cell; readonly after: Cell };

export function changeLines(changes: readonly Change[]): string[] {
  return aligned(
    changes.map(({ field, before, after }) => [
      `  ${field}`,
      `${before ?? '(none)'} -> ${after ?? '(none)'}`,
    ]),
  );
}

/** Such as `cpu 2, memory 4Gi`. */
export function formatFields(object: object): string {
  return Object.entries(object)
    .map(([field, value]) => `${field} ${formatValue(value)}`)
    .join(', ');
}

export function formatValue(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
