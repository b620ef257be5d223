type Node = { readonly entriesBehind: number | null };

/** A node counts as behind from 1,000 entries. A smaller lag should barely be visible. */
const SCALE_ENTRIES_MIN = 20_000;

/**
 * How much of its bar a lock node fills, from 0 to 1. The bar only stands for the end of the log:
 * indexes start near 10^12, so each node has almost 100 % of the whole.
 */
export function getLogShare({ entriesBehind }: Node, nodes: readonly Node[]): number {
  if (entriesBehind === null) return 0;
  const scale = Math.max(SCALE_ENTRIES_MIN, ...nodes.map((it) => (it.entriesBehind ?? 0) * 1.25));
  return 1 - entriesBehind / scale;
}
