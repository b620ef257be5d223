/** Disturbs the worker at each write of a preview. See docs/internals/crash-tests.md. */
import { required } from '@windlass/base';
import { configMaps, fieldManager, findObject, namespaces, secrets } from '@windlass/kube';
import { secretLabel } from '@windlass/kube-model';
import { afterAll } from 'vitest';
import { toTeamNamespace } from '../teams/team-namespace.ts';
import {
  attemptDueRevisions,
  type DeploymentFixture,
  deploymentFixture,
  describeObjects,
  signal,
} from '../testing/crashes/deployment-fixture.ts';
import { Fault } from '../testing/crashes/run.ts';
import {
  type Action,
  type Mechanics,
  type Script,
  testScripts,
} from '../testing/crashes/scripts.ts';
import { openVirtualTime } from '../testing/crashes/virtual-time.ts';
import type { Intercept } from '../testing/crashes/writes.ts';
import { accept } from '../testing/worker-fixture.ts';
import { markerName } from './marker.ts';

const time = await openVirtualTime();
afterAll(() => time.close());

const namespace = 'pool-1';
const identifier = `web.${namespace}`;

/** A pool with one namespace, and a pipeline that fills each preview as soon as it is confirmed. */
type Pool = DeploymentFixture & {
  /** The preview that the pipeline has opened. Null after it has closed it. */
  previewId: string | null;
  isFilled: boolean;
  /** The names of the objects that must stay, by UID: the admin's, and those of the open preview. */
  readonly protectedObjects: Map<string | undefined, string>;
  readonly violations: Set<string>;
};

/** Also renews. All previews have the same name, so that only the ID tells a successor apart. */
const open: Action<Pool> = async (pool) => {
  const input = { pool: 'pool', name: 'pr-1', createdBy: 'ada', namespaces: [namespace] };
  const row = await pool.previews.openPreview(input);
  if (row === null || row.state === 'closing') return false;
  pool.previewId = row.id;
  return true;
};

const close: Action<Pool> = async (pool) => {
  const isClosed = await pool.previews.closePreview(required(pool.previewId, 'a preview'));
  pool.previewId = null;
  pool.isFilled = false;
  for (const [uid, name] of pool.protectedObjects)
    if (name !== 'Secret registry') pool.protectedObjects.delete(uid);
  return isClosed;
};

const scripts: Readonly<Record<string, Script<Pool>>> = {
  open: { given: [], when: open, followUp: [close], interventions: { close, renew: open } },
  'open-then-replace': {
    given: [],
    when: open,
    followUp: [close, open],
    interventions: {},
    onlyFault: Fault.PauseLonger,
  },
  close: { given: [open], when: close, followUp: [open], interventions: { open } },
};

testScripts(scripts, {
  testFile: 'previews/crashes',
  sampleEvery: { kubernetes: 1, postgres: 11 },
  createSubject: createPool,
  toMechanics,
});

function toMechanics(pool: Pool): Mechanics {
  return {
    work: (intercept) => runChecks(pool, intercept),
    tick: () => tick(pool),
    isBusy: () => isBusy(pool),
    readState: async () => {
      const { state, name, leftovers } = await readRow(pool);
      const { [`ConfigMap ${markerName}`]: marker, ...objects } = describeObjects(pool);
      return { state, name, leftovers, hasMarker: marker !== undefined, objects };
    },
    listViolations: async () => [...pool.violations, ...(await listStatusViolations(pool))],
  };
}

async function createPool(): Promise<Pool> {
  const fixture = await deploymentFixture(time);
  const { kube, teams, previews } = fixture;
  const labels = { 'windlass.dev/team': 'shop', 'windlass.dev/pool': 'pool' };
  const annotations = { 'windlass.dev/hosts': '*.example.net', 'windlass.dev/preview-hours': '72' };
  const metadata = { name: namespace, labels, annotations };
  await kube.create(namespaces, { metadata }, { fieldManager });
  await kube.create(secrets, { metadata: { namespace, name: 'registry' } }, { fieldManager });
  const team = required(toTeamNamespace(metadata), "the team's namespace");
  await teams.saveList(await teams.listVersion(), [team]);
  await previews.syncPools();
  const state = { previewId: null, isFilled: false };
  return { ...fixture, ...state, protectedObjects: new Map(), violations: new Set() };
}

async function runChecks(pool: Pool, intercept: Intercept): Promise<void> {
  const { previewChecker, shares } = pool.createWorker(intercept);
  shares.update(await pool.teams.listNamespaces());
  await previewChecker.run(signal);
  await previewChecker.drain();
}

async function tick(pool: Pool): Promise<void> {
  checkProtectedObjects(pool);
  const { id, isConfirmed } = await readRow(pool);
  if (isConfirmed && id === pool.previewId && !pool.isFilled) await fill(pool);
  await attemptDueRevisions(pool.createWorker());
  await pool.tick();
}

async function fill(pool: Pool): Promise<void> {
  pool.isFilled = true;
  const metadata = { namespace, name: 'password', labels: { [secretLabel]: 'true' } };
  await pool.kube.create(secrets, { metadata }, { fieldManager });
  await accept(pool.requests, namespace, identifier, {
    service: { ports: [{ port: 80, targetPort: 8080 }] },
    volumeClaims: [{ name: 'data', size: '1Gi' }],
  });
}

async function isBusy(pool: Pool): Promise<boolean> {
  const { id, isConfirmed } = await readRow(pool);
  const isChanging = id !== null && !isConfirmed;
  return isChanging || pool.hasOpenRevisions();
}

async function readRow({ previews }: Pool) {
  return required(await previews.findPreview({ namespace }), 'the row');
}

/** Only a closed preview loses objects. */
function checkProtectedObjects(pool: Pool): void {
  const objects = pool.listObjects().filter(({ metadata }) => metadata.namespace === namespace);
  for (const [uid, name] of pool.protectedObjects) {
    const exists = objects.some(({ metadata }) => metadata.uid === uid);
    if (!exists) pool.violations.add(`${name} was deleted without a request.`);
  }
  for (const { kind, metadata } of objects) {
    if (pool.isFilled || metadata.name === 'registry')
      pool.protectedObjects.set(metadata.uid, `${kind} ${metadata.name}`);
  }
}

/** The row and the marker show what the pipeline has requested, and a closed preview leaves nothing. */
async function listStatusViolations(pool: Pool): Promise<readonly string[]> {
  const { id, state, isConfirmed, expiresAt } = await readRow(pool);
  if (pool.previewId === null) {
    const records = await pool.observed.listLiveRecords(namespace);
    const left = [...Object.keys(describeObjects(pool)), ...records.map(({ name }) => name)]
      .filter((name) => name !== `Namespace ${namespace}` && name !== 'Secret registry')
      .map((name) => `${name} is left.`);
    return state === 'free' ? left : [...left, `The namespace is ${state}.`];
  }
  if (id !== pool.previewId || !isConfirmed) return [`The preview is not confirmed: ${state}.`];
  const marker = await findObject(pool.kube, configMaps, { namespace, name: markerName });
  const isMarked =
    marker?.data?.['id'] === id && marker.data['expiresAt'] === expiresAt?.toISOString();
  return isMarked ? [] : ['The marker differs from the row.'];
}
