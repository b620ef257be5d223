/**
 * Counts the positions from 0 to `length` - 1 that pass the test, by binary search. These must come
 * before all others.
 */
export function countLeading(length: number, test: (position: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (test(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
