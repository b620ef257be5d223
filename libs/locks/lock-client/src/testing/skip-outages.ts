import type { Observation, WatchItem } from '../changes.ts';

/** Only the changes. On a busy machine, any watch or observation can be stale for a moment. */
export async function* skipOutages<Item extends Observation | WatchItem>(
  items: AsyncIterable<Item>,
): AsyncGenerator<Item, void, undefined> {
  let lastLeader = '';
  for await (const item of items) {
    if (item.kind === 'events' || item.kind === 'gap') yield item;
    if (item.kind !== 'current' || !('term' in item)) continue;
    const leader = `${item.term} ${item.text}`;
    if (leader !== lastLeader) yield item;
    lastLeader = leader;
  }
}
