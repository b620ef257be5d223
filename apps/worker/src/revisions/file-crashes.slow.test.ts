/** Disturbs the worker at each step of a file's check. See docs/internals/crash-tests.md. */
import { compareText } from '@windlass/base';
import type { Deployment } from '@windlass/kube-model';
import { afterAll, expect, it } from 'vitest';
import {
  attemptDueRevisions,
  describeObjects,
  serializeWrites,
} from '../testing/crashes/deployment-fixture.ts';
import {
  applyFile,
  createDeployments,
  type FileFixture,
  fileFixture,
  listRevisions,
  scale,
  update,
} from '../testing/crashes/file-fixture.ts';
import { type Disturbance, Fault } from '../testing/crashes/run.ts';
import {
  type Action,
  complete,
  type Mechanics,
  type Script,
  testScripts,
} from '../testing/crashes/scripts.ts';
import { openVirtualTime } from '../testing/crashes/virtual-time.ts';
import { getContainer, isBrokenImage } from '../testing/crashes/workload-controllers.ts';
import { type Intercept, interceptStore } from '../testing/crashes/writes.ts';
import { checkDueFiles } from './check-files.ts';

const time = await openVirtualTime();
afterAll(() => time.close());

/** The deployments' surroundings, and what the test has seen of them so far. */
type Shop = FileFixture & {
  /** The images that have reached each state in the cluster. */
  readonly seen: Readonly<Record<'applied' | 'healthy', Set<string>>>;
  readonly violations: Set<string>;
};

/** Requests all of them before a worker runs. */
function atOnce(...actions: readonly Action<Shop>[]): Action<Shop> {
  return async (shop) => {
    for (const action of actions) {
      if (!(await action(shop))) return false;
    }
    return true;
  };
}

const file = applyFile({ api: '2', web: '2', gateway: '2' });
/** It takes over the revision of `web` if that still waits, and overtakes the one of `gateway`. */
const laterFile = applyFile({ api: '3', web: '2', gateway: '3' });
const lastFile = applyFile({ api: '4', web: '4', gateway: '4' });
/** Long enough for `web` to start, even after a crash. */
const shortWaitLimitMs = 3_000_000;

const common = {
  given: [createDeployments],
  followUp: [lastFile],
  interventions: { scale: scale('web', 3), 'later-file': laterFile },
};

const scripts = {
  install: { ...common, given: [], when: file, interventions: { 'later-file': laterFile } },
  update: { ...common, when: file, followUp: [scale('web', 3), lastFile] },
  'failed-release': { ...common, when: applyFile({ api: 'exit-1', web: '2', gateway: '2' }) },
  deadline: {
    ...common,
    when: applyFile({ api: '2', web: 'never-ready', gateway: '2' }, shortWaitLimitMs),
  },
  // The first check finds the waiting revision of `web` between two open ones.
  overtaken: { ...common, when: atOnce(update('web', 'earlier'), file, scale('web', 2)) },
  'two-files': { ...common, when: atOnce(file, laterFile), interventions: {} },
} satisfies Readonly<Record<string, Script<Shop>>>;

testScripts(scripts, {
  testFile: 'file-crashes',
  sampleEvery: { kubernetes: 1, postgres: 43 },
  isAlwaysSampled: isOutdatedDecision,
  createSubject: createShop,
  toMechanics,
});

// The explorer compares each run with the undisturbed one, which must be right itself.
it.each([
  ['install', [], ['api:2', 'gateway:2', 'web:2']],
  ['update', [], ['api:2', 'gateway:2', 'web:2']],
  [
    'failed-release',
    ['api:exit-1 release-failed', 'gateway:2 prerequisite-failed', 'web:2 prerequisite-failed'],
    ['api:1', 'gateway:1', 'web:1'],
  ],
  ['deadline', ['gateway:2 prerequisite-failed'], ['api:2', 'gateway:1', 'web:never-ready']],
  [
    'overtaken',
    ['gateway:2 prerequisite-failed', 'web:2 superseded'],
    ['api:2', 'gateway:1', 'web:earlier'],
  ],
  ['two-files', ['gateway:2 superseded'], ['api:3', 'gateway:3', 'web:2']],
] as const)('without a fault, %s fails %j, and leaves %j', async (name, failures, images) => {
  const shop = await createShop();
  const { given, when } = scripts[name];
  await complete(shop, toMechanics(shop), [...given, when]);
  const failed = (await listRevisions(shop)).filter(({ status }) => status === 'FAILURE');
  expect(failed.map(({ image, errorCode }) => `${image} ${errorCode}`)).toEqual(failures);
  expect(listDeployments(shop).map(getImage).toSorted(compareText)).toEqual(images);
});

/** Whether the worker ends a wait, although a later change has arrived since it decided to. */
function isOutdatedDecision({ write, fault }: Disturbance): boolean {
  const endsWait = write.label === 'startWaiting' || write.label === 'failWaiting';
  return endsWait && (fault === Fault.PauseLonger || fault in common.interventions);
}

async function createShop(): Promise<Shop> {
  const seen = { applied: new Set<string>(), healthy: new Set<string>() };
  return { ...(await fileFixture(time)), seen, violations: new Set() };
}

function toMechanics(shop: Shop): Mechanics {
  return {
    work: (intercept) => serializeWrites(intercept, (inOrder) => checkFiles(shop, inOrder)),
    // The next check finds the revisions of this tick applied, but not healthy yet.
    tick: async () => {
      await checkOrder(shop);
      await shop.tick();
      await attemptDueRevisions(shop.createWorker());
      checkConditions(shop);
      observeRollouts(shop);
    },
    isBusy: async () => (await shop.hasOpenRevisions()) || (await hasScheduledChecks(shop)),
    readState: () => readState(shop),
    listViolations: async () => {
      await checkLastFile(shop);
      checkReplicas(shop);
      return [...shop.violations];
    },
  };
}

/** The read of the progress is a point too, so that a worker also pauses just after leasing. */
async function checkFiles(shop: Shop, intercept: Intercept): Promise<void> {
  const { databases, log } = shop.createWorker();
  // PostgreSQL returns the files in any order, and each run needs the same one.
  const leaseFileChecks = async (limit: number, leaseMs: number) => {
    const due = await shop.files.leaseFileChecks(limit, leaseMs);
    return due.toSorted((one, other) => compareText(one.idempotencyKey, other.idempotencyKey));
  };
  const files = interceptStore({ ...shop.files, leaseFileChecks }, intercept);
  // Every message is lost, so only the sweeper finds a revision that has started.
  const { wake } = interceptStore({ wake: async () => {} }, intercept);
  const hasSucceeded = await checkDueFiles({ files, databases, wake, wakeActivity: () => {}, log });
  if (!hasSucceeded) throw new Error('A check has failed.');
}

async function hasScheduledChecks({ postgres }: Shop): Promise<boolean> {
  return (await postgres.prisma.file.count({ where: { checkAt: { not: null } } })) > 0;
}

function listFiles({ postgres }: Shop) {
  return postgres.prisma.file.findMany({ orderBy: { idempotencyKey: 'asc' } });
}

async function readState(shop: Shop) {
  const { prisma } = shop.postgres;
  const revisions = await listRevisions(shop);
  const files = await listFiles(shop);
  return {
    revisions: revisions.map(({ request: _id, ...revision }) => revision),
    haveSucceeded: files.map(({ succeededAt }) => succeededAt !== null),
    cancelledParts: await prisma.fileMember.count({ where: { cancelledAt: { not: null } } }),
    // This shows a failure that was recorded twice.
    auditEntries: await prisma.auditLog.count(),
    releases: shop.startedJobs.map(getImage),
    objects: describeObjects(shop),
  };
}

function listDeployments({ listObjects }: Shop): readonly Deployment[] {
  return listObjects().filter(({ kind }) => kind === 'Deployment');
}

function getImage(workload: Parameters<typeof getContainer>[0]): string {
  return getContainer(workload).image ?? '';
}

function observeRollouts(shop: Shop): void {
  for (const live of listDeployments(shop)) {
    const { metadata, spec, status } = live;
    const isObserved = status?.observedGeneration === metadata.generation;
    const isAvailable = status?.availableReplicas === spec?.replicas;
    shop.seen.applied.add(getImage(live));
    if (isObserved && isAvailable) shop.seen.healthy.add(getImage(live));
  }
}

/** Nothing of a waiting revision is written before its prerequisite, or after it was overtaken. */
function checkConditions({ conditions, listObjects, seen, violations }: Shop): void {
  const objects = JSON.stringify(listObjects());
  for (const [image, condition] of conditions) {
    if (!objects.includes(`"${image}"`)) continue;
    if (condition === null) violations.add(`${image} was written, although it was overtaken.`);
    else if (!seen[condition.until].has(condition.image))
      violations.add(`${image} was written before ${condition.image} was ${condition.until}.`);
  }
}

/** The revisions of a deployment finish in order. */
async function checkOrder(shop: Shop): Promise<void> {
  const revisions = await listRevisions(shop);
  for (const { name, revision } of revisions.filter(({ status }) => status === 'OPEN')) {
    const later = revisions.filter((each) => each.name === name && each.revision > revision);
    if (later.some(({ status }) => status !== 'OPEN'))
      shop.violations.add(`A later revision of ${name} has finished before revision ${revision}.`);
  }
}

/** The last file ends up whole, unless it is broken, or a scale has cancelled a part of it. */
async function checkLastFile(shop: Shop): Promise<void> {
  const { lastImages, violations } = shop;
  const last = (await listFiles(shop)).at(-1);
  const isDoomed = lastImages === null || lastImages.some(isBrokenImage);
  const hasSucceeded = last?.succeededAt instanceof Date;
  if (isDoomed) {
    if (hasSucceeded) violations.add('The last file has succeeded without all its parts.');
    return;
  }
  if (!hasSucceeded) violations.add('The last file has not succeeded.');
  const liveImages = listDeployments(shop).map(getImage);
  for (const image of lastImages) {
    if (!liveImages.includes(image)) violations.add(`The cluster lacks ${image}.`);
  }
}

/** No scale is lost. */
function checkReplicas(shop: Shop): void {
  for (const { metadata, spec } of listDeployments(shop)) {
    const expected = shop.replicas.get(metadata.name ?? '') ?? 1;
    if (spec?.replicas !== expected)
      shop.violations.add(`${metadata.name} has ${spec?.replicas} replicas, not ${expected}.`);
  }
}
