/**
 * What Argo CD needs from the charts. It renders them again and again without a cluster, and shows
 * no notes. Argo CD itself doesn't run here. Read next: docs/operations/argo-cd.md.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { locateServers, shellExamples, succeed } from '@windlass/testkit';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  type ChartName,
  chartDir,
  chartNames,
  type RenderOptions,
  render,
  repositoryDir,
  tryRender,
} from './testing/charts.ts';
import { readYamlExample, toAssignments } from './testing/examples.ts';
import type { Manifest } from './testing/manifest.ts';

const installationGuide = 'docs/getting-started/install.md';
const argoGuide = 'docs/operations/argo-cd.md';
const allParts = 'global.locks=true,global.streams=true,lease-consumer.consumer.stream.name=a';

type Example = readonly [chart: ChartName, name: string, options: RenderOptions];

function read(path: string): string {
  return readFileSync(join(repositoryDir, path), 'utf8');
}

function listExamples(chart: ChartName): readonly Example[] {
  const files = globSync('values*.yaml', { cwd: chartDir(chart) }).toSorted();
  return files.map((file) => [chart, file, { values: [file] }]);
}

function readGuideExample(document: string, text: string): Example {
  const setJson = toAssignments(readYamlExample(document, text));
  return ['platform', `the values of ${document}`, { setJson, set: [allParts] }];
}

const examples: readonly Example[] = [
  ...chartNames.flatMap(listExamples),
  ...listExamples('platform'),
  ['platform', 'high availability', { values: ['../../high-availability/values.yaml'] }],
  readGuideExample('docs/reference/installation.md', 'className'),
  readGuideExample('docs/operations/teams.md', 'teams:'),
];

it.each(examples)('%s with %s renders the same text twice', async (chart, _name, options) => {
  const [first, second] = await Promise.all([tryRender(chart, options), tryRender(chart, options)]);
  expect(first).toMatchObject({ exitCode: 0 });
  expect(second.stdout).toBe(first.stdout);
});

// Two renderings in the same second wouldn't show this.
it('no template reads the clock, or distinguishes an upgrade from an installation', () => {
  const folders = 'deploy/{charts/*,library-chart}/templates';
  const templates = globSync(`${folders}/*.{yaml,tpl}`, { cwd: repositoryDir });
  const forbidden = /(?:\{\{-?|[(=]) *now\b|Release\.Is(?:Install|Upgrade)/;
  expect(templates).not.toEqual([]);
  expect(templates.filter((file) => forbidden.test(read(file)))).toEqual([]);
});

describe("the guide's Application", () => {
  const { source, destination } = readYamlExample(argoGuide, 'kind: Application').spec;
  const setJson = toAssignments(source.helm.valuesObject);
  let objects: readonly Manifest[] = [];

  beforeAll(async () => {
    objects = await render('platform', { setJson, set: [allParts], complete: false });
  });

  it('has a deadline for each Job, because a sync has none', () => {
    const jobs = objects.filter(({ kind }) => kind === 'Job');
    expect(jobs).toHaveLength(2);
    for (const { spec } of jobs) expect(spec).toHaveProperty('activeDeadlineSeconds');
  });

  // With server-side apply, Argo CD reports their absence as a difference (argoproj/argo-cd#11143).
  it('has the type fields that Kubernetes adds to volume claim templates', () => {
    const claims = objects.flatMap(({ spec }) => spec?.volumeClaimTemplates ?? []);
    expect(claims).toHaveLength(3);
    for (const claim of claims) {
      expect(claim).toMatchObject({ apiVersion: 'v1', kind: 'PersistentVolumeClaim' });
    }
  });

  it("needs no notes, because the guide has all of the notes' commands", async () => {
    const output = await succeed(locateServers().path('helm'), [
      'install',
      source.helm.releaseName,
      chartDir('platform'),
      `--namespace=${destination.namespace}`,
      '--dry-run=client',
      ...setJson.map((value) => `--set-json=${value}`),
    ]);
    const notes = required(output.split('\nNOTES:\n')[1], 'the notes');
    const commands = required(notes.match(/^\w.*/gm), 'the commands of the notes');
    expect(shellExamples(installationGuide).join('')).toContain(commands.join('\n'));
  });
});
