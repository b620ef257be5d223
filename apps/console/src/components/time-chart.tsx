/** Draws all charts. The chart library is large, so only import this from a file that is lazy. */
import '@mantine/charts/styles.css';
import { AreaChart, type AreaChartSeries } from '@mantine/charts';
import { useElementSize } from '@mantine/hooks';
import { placeLabels } from './place-labels.ts';

const Y_AXIS_PX = 72;
const margin = { top: 20, right: 24 };

type ChartStep = {
  /** Shown in the tooltip, and read by screen readers. With markers, it must be unique. */
  readonly title: string;
  /** Its text on the time axis. Null: none. */
  readonly tick: string | null;
  /** The label of a vertical line. */
  readonly marker?: string | null;
  /** By the name of the series. Null is a gap. */
  readonly values: Readonly<Record<string, number | null>>;
};

export function TimeChart(props: {
  readonly label: string;
  /** Oldest first, and equally far apart. */
  readonly steps: readonly ChartStep[];
  readonly area: AreaChartSeries;
  /** Drawn without a fill, such as limits. */
  readonly lines?: readonly AreaChartSeries[];
  /** The values of the grid lines, from zero to the top. */
  readonly grid: number[];
  readonly format: (value: number) => string;
  readonly heightPx: number;
}) {
  const { label, steps, area, lines = [], grid } = props;
  const { ref, width } = useElementSize();
  const ticks = new Map(steps.flatMap(({ title, tick }) => (tick === null ? [] : [[title, tick]])));
  // Recharts passes the label on to its SVG element, although its types don't list the attribute.
  const chartProps = { 'aria-label': label, margin };
  return (
    <AreaChart
      ref={ref}
      h={props.heightPx}
      data={steps.map(({ title, values }) => ({ title, ...values }))}
      dataKey="title"
      series={[area, ...lines]}
      areaProps={({ name }) =>
        name === area.name
          ? {}
          : { type: 'stepAfter', fillOpacity: 0, strokeWidth: 1.5, dot: false, activeDot: false }
      }
      referenceLines={toMarkerLines(steps, width - Y_AXIS_PX - margin.right)}
      curveType="linear"
      connectNulls={false}
      // A value between two gaps has no line.
      dotProps={{ r: 1.1, strokeWidth: 0 }}
      withGradient={false}
      tickLine="none"
      strokeDasharray="0"
      gridColor="var(--line)"
      textColor="var(--mantine-color-dimmed)"
      valueFormatter={props.format}
      areaChartProps={chartProps}
      xAxisProps={{
        ticks: [...ticks.keys()],
        tickFormatter: (title: string) => ticks.get(title) ?? '',
        minTickGap: 16,
      }}
      yAxisProps={{ domain: [0, Math.max(...grid)], ticks: grid, width: Y_AXIS_PX }}
    />
  );
}

/** Each marker gets its line. Where labels would overlap, only the newer one is shown. */
function toMarkerLines(steps: readonly ChartStep[], plotPx: number) {
  const lastIndex = Math.max(1, steps.length - 1);
  const markers = steps.flatMap(({ title, marker }, index) =>
    marker ? [{ title, text: marker, share: index / lastIndex }] : [],
  );
  const placed = placeLabels(markers.toReversed(), plotPx, { allowsRepeats: true });
  return markers.map(({ title, text, share }) => {
    const line = { x: title, color: 'var(--mantine-color-dimmed)', strokeOpacity: 0.6 };
    const place = placed.find((each) => each.title === title);
    if (place === undefined) return line;
    const dx = place.left + place.width / 2 - share * plotPx;
    return { ...line, label: { value: text, position: 'top' as const, dx } };
  });
}
