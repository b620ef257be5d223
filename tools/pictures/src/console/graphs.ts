/** The graphs of a deployment with a memory leak, a gap, a raised limit and many revisions. */
import type { Schemas } from '@windlass/api-client';
import { ago } from './deployments.ts';
import type { Scene } from './scene.ts';

const MIB = 2 ** 20;
const HOURS = 168;
const hours = Array.from({ length: HOURS + 1 }, (_, hour) => hour);
const toTime = (hour: number) => ago(60 * (HOURS - hour));
const isInGap = (hour: number) => hour > 40 && hour < 52 && hour !== 46;

const cpu = hours.map((hour) => ({
  at: toTime(hour),
  used: isInGap(hour) ? null : Math.round(180 + 120 * Math.sin(hour / 3.8)),
  request: 250,
  limit: null,
}));
const memory = hours.map((hour) => ({
  at: toTime(hour),
  used: isInGap(hour) ? null : (140 + (hour < 100 ? 0 : 6 * (hour % 20))) * MIB,
  request: 128 * MIB,
  limit: (hour < 150 ? 256 : 512) * MIB,
}));

const week: Schemas['Graphs'] = {
  from: toTime(0),
  to: toTime(HOURS),
  stepSeconds: 3_600,
  graphs: ['checkout', 'proxy'].flatMap((container) => [
    { metric: 'cpu', container, points: cpu },
    { metric: 'memory', container, points: memory },
  ]),
  note: null,
  markers: [167.9, 167.5, 167.2, 150, 100, 99, 97, 96, 70, 12].map((hour, index) => ({
    at: toTime(hour),
    label: `#${41 - index}`,
    summary: `image 2.${40 - index} → 2.${41 - index}`,
    createdBy: 'system:serviceaccount:windlass:ada',
  })),
  markersOmitted: false,
};

export const graphScenes: Record<string, Scene> = {
  'deployment-graphs': {
    path: '/deployments/checkout?tab=graphs&range=week',
    responses: { '/deployments/checkout/graphs': week },
    shows: 'Limit 512 MiB',
  },
  'database-graphs-failed': {
    path: '/databases/orders?tab=graphs',
    responses: {
      '/databases/orders/graphs': { ...week, graphs: [], note: 'Prometheus could not be queried.' },
    },
  },
};
