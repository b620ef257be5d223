export type Row<Item> = { readonly key: string; readonly item: Item; readonly isGone: boolean };

/** The shown rows in their places, with their current data. New rows follow. */
export function keepOrder<Item>(
  shown: readonly Row<Item>[],
  current: readonly Row<Item>[],
): Row<Item>[] {
  const rows = new Map(shown.map((row) => [row.key, { ...row, isGone: true }]));
  for (const row of current) rows.set(row.key, row);
  return [...rows.values()];
}
