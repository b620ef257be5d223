/** An activity feed in memory that follows the store's contract, with failures on demand. */
import type { ActivityRecord, Journal } from '@windlass/team-store';

export function memoryFeed() {
  const records: ActivityRecord[] = [];
  let failures = 0;
  let reads = 0;
  let hasGap = false;
  const readActivity: Journal['readActivity'] = async (_scope, _filter, afterId, limit) => {
    reads += 1;
    if (failures > 0) {
      failures -= 1;
      throw new Error('PostgreSQL is down');
    }
    if (afterId === null) return { items: [], lastId: String(records.length), gap: false };
    const gap = hasGap;
    hasGap = false;
    const items = records.slice(Number(afterId), Number(afterId) + limit);
    return { items, lastId: String(Number(afterId) + items.length), gap };
  };
  return {
    readActivity,
    reads: () => reads,
    /** Makes the next reads fail. */
    fail: (count: number) => {
      failures = count;
    },
    /** Makes the next read from a position report that records were lost. */
    lose: () => {
      hasGap = true;
    },
    add: (identifier: string, data: ActivityRecord['data'] = {}) =>
      records.push({
        id: String(records.length + 1),
        userId: 'alice',
        namespace: 'shop',
        kind: 'deployment',
        identifier,
        request: null,
        type: 'request.changed',
        data,
        at: new Date(0),
      }),
  };
}
