/**
 * Checks 17 and 18 under a small ResourceQuota. Kubernetes is the judge: a file without a warning
 * must get all its pods, even if its rollouts only fit one at a time.
 */
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { recountQuota } from '../quota.ts';
import { applyLine, soon, type World, windlass } from './checks.ts';
import {
  expectWholeFile,
  hasCycle,
  listDependencies,
  readHistories,
  releases,
  runFile,
} from './file-order.ts';
import { listAll, toPath } from './objects.ts';
import { limitMi, strategies, toNeeds } from './quotas.ts';

const names = ['a', 'b', 'c'] as const;

/** The amounts are requests for memory. With 0, there is no release. */
type App = {
  readonly name: string;
  readonly podMi: number;
  readonly replicas: number;
  readonly strategy: keyof typeof strategies;
  readonly releaseMi: number;
  readonly dependsOn?: string | undefined;
};
export type QuotaFiles = readonly (readonly App[])[];

const anyApp: fc.Arbitrary<App> = fc.record({
  name: fc.constantFrom(...names),
  podMi: fc.constantFrom(64, 128, 256, 256, 384, 512, 2_048),
  replicas: fc.constantFrom(1, 1, 1, 0, 2),
  strategy: fc.constantFrom('surge', 'replace', 'recreate'),
  releaseMi: fc.constantFrom(0, 0, 0, 64, 256),
  dependsOn: fc.constantFrom(undefined, undefined, undefined, ...names),
});

export const anyQuotaFiles: fc.Arbitrary<QuotaFiles> = fc.array(
  fc.uniqueArray(anyApp, { selector: ({ name }) => name, minLength: 2, maxLength: 3 }),
  { maxLength: 6, size: 'max' },
);

const quarter = { podMi: 256, replicas: 1, strategy: 'surge', releaseMi: 0 } as const;
const [a, b, c] = [
  { ...quarter, name: 'a' },
  { ...quarter, name: 'b' },
  { ...quarter, name: 'c' },
];

export const knownQuotaFiles: QuotaFiles = [
  [a, b, c],
  // There is only room for one more pod at a time.
  [{ ...a, dependsOn: 'c' }, { ...b, releaseMi: 64 }, c],
  [a, { ...b, podMi: 2_048 }],
  // The second one needs the room that the first one frees.
  [
    { ...a, replicas: 0 },
    { ...b, podMi: 768, strategy: 'recreate' },
  ],
];

const toName = (world: World, suffix: string) => `${world.name}-${suffix}`;
const sum = (amounts: Iterable<number>) => [...amounts].reduce((total, each) => total + each, 0);

function toDocuments(world: World, apps: readonly App[], image: string) {
  return apps.map((app) => ({
    deployment: toName(world, app.name),
    image,
    replicas: app.replicas,
    strategy: strategies[app.strategy],
    dependsOn: listDependencies(app, apps).map((name) => toName(world, name)),
    ...toNeeds(app.podMi),
    ...(app.releaseMi > 0 && { release: { ...releases.works, ...toNeeds(app.releaseMi) } }),
  }));
}

/** Otherwise, a check that warns too often would pass, because no such file is applied. */
const knownResults = [true, true, false, true];

export async function runQuotaFiles(world: World, files: QuotaFiles) {
  const quota = { metadata: { name: 'small' }, spec: { hard: { memory: `${limitMi}Mi` } } };
  const running = new Map<string, App>();
  try {
    await world.kube.send('POST', toPath(world, 'resourcequotas'), quota);
    for (const [position, apps] of files.entries()) {
      await expectUsage(world, running);
      const isApplied = await applyFile(world, running, apps, `shop:1.${position}`);
      if (files === knownQuotaFiles)
        expect(isApplied, `check 15: file ${position} is applied if it fits`).toBe(
          knownResults[position],
        );
      if (isApplied) for (const app of apps) running.set(app.name, app);
    }
    await expectUsage(world, running);
  } finally {
    await world.kube.send('DELETE', toPath(world, 'resourcequotas', 'small'));
    // Some of them may not exist.
    for (const name of names) await windlass(world, `delete ${toName(world, name)} --yes`);
  }
}

/** Returns whether the file was applied. */
async function applyFile(
  world: World,
  running: ReadonlyMap<string, App>,
  apps: readonly App[],
  image: string,
): Promise<boolean> {
  const items = toDocuments(world, apps, image);
  if (hasCycle(items)) return false;
  const dryRun = await runFile(world, `${applyLine} --dry-run`, ...items);
  const largestMi = (app: App) => Math.max(app.podMi, running.get(app.name)?.podMi ?? 0);
  const addedMi = sum(apps.map((app) => (app.replicas + 1) * largestMi(app) + app.releaseMi));
  if (getUsedMi(running) + addedMi <= limitMi)
    expect(dryRun, 'check 15: no warning without a cause').toMatchObject({ code: 0, stderr: '' });
  // The real file might wait for room until its timeout.
  if (dryRun.code === 0 && dryRun.stderr.includes('warning: ')) return false;

  const deployments = items.map(({ deployment }) => deployment);
  const before = await readHistories(world, deployments);
  const { code, stderr } = await runFile(world, applyLine, ...items);
  expect(code, `check 17: the dry run and the file agree\n${dryRun.stderr}\n${stderr}`).toBe(
    dryRun.code,
  );
  if (code === 0) await expectWholeFile(world, items);
  else {
    const after = await readHistories(world, deployments);
    expect(after, 'check 17: a rejected file changes nothing').toEqual(before);
  }
  return code === 0;
}

function getUsedMi(running: ReadonlyMap<string, App>): number {
  return sum(running.values().map(({ podMi, replicas }) => podMi * replicas));
}

/** Also waits until the quota has counted the pods, so that the next two verdicts see the same. */
async function expectUsage(world: World, running: ReadonlyMap<string, App>) {
  const usedMi = getUsedMi(running);
  const expected = { 0: '0', [limitMi]: '1Gi' }[usedMi] ?? `${usedMi}Mi`;
  await eventually(async () => {
    const pods = await listAll(world, 'pods');
    expect(pods.filter(({ metadata }) => metadata.deletionTimestamp)).toEqual([]);
    const used = await recountQuota(world.kube, world.namespace, 'small');
    expect(used['memory'], 'check 17: without a warning, all pods start').toBe(expected);
  }, soon);
}
