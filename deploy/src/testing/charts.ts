/** Renders charts with Helm. */

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  type CommandOutcome,
  infraModuleDir,
  locateServers,
  pinnedVersion,
  run,
} from '@windlass/testkit';
import { parseAllDocuments } from 'yaml';
import { isManifest, type Manifest } from './manifest.ts';

export const repositoryDir = resolve(import.meta.dirname, '../../..');

/** The apps that are separate Deployments. The single pod combines them. */
export const appCharts = ['api', 'worker', 'watcher', 'reconciler'] as const;
const otherCharts = ['single-pod', 'migrations', 'lockmgr', 'lease-consumer'] as const;
/** All charts with an image of their own. The chart `platform` combines them. */
export const chartNames = [...appCharts, ...otherCharts] as const;
export type ChartName = (typeof chartNames)[number] | 'platform';

/** Both Helm 4 and Helm 3 are supported. */
export const helmNames = ['helm', 'helm3'] as const;
export type HelmName = (typeof helmNames)[number];

/** `make test-nightly` repeats some tests with Helm 3. Tests that guard data use all `helmNames`. */
export const testedHelm: HelmName =
  process.env['WINDLASS_TEST_HELM'] === 'helm3' ? 'helm3' : 'helm';

/** By default, Helm assumes an older Kubernetes version than the charts support. */
const kubernetesVersion = pinnedVersion(
  readFileSync(join(infraModuleDir, 'go.mod'), 'utf8'),
  'k8s.io/kubernetes',
);

/** Required values of the charts. */
const required: Partial<Record<ChartName, readonly string[]>> = {
  api: ['settings.TRUSTED_PROXIES=10.0.0.0/8'],
  'single-pod': ['settings.TRUSTED_PROXIES=10.0.0.0/8'],
  'lease-consumer': ['consumer.stream.name=test-stream'],
};

export type RenderOptions = {
  readonly helm?: HelmName;
  /** In the format of `--set`, after the chart's required values. */
  readonly set?: readonly string[];
  /**
   * In the format of `--set-json`. Numbers then have the same type as in a values file, instead of
   * integer.
   */
  readonly setJson?: readonly string[];
  /** Also use the chart's example values for a region. */
  readonly region?: boolean;
  /** Values files in the chart's folder. */
  readonly values?: readonly string[];
  /** Instead of the Kubernetes version that the tests use. */
  readonly kubeVersion?: string;
  readonly namespace?: string;
  /** False: without the chart's required values. */
  readonly complete?: boolean;
};

export function chartDir(chart: ChartName): string {
  return join(repositoryDir, 'deploy/charts', chart);
}

/** Runs `helm template`. Returns the result even if it fails. */
export function tryRender(chart: ChartName, options: RenderOptions = {}): Promise<CommandOutcome> {
  const { helm = 'helm', namespace = 'windlass' } = options;
  const args = ['template', `windlass-${chart}`, chartDir(chart), '--namespace', namespace];
  return run(locateServers().path(helm), [...args, ...valueArguments(chart, options)]);
}

/** The objects that a chart renders. Rejects with Helm's error message. */
export async function render(
  chart: ChartName,
  options: RenderOptions = {},
): Promise<readonly Manifest[]> {
  const { exitCode, stdout, stderr } = await tryRender(chart, options);
  if (exitCode !== 0) throw new Error(`${chart} doesn't render: ${stderr}`);
  return parseManifests(stdout);
}

export function lint(chart: ChartName, helm: HelmName): Promise<CommandOutcome> {
  const args = ['lint', '--strict', chartDir(chart), ...valueArguments(chart, {})];
  return run(locateServers().path(helm), args);
}

export function parseManifests(text: string): readonly Manifest[] {
  return parseAllDocuments(text).flatMap((document) => {
    if (document.errors.length > 0) throw document.errors[0];
    const value: unknown = document.toJS();
    if (value === null) return [];
    if (!isManifest(value)) throw new Error(`not an object of Kubernetes: ${String(document)}`);
    return [value];
  });
}

function valueArguments(chart: ChartName, options: RenderOptions): readonly string[] {
  const { set = [], setJson = [], region = false, values: files = [], complete = true } = options;
  const { kubeVersion = kubernetesVersion } = options;
  const example = chart === 'lockmgr' ? 'values-us-east.yaml' : 'values-eu-west-1.yaml';
  const values = [
    ...(complete ? ['global.localImages=true', ...(required[chart] ?? [])] : []),
    ...set,
  ];
  return [
    '--kube-version',
    kubeVersion,
    ...[...(region ? [example] : []), ...files].flatMap((file) => [
      '--values',
      join(chartDir(chart), file),
    ]),
    ...values.flatMap((value) => ['--set', value]),
    ...setJson.flatMap((value) => ['--set-json', value]),
  ];
}
