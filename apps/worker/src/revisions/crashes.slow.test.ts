/** Disturbs the worker at each write of a revision. See docs/internals/crash-tests.md. */
import { required } from '@windlass/base';
import { applyMergePatch, type DeploymentSpec, readOwnership } from '@windlass/deployment-model';
import { deployments, findObject, persistentVolumeClaims } from '@windlass/kube';
import type { Job, KubeObject } from '@windlass/kube-model';
import { afterAll, expect, it } from 'vitest';
import { checkDrift } from '../sync/check-drift.ts';
import {
  attemptDueRevisions,
  type DeploymentFixture,
  deploymentFixture,
  describeObjects,
  serializeWrites,
  signal,
} from '../testing/crashes/deployment-fixture.ts';
import { Fault } from '../testing/crashes/run.ts';
import {
  type Action,
  complete,
  type Mechanics,
  type Script,
  testScripts,
  workUntilIdle,
} from '../testing/crashes/scripts.ts';
import { openVirtualTime } from '../testing/crashes/virtual-time.ts';
import { getContainer } from '../testing/crashes/workload-controllers.ts';
import { accept, requestChange } from '../testing/worker-fixture.ts';

const time = await openVirtualTime();
afterAll(() => time.close());

const namespace = 'default';
const name = 'shop';
const anyUser = { userId: null };

/** A deployment's surroundings, and what the test has seen of them so far. */
type Shop = DeploymentFixture & {
  /** The newest request with the name. */
  requestId: string;
  mayLoseData: boolean;
  /** Of the volume claim, after the last tick. */
  claimUid: string | null;
  /** The highest revision that each Deployment has had, by its UID. */
  readonly revisionByUid: Map<string | undefined, number>;
  readonly violations: Set<string>;
};

function toVersion(version: number) {
  return { image: `shop:${version}`, files: [{ path: '/etc/shop', content: `v${version}` }] };
}

const service = { ports: [{ port: 80, targetPort: 8080 }] };
const withoutService = {
  release: { command: ['migrate'] },
  strategy: { type: 'Recreate' } as const,
  volumeClaims: [{ name: 'data', size: '1Gi' }],
  volumes: [{ name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } }],
};

function create(
  version: number,
  spec: Partial<DeploymentSpec> = { ...withoutService, service },
): Action<Shop> {
  return async (shop) => {
    const request = await accept(shop.requests, namespace, name, {
      ...spec,
      ...toVersion(version),
    });
    shop.requestId = request.id;
    shop.mayLoseData = false;
    return true;
  };
}

function change(operation: 'UPDATE' | 'ROLLBACK' | 'DELETE', patch: object | null): Action<Shop> {
  return async ({ requests }) => {
    const { kind } = await requestChange(requests, name, operation, (current) => {
      const spec = operation === 'UPDATE' ? applyMergePatch(current, patch) : current;
      return { spec: spec as DeploymentSpec, patch };
    });
    return kind === 'accepted';
  };
}

const update = (version: number, fields = {}) =>
  change('UPDATE', { ...toVersion(version), ...fields });
const rollBack = change('ROLLBACK', null);
const deleteKeepingData = change('DELETE', null);
const deleteWithData: Action<Shop> = async (shop) => {
  const isAccepted = await change('DELETE', { deletesVolumeClaims: ['data'] })(shop);
  shop.mayLoseData ||= isAccepted;
  return isAccepted;
};

const deletions = { delete: deleteKeepingData, 'delete-data': deleteWithData };
const creation = { given: [], when: create(1) };
const addition = { given: [create(1, withoutService)], when: update(2, { service }) };
const existing = { given: [create(1)], followUp: [create(2)], interventions: {} };
/** For a script that only differs from another one in its follow-up. */
const variant = { interventions: {}, onlyFault: Fault.PauseLonger };

const scripts: Readonly<Record<string, Script<Shop>>> = {
  create: { ...creation, followUp: [deleteWithData], interventions: deletions },
  'create-then-replace': { ...creation, followUp: [deleteWithData, create(2)], ...variant },
  update: {
    ...addition,
    followUp: [update(3, { service: null })],
    interventions: { ...deletions, cancel: rollBack },
  },
  'update-then-replace': {
    ...addition,
    followUp: [deleteKeepingData, create(3, withoutService)],
    ...variant,
  },
  rollback: {
    given: [create(1), update(2)],
    when: rollBack,
    followUp: [update(3)],
    interventions: deletions,
  },
  delete: { ...existing, when: deleteKeepingData },
  'delete-data': { ...existing, when: deleteWithData },
};

testScripts(scripts, {
  testFile: 'revisions/crashes',
  sampleEvery: { kubernetes: 1, postgres: 11 },
  createSubject: createShop,
  toMechanics,
});

// The explorer only pauses before a write, but the worker also confirms its lease after a creation.
it.each([
  ['create services', [], create(1), []],
  ['create configmaps', [create(1)], update(2), [update(3)]],
  ['create persistentvolumeclaims', [], create(1), [deleteKeepingData]],
] as const)('a pause after `%s` deletes nothing', async (label, given, when, followUp) => {
  const shop = await createShop();
  const mechanics = toMechanics(shop);
  await complete(shop, mechanics, given);
  await when(shop);
  let beforeResuming: unknown = null;
  await workUntilIdle(mechanics, async (write, send) => {
    const response = await send();
    if (write.label !== label) return response;
    await workUntilIdle(mechanics);
    await complete(shop, mechanics, followUp);
    beforeResuming = shop.listObjects();
    return response;
  });
  expect(shop.listObjects()).toEqual(beforeResuming);
});

async function createShop(): Promise<Shop> {
  return {
    ...(await deploymentFixture(time)),
    requestId: '',
    mayLoseData: false,
    claimUid: null,
    revisionByUid: new Map(),
    violations: new Set(),
  };
}

function toMechanics(shop: Shop): Mechanics {
  return {
    work: (intercept) =>
      serializeWrites(intercept, (inOrder) => attemptDueRevisions(shop.createWorker(inOrder))),
    tick: async () => {
      await checkData(shop);
      await checkRollout(shop);
      await shop.tick();
    },
    isBusy: shop.hasOpenRevisions,
    readState: () => readState(shop),
    listViolations: async () => {
      checkReleases(shop);
      await checkStatus(shop);
      await checkLeftovers(shop);
      return [...shop.violations];
    },
  };
}

async function readState(shop: Shop) {
  const { type, status, error, spec } = await getRequest(shop);
  const deployment = await shop.requests.getDeployment(anyUser, name);
  return {
    request: { type, status, error, spec },
    deployment: { image: deployment?.image, health: deployment?.health },
    releases: listReleasedImages(shop),
    objects: describeObjects(shop),
  };
}

async function getRequest({ requests, requestId }: Shop) {
  return required(await requests.getRequest(anyUser, requestId), 'the request');
}

function listReleasedImages({ startedJobs }: Shop) {
  return startedJobs.map((job) => getContainer(job).image);
}

/** Data is only deleted on request. */
async function checkData(shop: Shop): Promise<void> {
  const claim = await findObject(shop.kube, persistentVolumeClaims, { namespace, name: 'data' });
  const uid = claim?.metadata.uid ?? null;
  const isLost = shop.claimUid !== null && shop.claimUid !== uid;
  if (isLost && !shop.mayLoseData) shop.violations.add('The data was deleted without a request.');
  shop.claimUid = uid;
}

/** A Deployment never returns to an earlier revision, and only gets an image after its release. */
async function checkRollout(shop: Shop): Promise<void> {
  const live = await findObject(shop.kube, deployments, { namespace, name });
  if (live === null) return;
  const { revision } = readOwnership(live.metadata);
  const highest = shop.revisionByUid.get(live.metadata.uid) ?? 0;
  if (revision < highest) shop.violations.add(`Revision ${revision} has undone ${highest}.`);
  else shop.revisionByUid.set(live.metadata.uid, revision);
  const { image } = getContainer(live);
  if (!listReleasedImages(shop).includes(image))
    shop.violations.add(`${image} was rolled out without its release.`);
}

/** No scenario deploys an image twice, except by a rollback, which runs no release. */
function checkReleases(shop: Shop): void {
  const images = listReleasedImages(shop);
  if (new Set(images).size < images.length)
    shop.violations.add(`A release has run twice: ${images.join(', ')}.`);
}

/** The last request has succeeded, and the user sees what the cluster has. */
async function checkStatus(shop: Shop): Promise<void> {
  const { preflightSources, syncDeps, settings } = shop.createWorker();
  const options = { driftSettings: settings, lockSettings: settings, referenceCache: new Map() };
  await checkDrift({ ...preflightSources, ...syncDeps, ...options, signal }, namespace);

  const { type, status, error, spec } = await getRequest(shop);
  const shown = await shop.requests.getDeployment(anyUser, name);
  const live = await findObject(shop.kube, deployments, { namespace, name });
  const requestedImage = type === 'DELETE' ? undefined : spec.image;
  const liveImage = live === null ? undefined : getContainer(live).image;
  const add = (violation: string) => shop.violations.add(violation);
  if (status !== 'SUCCESS') add(`The request has the status ${status}: ${error?.message}`);
  if (liveImage !== requestedImage) add(`The cluster has ${liveImage}, not ${requestedImage}.`);
  if (shown?.image !== liveImage) add(`The user sees ${shown?.image}, not ${liveImage}.`);
  if (shown !== null && shown.health !== 'Healthy') add(`The deployment is ${shown.health}.`);
  for (const { message } of shown?.drift ?? []) add(`${message}.`);
}

/** No object is left, except the data that a deletion keeps. */
async function checkLeftovers(shop: Shop): Promise<void> {
  const { type, spec } = await getRequest(shop);
  const isExpected = (object: KubeObject) => {
    if (object.kind === 'PersistentVolumeClaim') return !shop.mayLoseData;
    if (type === 'DELETE') return false;
    if (object.kind === 'Job') return !(object as Job).spec?.suspend;
    return object.kind !== 'Service' || spec.service !== undefined;
  };
  for (const object of shop.listObjects()) {
    if (!isExpected(object)) shop.violations.add(`${object.kind} ${object.metadata.name} is left.`);
  }
}
