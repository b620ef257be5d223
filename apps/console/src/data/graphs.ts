/** The axes and labels of the graphs of a deployment or database. */
import type { Schemas } from '@windlass/api-client';
import { formatBytes } from '@windlass/base';
import { formatClock } from './format.ts';

type Graphs = Schemas['Graphs'];
export type Graph = Graphs['graphs'][number];
export type Marker = Graphs['markers'][number];

const GRID_LINES_MAX = 5;
const GRID_MILLICORES = [1, 10, 100, 1_000, 10_000].flatMap((ten) => [2 * ten, 5 * ten, 10 * ten]);
/** From 1 MiB to 512 TiB. */
const GRID_BYTES = Array.from({ length: 30 }, (_, index) => 2 ** (20 + index));
const TICKS_MAX = 8;
const TICK_MINUTES = [1, 2, 5, 10, 30, 60, 180, 360];
const DAY_MINUTES = 1_440;

export function formatAmount(metric: Graph['metric'], amount: number): string {
  return metric === 'cpu' ? `${amount}m` : formatBytes(amount);
}

/** Round values from zero to the highest value, request or limit, or just above it. */
export function chooseGrid({ metric, points }: Graph): number[] {
  const values = points.flatMap(({ used, request, limit }) => [used, request, limit]);
  const peak = Math.max(1, ...values.map((value) => value ?? 0));
  const distances = metric === 'cpu' ? GRID_MILLICORES : GRID_BYTES;
  const distance = distances.find((each) => each * GRID_LINES_MAX >= peak) ?? peak;
  return Array.from({ length: Math.ceil(peak / distance) + 1 }, (_, line) => line * distance);
}

type LabelledStep = {
  readonly title: string;
  readonly tick: string | null;
  readonly marker: string | null;
  readonly values: Omit<Graph['points'][number], 'at'>;
};

/** Puts each marker on the step in which it happened. */
export function toSteps(
  { points }: Graph,
  { markers, stepSeconds, to }: Pick<Graphs, 'markers' | 'stepSeconds' | 'to'>,
): LabelledStep[] {
  const lastIndex = points.length - 1;
  const markersByStep = Map.groupBy(markers.toReversed(), (marker) =>
    points.findIndex(({ at }, index) => marker.at <= at || index === lastIndex),
  );
  const minutes = (lastIndex * stepSeconds) / 60;
  const tickMinutes = TICK_MINUTES.find((each) => each * TICKS_MAX >= minutes) ?? DAY_MINUTES;
  const clocks = points.map(({ at }, index) =>
    index === lastIndex ? 'Now' : formatClock(new Date(at), new Date(to), stepSeconds < 60),
  );
  return points.map(({ at, ...values }, index) => {
    const clock = clocks[index] ?? '';
    // When daylight saving time ends, an hour repeats.
    const time = clocks.indexOf(clock) < index ? `${clock} (repeated)` : clock;
    const marker = joinLabels(markersByStep.get(index) ?? []);
    return {
      title: marker === null ? time : `${time} · ${marker}`,
      tick: index === lastIndex ? clock : formatTick(new Date(at), tickMinutes, stepSeconds),
      marker,
      values,
    };
  });
}

/** Such as `#4`, `#4, #5` or `#4 … #9`. */
function joinLabels(markers: readonly Marker[]): string | null {
  const labels = markers.map(({ label }) => label);
  if (labels.length === 0) return null;
  return labels.length <= 2 ? labels.join(', ') : `${labels[0]} … ${labels.at(-1)}`;
}

/** Null unless the step contains a round local time. Midnight shows the date. */
function formatTick(time: Date, tickMinutes: number, stepSeconds: number): string | null {
  const daySeconds = time.getHours() * 3_600 + time.getMinutes() * 60 + time.getSeconds();
  if (daySeconds % (tickMinutes * 60) >= stepSeconds) return null;
  if (daySeconds >= stepSeconds) return formatClock(time, time);
  return time.toLocaleDateString('en-US', { month: 'short', day: 'numeric' });
}
