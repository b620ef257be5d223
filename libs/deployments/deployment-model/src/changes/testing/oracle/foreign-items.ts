/**
 * Our items of a list, with those of others in their places. The order matters: a variable can only refer to earlier
 * ones, and a new order restarts the pods.
 *
 * @param live the list in the cluster, which contains the foreign items
 */
export function withForeignItems<Item>(
  ours: readonly Item[],
  foreign: readonly Item[],
  live: readonly Item[],
  keyOf: (item: Item) => string,
): readonly Item[] {
  const liveKeys = live.map(keyOf);
  let items = ours;
  for (const item of foreign) {
    if (ours.some((each) => keyOf(each) === keyOf(item))) continue;
    const earlier = new Set(liveKeys.slice(0, live.indexOf(item)));
    const firstLater = items.findIndex((each) => !earlier.has(keyOf(each)));
    items = items.toSpliced(firstLater < 0 ? items.length : firstLater, 0, item);
  }
  return items;
}
