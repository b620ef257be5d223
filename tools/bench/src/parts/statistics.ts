/** The percentile for a fraction from 0 to 1. The values don't need to be sorted. */
export function percentile(values: readonly number[], fraction: number): number {
  const sorted = values.toSorted((left, right) => left - right);
  const index = Math.min(sorted.length - 1, Math.floor(sorted.length * fraction));
  return sorted[index] ?? Number.NaN;
}

export function average(values: readonly number[]): number {
  return sum(values) / values.length;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

export function median(values: readonly number[]): number {
  const middle = (values.length - 1) / 2;
  const sorted = values.toSorted((left, right) => left - right);
  return average(sorted.slice(Math.floor(middle), Math.ceil(middle) + 1));
}

/**
 * The 95 % confidence interval of the median, by the sign test, which assumes no distribution.
 * With fewer than 6 values, it is their range, and less certain.
 */
export function findInterval(values: readonly number[]): { low: number; high: number } {
  const sorted = values.toSorted((left, right) => left - right);
  let dropped = 0;
  let chance = 0.5 ** values.length;
  for (let tail = chance; ; dropped += 1) {
    chance *= (values.length - dropped) / (dropped + 1);
    tail += chance;
    if (tail > 0.025) break;
  }
  return { low: sorted[dropped] ?? Number.NaN, high: sorted.at(-1 - dropped) ?? Number.NaN };
}
