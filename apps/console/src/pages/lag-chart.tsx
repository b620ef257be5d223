/** The chart library is large, so import this file lazily. */
import '@mantine/charts/styles.css';
import { AreaChart } from '@mantine/charts';
import type { Schemas } from '@windlass/api-client';
import { formatAge } from '@windlass/base';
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
  const data = lagSeconds.map((lag, step) => {
    const time = new Date(Date.parse(startsAt) + 1_000 * stepSeconds * step);
    return { lag, time: formatClock(time, time, true) };
  });
  const ticks = [0, data.length / 2, -1].flatMap((step) => data.at(step)?.time ?? []);
  const label = { 'aria-label': `Highest lag of any shard in the last hour. ${summary}` };
  return (
    <AreaChart
      h={props.heightPx}
      data={data}
      dataKey="time"
      series={[{ name: 'lag', label: 'Highest lag', color: `var(--${props.tone}-fill)` }]}
      curveType="linear"
      connectNulls={false}
      // A value between two gaps has no line.
      dotProps={{ r: 1.1, strokeWidth: 0 }}
      withGradient={false}
      tickLine="none"
      strokeDasharray="0"
      gridColor="var(--line)"
      textColor="var(--mantine-color-dimmed)"
      valueFormatter={formatLag}
      areaChartProps={{ ...label, margin: { top: 12, right: 16 } }}
      xAxisProps={{ ticks, tickFormatter: (time: string) => time.slice(0, 'hh:mm'.length) }}
      yAxisProps={{ domain: [0, 3 * grid], ticks: [0, grid, 2 * grid, 3 * grid] }}
    />
  );
}
