/** Runs the queries on Prometheus' own engine. Each series has one sample per minute, from time 0. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMissing, run, temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { toDeploymentPodPattern, toNumberedPattern } from './pod-names.ts';
import { buildQuery, type Metric, type Selection } from './queries.ts';

const lacksPromtool = isMissing('prometheus');

const web: Selection = {
  namespace: 'shop',
  podPattern: toDeploymentPodPattern('web'),
  claimPattern: toNumberedPattern('orders'),
  mainContainer: 'web',
  sidecars: [],
  createdAtMs: 570_000,
  mayInherit: false,
};
const ownLabels = { namespace: 'shop', pod: 'web-7d9f8b6c54-x7k2p', container: 'web' };
const secondPod = { pod: 'web-7d9f8b6c54-zzzzz' };
const longName = 'a'.repeat(58);
const metricNames = {
  cpu: 'container_cpu_usage_seconds_total',
  memory: 'container_memory_working_set_bytes',
  disk: 'kubelet_volume_stats_used_bytes',
};

type Case = {
  readonly metric: Metric;
  readonly selection?: Partial<Selection>;
  readonly stepSeconds?: number;
  /** Values in promtool's notation, and the labels that differ from `ownLabels`. */
  readonly series: readonly (readonly [string, object?])[];
  /** By minute and container. */
  readonly expected: Record<number, Record<string, number>>;
};

/** The series starts in the first minute after the creation. */
const fresh = (values: string) => `_x10 ${values}`;

const cases: Record<string, Case> = {
  'takes the busiest pod, and counts nothing twice': {
    metric: 'memory',
    series: [
      [fresh('5x9')],
      [fresh('7x9'), secondPod],
      [fresh('7x9'), { ...secondPod, job: 'second-scrape' }],
      [fresh('6x9'), { id: 'restarted' }],
    ],
    expected: { 10: { web: 7 } },
  },
  'leaves out other pods, namespaces and cgroups': {
    metric: 'memory',
    series: [
      [fresh('5x9')],
      [fresh('99x9'), { pod: 'web-admin-7d9f8b6c54-x7k2p' }],
      [fresh('99x9'), { namespace: 'blog' }],
      [fresh('99x9'), { container: 'POD' }],
      [fresh('99x9'), { container: '' }],
    ],
    expected: { 15: { web: 5 } },
  },
  'has a gap while no pod runs': {
    metric: 'memory',
    series: [[fresh('5 _x3 6')]],
    expected: { 12: {}, 14: { web: 6 } },
  },
  "keeps one minute's memory in a step of an hour": {
    metric: 'memory',
    stepSeconds: 3_600,
    series: [[fresh('5x9 80 5x60')]],
    expected: { 60: { web: 80 } },
  },
  'keeps a short burst of CPU in a step of an hour': {
    metric: 'cpu',
    stepSeconds: 3_600,
    series: [[fresh('600x9 600+30x3 690x60')]],
    expected: { 60: { web: 500 } },
  },
  'leaves out a predecessor, also while it is terminating': {
    metric: 'cpu',
    series: [['0+60x20', secondPod], [fresh('0+15x9')]],
    expected: { 10: {}, 15: { web: 250 } },
  },
  'leaves out a predecessor in the same step': {
    metric: 'memory',
    stepSeconds: 3_600,
    series: [['99', secondPod], [fresh('5')]],
    expected: { 59: { web: 5 } },
  },
  'shows an adopted pod, but nothing from before the adoption': {
    metric: 'cpu',
    selection: { mayInherit: true },
    series: [['0+60x9 600+15x9']],
    expected: { 10: {}, 11: {}, 13: { web: 250 } },
  },
  "does not show another user's pod with a truncated name as a sidecar": {
    metric: 'memory',
    selection: {
      podPattern: toDeploymentPodPattern(`${longName}-spy`),
      mainContainer: `${longName}-spy`,
      sidecars: [longName],
    },
    series: [
      [fresh('99x9'), { pod: `${longName}zzzzz`, container: longName }],
      [fresh('1x9'), { pod: `${longName}x7k2p`, container: `${longName}-spy` }],
      [fresh('2x9'), { pod: `${longName}x7k2p`, container: longName }],
    ],
    expected: { 15: { [`${longName}-spy`]: 1, [longName]: 2 } },
  },
  'takes names literally': {
    metric: 'memory',
    selection: { sidecars: ['.*', '"} or {container=~".+', '\\'] },
    series: [[fresh('5x9')], [fresh('99x9'), { container: 'other' }]],
    expected: { 15: { web: 5 } },
  },
  'takes the fullest volume of a database': {
    metric: 'disk',
    series: [
      [fresh('5x9'), { persistentvolumeclaim: 'orders-1' }],
      [fresh('7x9'), { persistentvolumeclaim: 'orders-2' }],
      [fresh('99x9'), { persistentvolumeclaim: 'orders-2-1' }],
      [fresh('99x9'), { persistentvolumeclaim: 'orders-1', namespace: 'blog' }],
    ],
    expected: { 15: { '': 7 } },
  },
};

function formatLabels(labels: object): string {
  const present = Object.entries(labels).filter(([, value]) => value !== '');
  return `{${present.map(([name, value]) => `${name}="${value}"`).join(',')}}`;
}

function toRuleTest(name: string, { metric, selection, stepSeconds = 30, series, expected }: Case) {
  const inputs = series.map(([values, labels]) => ({
    series: `${metricNames[metric]}${formatLabels({ ...ownLabels, ...labels })}`,
    values,
  }));
  const checks = Object.entries(expected).map(([minute, values]) => {
    const steps = { startSeconds: 600, endSeconds: 60 * Number(minute), stepSeconds };
    return {
      expr: `round(${buildQuery(metric, { ...web, ...selection }, steps)})`,
      eval_time: `${minute}m`,
      exp_samples: Object.entries(values).map(([container, value]) => ({
        labels: formatLabels({ container }),
        value,
      })),
    };
  });
  return { name, interval: '1m', input_series: inputs, promql_expr_test: checks };
}

it.skipIf(lacksPromtool)('each query returns the usage of its own resource', async () => {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const file = join(folder.path, 'tests.yaml');
  const tests = Object.entries(cases).map(([name, each]) => toRuleTest(name, each));
  writeFileSync(file, JSON.stringify({ tests }));
  const { exitCode, stdout, stderr } = await run('promtool', ['test', 'rules', file]);
  expect(exitCode === 0 ? '' : `exit code ${exitCode}\n${stdout}${stderr}`).toBe('');
});
