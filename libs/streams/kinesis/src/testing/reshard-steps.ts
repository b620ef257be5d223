import { assert } from '@windlass/base';

/**
 * The steps of UpdateShardCount from one number of shards to another. In one step, Kinesis can at
 * most double or halve the number.
 *
 * 30 → 300: 60, 120, 240, 300. 300 → 30: 150, 75, 38, 30. Empty if there is nothing to do.
 */
export function reshardSteps(from: number, to: number): readonly number[] {
  assert(Number.isInteger(from) && from >= 1, 'a stream has shards');
  assert(Number.isInteger(to) && to >= 1, 'a stream keeps a shard');
  const steps: number[] = [];
  for (let count = from; count !== to;) {
    count = to > count ? Math.min(to, count * 2) : Math.max(to, Math.ceil(count / 2));
    steps.push(count);
  }
  return steps;
}
