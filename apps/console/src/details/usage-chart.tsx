/** The card with one graph. The chart library is large, so import this file lazily. */
import { Group } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { Note, Section } from '../components/page.tsx';
import { TimeChart } from '../components/time-chart.tsx';
import { chooseGrid, formatAmount, type Graph, toSteps } from '../data/graphs.ts';

const HEIGHT_PX = 200;
const titles = { cpu: 'CPU', memory: 'Memory', disk: 'Disk' };
const withoutData = {
  cpu: 'No data for this time. CPU usage needs two samples of a running container.',
  memory: 'No data for this time.',
  disk: 'No data for this time. The kubelet does not report the usage of all types of volumes.',
};

function listLines({ metric, points }: Graph) {
  const limitLabel = metric === 'disk' ? 'Size' : 'Limit';
  const lines = [
    {
      name: 'request',
      label: 'Request',
      color: 'var(--mantine-color-dimmed)',
      strokeDasharray: '2 3',
    },
    { name: 'limit', label: limitLabel, color: 'var(--critical-fill)', strokeDasharray: '7 4' },
  ] as const;
  return lines.filter(({ name }) => points.some((point) => point[name] !== null));
}

export default function UsageChart(props: { readonly of: Graph; readonly all: Schemas['Graphs'] }) {
  const { of: graph, all } = props;
  const { metric, points } = graph;
  const title = titles[metric];
  const measured = points.flatMap(({ used }) => used ?? []);
  if (measured.length === 0) {
    return (
      <Section title={title}>
        <Note>{withoutData[metric]}</Note>
      </Section>
    );
  }
  const format = (amount: number | null = null) =>
    amount === null ? 'none' : formatAmount(metric, amount);
  const peak = format(Math.max(...measured));
  const area = { name: 'used', label: 'Used', color: 'var(--progress-fill)' };
  const lines = listLines(graph);
  const legend = (
    <Group gap="0 1rem" fz={13} c="dimmed">
      <LegendItem of={area} text={`Peak ${peak}`} />
      {lines.map((line) => (
        <LegendItem
          key={line.name}
          of={line}
          text={`${line.label} ${format(points.at(-1)?.[line.name])}`}
        />
      ))}
    </Group>
  );
  return (
    <Section title={title} actions={legend}>
      <TimeChart
        label={`${title} usage over time. Peak: ${peak}`}
        steps={toSteps(graph, all)}
        grid={chooseGrid(graph)}
        heightPx={HEIGHT_PX}
        {...{ area, lines, format }}
      />
    </Section>
  );
}

function LegendItem(props: {
  readonly of: { readonly color: string; readonly strokeDasharray?: string };
  readonly text: string;
}) {
  const { color, strokeDasharray } = props.of;
  return (
    <Group gap={6}>
      <svg width={18} height={2} aria-hidden>
        <path d="M0 1h18" stroke={color} strokeWidth={2} strokeDasharray={strokeDasharray} />
      </svg>
      {props.text}
    </Group>
  );
}
