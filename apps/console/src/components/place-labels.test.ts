import { expect, it } from 'vitest';
import { placeLabels } from './place-labels.ts';

it.each([280, 1_100])('fits the labels of 100 backups in %d px, the important ones first', (px) => {
  const all = Array.from({ length: 100 }, (_, day) => ({ text: `Day ${day}`, share: day / 99 }));
  const placed = placeLabels([{ text: 'Day 51, failed', share: 51 / 99 }, ...all], px);
  expect(placed[0]?.text).toBe('Day 51, failed');
  expect(placed.length).toBeGreaterThan(2);
  const edges = placed
    .toSorted((a, b) => a.left - b.left)
    .flatMap(({ left, width }) => [left, left + width]);
  expect([0, ...edges, px]).toEqual([0, ...edges, px].toSorted((a, b) => a - b));
});
