import { expect, it } from 'vitest';
import { chooseGrid, type Graph, toSteps } from './graphs.ts';

const atMinute = (minute: number) => new Date(2027, 0, 2, 12, 0, 60 * minute).toISOString();
const toGraph = (used: number | null, limit: number | null): Graph => ({
  metric: 'cpu',
  container: 'web',
  points: [0, 1, 2, 3].map((minute) => ({ at: atMinute(minute), used, request: null, limit })),
});

it('has a grid that includes the limit and the peak', () => {
  expect(chooseGrid(toGraph(3, 300))).toEqual([0, 100, 200, 300]);
  expect(chooseGrid(toGraph(510, 300))).toEqual([0, 200, 400, 600]);
  expect(chooseGrid(toGraph(0, null))).toEqual([0, 2]);
});

it('puts each marker on its step, and joins those that share one', () => {
  const markers = [3.1, 2.5, 1, 0.5, 0.1, -0.5].map((minute, index) => ({
    at: atMinute(minute),
    label: `#${6 - index}`,
    summary: '',
    createdBy: 'ada',
  }));
  const steps = toSteps(toGraph(1, null), { markers, stepSeconds: 60, to: atMinute(3) });
  const titles = ['12:00 · #1', '12:01 · #2 … #4', '12:02', 'Now · #5, #6'];
  expect(steps.map(({ title }) => title)).toEqual(titles);
});
