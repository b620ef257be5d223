/**
 * Checks 17 and 18: files of several documents, whose deployments share claims, hosts, a service
 * account and databases, depend on each other, and have releases. These steps compare a file's dry
 * run with what the file does.
 */
// oxlint-disable vitest/no-standalone-expect -- the steps run inside the search's test
import type { Schemas } from '@windlass/api-client';
import { required } from '@windlass/base';
import type { Deployment, Ingress, PersistentVolumeClaim } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { applyLine, type Result, soon, type World, windlass } from './checks.ts';
import {
  expectHeldBack,
  expectNoOpenRevisions,
  expectWholeFile,
  hasCycle,
  hasFailingRelease,
  type Item,
  listDependencies,
  readHistories,
  readImages,
  readPlan,
  releases,
  runFile,
} from './file-order.ts';
import { storageClassName } from './files.ts';
import { isRefusal } from './harm.ts';
import { list, toPath } from './objects.ts';
import { readNewest } from './verdicts.ts';

const names = ['a', 'b', 'c'] as const;
const stores = ['x', 'y'] as const;

const rarely = <Value>(any: fc.Arbitrary<Value>) =>
  fc.oneof({ weight: 2, arbitrary: fc.constant(undefined) }, any);

const anyApp = fc.record(
  {
    name: fc.constantFrom(...names),
    replicas: fc.constantFrom(1, 1, 0),
    claim: fc.constantFrom(undefined, ...stores),
    /** Undefined: it only mounts the claim. */
    accessMode: fc.constantFrom(undefined, 'ReadWriteOnce', 'ReadWriteOnce', 'ReadWriteMany'),
    host: rarely(fc.constantFrom('www', 'blog')),
    account: rarely(fc.constantFrom('creates', 'uses')),
    database: rarely(fc.constantFrom(...stores)),
    dependsOn: rarely(fc.constantFrom(...names)),
    release: rarely(fc.constantFrom('works', 'works', 'fails')),
  },
  { noNullPrototype: true },
);

type App = Partial<typeof anyApp extends fc.Arbitrary<infer Value> ? Value : never> & {
  readonly name: string;
};
type Step = { toString: () => string; run: (world: World) => Promise<void> };

const toName = ({ name }: World, suffix: string) => `${name}-${suffix}`;

function toDeploymentDocument(world: World, app: App, apps: readonly App[], image: string) {
  const claimName = app.claim && toName(world, app.claim);
  const { accessMode } = app;
  return {
    deployment: toName(world, app.name),
    image,
    dependsOn: listDependencies(app, apps).map((name) => toName(world, name)),
    release: app.release && releases[app.release],
    replicas: app.replicas ?? 1,
    strategy: { type: 'Recreate' },
    labels: { volumes: 'simulated' },
    readinessProbe: { tcpSocket: { port: 80 } },
    service: { ports: [{ name: 'http', port: 80 }] },
    ingress: app.host && { host: `${toName(world, app.host)}.example.com` },
    volumeClaims: claimName &&
      accessMode && [{ name: claimName, size: '1Gi', storageClassName, accessMode }],
    volumes: claimName && [
      { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName } },
    ],
    serviceAccountName: app.account && world.name,
    createServiceAccount: app.account === 'creates' || undefined,
    env: app.database && [
      { name: 'DATABASE', database: { name: toName(world, app.database), key: 'host' } },
    ],
  };
}

/** The stand-in starts no server for MySQL. */
function toDatabaseDocuments(world: World, apps: readonly App[]) {
  const used = stores.filter((store) => apps.some(({ database }) => database === store));
  return used.map((store) => ({ database: toName(world, store), engine: 'mysql', storage: '1Gi' }));
}

async function readCluster(world: World) {
  const [deployments, ingresses, claims, databases, histories] = await Promise.all([
    list<Deployment>(world, 'deployments'),
    list<Ingress>(world, 'ingresses'),
    list<PersistentVolumeClaim>(world, 'persistentvolumeclaims'),
    windlass(world, 'get databases -o name'),
    readHistories(
      world,
      names.map((name) => toName(world, name)),
    ),
  ]);
  const objects = [...deployments, ...ingresses, ...claims];
  return { objects: objects.map(({ spec }) => spec), databases: databases.stdout, histories };
}

/** Only the check of a whole file knows that a store is new, so the worker can't repeat this. */
const isAboutNewStore = (text: string) => text.includes('which is new and empty');

function listPredictedWarnings({ stderr }: Result, name: string): string[] {
  const prefix = `warning: deployment ${name}: `;
  return stderr
    .split('\n')
    .filter((line) => line.startsWith(prefix))
    .map((line) => line.slice(prefix.length));
}

async function expectPredictedWarnings(world: World, name: string, dryRun: Result) {
  const revision: Schemas['Revision'] | undefined = await readNewest({ ...world, name });
  const predicted = listPredictedWarnings(dryRun, name);
  const real = (revision?.warnings ?? []).map(({ message }) => message);
  const unexpected = real.filter((text) => !predicted.some((each) => each.includes(text)));
  const untrue = predicted.filter(
    (text) => !isAboutNewStore(text) && !real.some((each) => text.includes(each)),
  );
  expect(
    { unexpected, untrue },
    `check 17: the dry run has the warnings of ${name}\n${dryRun.stderr}`,
  ).toEqual({ unexpected: [], untrue: [] });
}

/** Applies the documents one by one, in the order of their check, until one is rejected. */
async function expectTrueRejection(world: World, items: readonly Item[], dryRun: Result) {
  for (const { index } of await readPlan(world, items)) {
    const item = required(items[index], 'a document');
    // A release that fails would pass for a rejection.
    const release = 'deployment' in item && item.release ? releases.works : undefined;
    const alone = { ...item, dependsOn: undefined, release };
    const { code } = await runFile(world, `${applyLine} --accept-risk`, alone);
    if (code !== 0) return;
  }
  expect.fail(`check 17: a file is only rejected if one of its documents is\n${dryRun.stderr}`);
}

let imageCount = 0;

const applyFile = (apps: readonly App[]): Step => ({
  toString: () => `\napply ${JSON.stringify(apps)}`,
  run: async (world) => {
    const image = `shop:1.${++imageCount}`;
    const deployments = apps.map((app) => toDeploymentDocument(world, app, apps, image));
    const items = [...toDatabaseDocuments(world, apps), ...deployments];
    const before = await readCluster(world);
    let line = applyLine;
    let dryRun = await runFile(world, `${line} --dry-run`, ...items);
    if (dryRun.code !== 0) {
      const { code } = await runFile(world, line, ...items);
      expect([code, await readCluster(world)], 'check 17: a rejected file changes nothing').toEqual(
        [dryRun.code, before],
      );
    }
    if (hasCycle(deployments)) {
      expect(dryRun.stderr, 'check 18: a cycle is rejected').toContain('must not form a cycle');
      return;
    }
    if (isRefusal(dryRun)) {
      line += ' --accept-risk';
      dryRun = await runFile(world, `${line} --dry-run`, ...items);
    }
    if (dryRun.code !== 0) return expectTrueRejection(world, items, dryRun);

    const [plan, images] = [await readPlan(world, items), await readImages(world)];
    const { code, stderr } = await runFile(world, line, ...items);
    // Simulated pods start without their claim, but Windlass still reports that it is missing.
    const wasForetold = /was rolled out, but/.test(stderr) && dryRun.stderr.includes('warning: ');
    if (wasForetold) return expectNoOpenRevisions(world, deployments);
    if (deployments.some(hasFailingRelease)) {
      expect(`${code} ${stderr}`, 'check 18: a failed release fails the file').toMatch(/^1 /);
      return expectHeldBack(world, items, plan, images);
    }
    expect(`${code} ${stderr}`, 'check 17: an accepted file never fails halfway').toMatch(/^0 /);
    await expectWholeFile(world, deployments);
    for (const { deployment } of deployments)
      await expectPredictedWarnings(world, deployment, dryRun);
  },
});

const deleteFile = (chosen: readonly string[]): Step => ({
  toString: () => `\ndelete ${chosen.join(' and ')} with their data`,
  run: async (world) => {
    const existing = (await list(world, 'deployments')).map(({ metadata }) => metadata.name);
    const items = chosen
      .map((name) => ({ deployment: toName(world, name), image: 'shop:1' }))
      .filter(({ deployment }) => existing.includes(deployment));
    if (items.length === 0) return;
    const { code, stderr } = await runFile(world, 'delete -f - --delete-data --yes', ...items);
    expect(`${code} ${stderr}`, 'check 4: no failure without a cause').toMatch(/^0 /);
    const claims = await eventually(() => listSettledClaims(world), soon);
    const kept = [...stderr.matchAll(/claim (\S+) was not deleted/g)].map(([, name]) => name);
    expect(claims, `check 17: a claim that was not deleted exists\n${stderr}`).toEqual(
      expect.arrayContaining(kept),
    );
  },
});

async function listSettledClaims(world: World) {
  const claims = await list(world, 'persistentvolumeclaims');
  expect(claims.filter(({ metadata }) => metadata.deletionTimestamp)).toEqual([]);
  return claims.map(({ metadata }) => metadata.name);
}

/** Pods without their account take half a minute to fail. */
function createsAccountFirst(apps: readonly App[]): boolean {
  return apps.find(({ account }) => account !== undefined)?.account !== 'uses';
}

export const anyDocumentStep = fc.oneof(
  {
    weight: 5,
    arbitrary: fc
      .uniqueArray(anyApp, { selector: ({ name }) => name, minLength: 2, maxLength: 3 })
      .filter(createsAccountFirst)
      .map(applyFile),
  },
  fc.shuffledSubarray([...names], { minLength: 1 }).map(deleteFile),
);

const once = { claim: 'x', accessMode: 'ReadWriteOnce' } as const;

/** A short run is too short to find these by chance. */
export const knownDocumentSteps = [
  applyFile([
    { name: 'a', ...once, host: 'www', account: 'creates' },
    { name: 'b', ...once, accessMode: 'ReadWriteMany' },
  ]),
  applyFile([
    { name: 'a', ...once, claim: 'y', database: 'x', account: 'creates' },
    { name: 'b', ...once, claim: 'y', host: 'www', account: 'uses' },
  ]),
  applyFile([
    { name: 'a', dependsOn: 'b' },
    { name: 'b', dependsOn: 'a' },
  ]),
  applyFile([
    { name: 'a', ...once, claim: 'y', database: 'x', account: 'creates' },
    { name: 'c', dependsOn: 'b' },
    { name: 'b', ...once, claim: 'y', host: 'www', account: 'uses', release: 'fails' },
  ]),
  deleteFile(['a', 'b']),
  applyFile([
    { name: 'a', dependsOn: 'c' },
    { name: 'c', release: 'works' },
  ]),
];

export async function runDocumentSteps(world: World, steps: readonly Step[]) {
  try {
    for (const step of steps) await step.run(world);
  } finally {
    // Most of them don't exist.
    for (const name of names) await windlass(world, `delete ${toName(world, name)} --yes`);
    for (const store of stores)
      await windlass(world, `db delete ${toName(world, store)} --delete-data --yes`);
    for (const kind of ['serviceaccounts', 'persistentvolumeclaims'] as const) {
      for (const { metadata } of await list(world, kind))
        await world.kube.send('DELETE', toPath(world, kind, metadata.name));
    }
  }
}
