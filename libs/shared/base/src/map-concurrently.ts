/**
 * Like `Promise.all` over `map`, with at most `concurrency` calls at a time. Calls start in the
 * order of the items. The first error rejects the result, and no further call starts.
 */
export async function mapConcurrently<Item, Value>(
  items: readonly Item[],
  concurrency: number,
  map: (item: Item, position: number) => Promise<Value>,
): Promise<Value[]> {
  const values: Value[] = [];
  // All lanes read from one generator, which a lane that throws closes for the others.
  const remaining = (function* () {
    yield* items.entries();
  })();
  const runLane = async () => {
    for (const [position, item] of remaining) values[position] = await map(item, position);
  };
  await Promise.all(Array.from({ length: concurrency }, runLane));
  return values;
}
