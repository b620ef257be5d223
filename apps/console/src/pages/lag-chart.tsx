/** The chart library is large, so import this file lazily. */
import type { Schemas } from '@windlass/api-client';
import { formatAge } from '@windlass/base';
import { TimeChart } from '../components/time-chart.tsx';
import { formatClock, type Tone } from '../data/format.ts';

/** Round distances between grid lines. The smallest keeps a few seconds of lag from looking bad. */
const GRID_SECONDS = [30, 120, 300, 600, 1_200, 3_600, 10_800, 21_600];
const DAY_SECONDS = 86_400;

const formatLag = (seconds: number) => formatAge(1_000 * seconds);

export default function LagChart(props: {
  readonly of: Schemas['StreamApplication']['lagHistory'];
  readonly tone: Tone;
  readonly heightPx: number;
}) {
  const { startsAt, stepSeconds, lagSeconds, summary } = props.of;
  const peak = Math.max(0, ...lagSeconds.map((lag) => lag ?? 0));
  const grid =
    GRID_SECONDS.find((seconds) => 3 * seconds >= peak) ??
    DAY_SECONDS * Math.ceil(peak / DAY_SECONDS / 3);
  const tickSteps = [0, Math.floor(lagSeconds.length / 2), lagSeconds.length - 1];
  const steps = lagSeconds.map((lag, step) => {
    const time = new Date(Date.parse(startsAt) + 1_000 * stepSeconds * step);
    const tick = tickSteps.includes(step) ? formatClock(time, time) : null;
    return { title: formatClock(time, time, true), tick, values: { lag } };
  });
  return (
    <TimeChart
      label={`Highest lag of any shard in the last hour. ${summary}`}
      steps={steps}
      area={{ name: 'lag', label: 'Highest lag', color: `var(--${props.tone}-fill)` }}
      grid={[0, grid, 2 * grid, 3 * grid]}
      format={formatLag}
      heightPx={props.heightPx}
    />
  );
}
