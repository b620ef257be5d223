/** Renders each chart as a subchart of somebody else's chart, which has global values of its own. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { locateServers, succeed, temporaryFolder, testKubernetes } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import {
  type ChartName,
  chartDir,
  chartNames,
  parseManifests,
  render,
  testedHelm,
  tryRender,
} from './testing/charts.ts';
import { getContainer, type Manifest, only } from './testing/manifest.ts';

const optOut = { podLabels: { inject: 'false' }, podAnnotations: { inject: 'disabled' } };
const commonLabels = { inject: 'true' };
const proxies = { settings: { TRUSTED_PROXIES: '10.0.0.0/8' } };
const app = { commonLabels, test: optOut };
const parts = {
  api: app,
  worker: app,
  watcher: app,
  reconciler: app,
  migrations: { commonLabels, ...optOut },
  lockmgr: { ...app, resources: { limits: { cpu: '' } } },
  'lease-consumer': { ...app, consumer: { stream: { name: 'orders' } } },
};
const values: Record<ChartName, object> = {
  ...parts,
  api: { ...app, ...proxies },
  'single-pod': { ...app, ...proxies },
  platform: { ...parts, passwords: optOut },
};
const global = {
  imagePullSecrets: ['one', { name: 'two' }, 'two'],
  omitUserIds: true,
  imageRegistry: 'example.com',
  locks: true,
  streams: true,
  postgresql: { auth: { password: 'hunter2' } },
  databaseSecrte: 'mine',
};

const charts = [...chartNames, 'platform'] as const;
const folder = temporaryFolder();
afterAll(folder.remove);

beforeAll(async () => {
  for (const chart of charts) {
    const umbrella = join(folder.path, chart);
    cpSync(chartDir(chart), join(umbrella, 'charts', chart), {
      recursive: true,
      dereference: true,
    });
    const shown = await succeed(locateServers().path('helm'), ['show', 'chart', chartDir(chart)]);
    const { name, version } = parse(shown);
    const dependencies = [{ name, version, alias: 'theirs', condition: 'theirs.enabled' }];
    const write = (file: string, content: object) =>
      writeFileSync(join(umbrella, file), stringify(content));
    write('Chart.yaml', { apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies });
    write('values.yaml', { global, theirs: { enabled: true, ...values[chart] } });
  }
});

/** Pods, and the pod templates of workloads. */
function listPods(objects: readonly Manifest[]) {
  return objects.flatMap((each) => (each.kind === 'Pod' ? each : (each.spec?.template ?? [])));
}

describe(`with ${testedHelm}`, () => {
  const helm = testedHelm;
  const run = (...args: readonly string[]) => succeed(locateServers().path(helm), args);
  const renderUmbrella = async (chart: ChartName) =>
    parseManifests(
      await run('template', 'shop', join(folder.path, chart), '--kube-version=1.34.0'),
    );

  it.each(charts)('all pods of %s follow the values of the parent', async (chart) => {
    const objects = await renderUmbrella(chart);
    const pods = listPods(objects);
    const counts: Partial<Record<ChartName, number>> = { platform: 16, migrations: 1 };
    expect(pods).toHaveLength(counts[chart] ?? 2);
    for (const { spec } of pods) {
      expect(spec?.imagePullSecrets).toEqual([{ name: 'one' }, { name: 'two' }]);
      expect(spec?.securityContext).toMatchObject({ runAsNonRoot: true });
      expect(JSON.stringify(spec)).not.toMatch(/"(?:runAsUser|runAsGroup|fsGroup)"/);
    }
    for (const { metadata, spec } of pods) {
      const mustFinish = spec?.restartPolicy === 'Never';
      expect(metadata?.labels?.['inject'] === 'false').toBe(mustFinish);
      expect(metadata?.annotations?.['inject'] === 'disabled').toBe(mustFinish);
    }
    for (const { metadata } of objects.filter(({ kind }) => kind === 'Pod')) {
      expect(metadata.annotations).toMatchObject({ 'helm.sh/hook': 'test' });
    }
  });

  it('a parent can remove the CPU limit of the lock manager', async () => {
    const { resources } = getContainer(only(await renderUmbrella('lockmgr'), 'StatefulSet'));
    expect(resources?.limits).toEqual({ memory: '512Mi' });
  });

  it('the notes name the global values that a chart ignores', async ({ onTestFinished }) => {
    const { kubeconfigPath, namespace, drop } = await testKubernetes();
    onTestFinished(drop);
    const listIgnored = async (...args: readonly string[]) => {
      const cluster = [`--kubeconfig=${kubeconfigPath}`, `--namespace=${namespace}`];
      const output = await run(
        'install',
        'shop',
        ...args,
        '--set=global.localImages=true',
        '--dry-run',
        ...cluster,
      );
      const notes = required(output.split('\nNOTES:\n')[1], 'the notes');
      expect(notes).not.toContain('hunter2');
      return [...new Set(notes.match(/(?<=ignores these values: ).*(?=\.)/g))];
    };
    for (const chart of charts) {
      expect(await listIgnored(join(folder.path, chart), '--render-subchart-notes')).toEqual([
        chart === 'platform'
          ? 'global.databaseSecrte, global.postgresql'
          : 'global.databaseSecrte, global.locks, global.postgresql, global.streams',
      ]);
    }
    expect(await listIgnored(chartDir('platform'))).toEqual([]);
    expect(await listIgnored(chartDir('platform'), '--set=global.natsURL=a')).toEqual([
      'global.natsURL',
    ]);
  }, 300_000);
});

it("adds the global pull secrets to a chart's own", async () => {
  const set = ['imagePullSecrets[0].name=own', 'global.imagePullSecrets={shared}'];
  expect(listPods(await render('worker', { set })).map(({ spec }) => spec)).toMatchObject(
    Array.from({ length: 2 }, () => ({ imagePullSecrets: [{ name: 'own' }, { name: 'shared' }] })),
  );
});

it.each([
  ['worker', String.raw`test.podLabels.app\.kubernetes\.io/name=a`, 'test.podLabels: remove'],
  ['worker', String.raw`test.podAnnotations.helm\.sh/hook=a`, 'test.podAnnotations: remove'],
  ['migrations', String.raw`podLabels.app\.kubernetes\.io/instance=a`, 'podLabels: remove'],
  ['worker', 'enabled=false', 'enabled'],
  ['platform', 'lockmgr.enabled=true', 'enabled'],
  ['platform', 'global.locks=null', 'locks'],
  ['lockmgr', 'service.grpcPort=8080', 'must differ'],
  [
    'lockmgr',
    'region.peers[0].regionId=us-east,region.peers[0].host=a,region.peers[0].port=1',
    'other regions',
  ],
] as const)('%s rejects %s', async (chart, value, message) => {
  expect((await tryRender(chart, { set: [value] })).stderr).toContain(message);
});
