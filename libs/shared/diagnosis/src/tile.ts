/** The state of one system at a glance: a number, a bar, and a line of text. */
import { formatNumber } from '@windlass/base';

export type Segment = {
  readonly count: number;
  readonly tone: 'healthy' | 'progress' | 'warning' | 'critical' | 'quiet';
  readonly label: string;
};

/** The API's schema documents the fields. */
export type Tile = {
  readonly value: number;
  readonly label: string;
  readonly segments: readonly Segment[];
  readonly alert: string | null;
  readonly detail: string | null;
};

/**
 * @param goal follows the headline's numbers, such as `healthy` in `203 of 207 healthy`
 * @param groups the healthy group, then the others, worst first. No group overlaps another.
 */
export function toTile(
  goal: string,
  groups: readonly (readonly [count: number, tone: Segment['tone'], words: string])[],
): Tile {
  const segments = groups
    .filter(([count]) => count > 0)
    .map(([count, tone, words]) => ({ count, tone, label: `${formatNumber(count)} ${words}` }));
  const total = segments.reduce((sum, { count }) => sum + count, 0);
  const describe = (...tones: Segment['tone'][]) =>
    segments.flatMap(({ tone, label }) => (tones.includes(tone) ? label : [])).join(' · ') || null;
  return {
    value: segments.find(({ tone }) => tone === 'healthy')?.count ?? 0,
    label: total === 0 ? 'in total' : `of ${formatNumber(total)} ${goal}`,
    segments,
    alert: describe('critical', 'warning'),
    detail: describe('progress', 'quiet'),
  };
}
