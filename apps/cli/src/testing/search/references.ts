/**
 * Specs that refer to secrets, volume claims, databases, ports and certificates, which change and
 * vanish.
 * These steps predict nothing: harm.ts judges each result by the cluster.
 */
// oxlint-disable vitest/no-standalone-expect -- the steps run inside the search's test
import { randomUUID } from 'node:crypto';
import type { Deployment, Service } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { findSuggestions } from '../suggestions.ts';
import { followAdvice } from './advice.ts';
import { issue, setCertificate } from './certificates.ts';
import { change } from './change.ts';
import {
  applyLine,
  type Result,
  readReported,
  soon,
  type World,
  windlass,
  withoutAdvice,
} from './checks.ts';
import { storageClassName } from './files.ts';
import {
  expectAdditions,
  isDeclinedRollback,
  isEmptyRollback,
  isRefusal,
  listWarnings,
} from './harm.ts';
import { type Kind, list, listAll, toPath } from './objects.ts';
import { edits, type File, goodFile, recreating, toMount, toSpec } from './reference-files.ts';
import { hasCertificate, readSnapshot, topics } from './snapshot.ts';
import { type Spec, spellings } from './spellings.ts';
import { remove, withSource } from './users.ts';
import { expectSameAsFile } from './verdicts.ts';

export const databases = ['orders', 'restored'] as const;
const claims = ['first', 'second'];
const foreignPort = { name: 'other', port: 9_000 };
type State = {
  file: File;
  counter: number;
  /** Whether `file` is known to describe what is running, apart from the image. */
  isApplied: boolean;
  /** Whether the last change has set a new image, so that a rollback must proceed. */
  isJustDeployed: boolean;
  /** The names of the claims that others have deleted at some time. */
  readonly deletedClaims: string[];
};
type Step = { toString: () => string; run: (state: State, world: World) => Promise<unknown> };

const toStep = (title: string, run: Step['run']): Step => ({ toString: () => `\n${title}`, run });
const nextImage = (state: State) => `shop:1.${++state.counter}`;
const expectSuccess = ({ code, stderr }: Result) =>
  expect(`${code} ${stderr}`, 'check 4: no failure without a cause').toMatch(/^0 /);

const getSpec = ({ file, counter }: State, world: World) =>
  toSpec(file, `shop:1.${counter}`, world);
const toDocument = (spec: Spec, { name }: World) => JSON.stringify({ deployment: name, ...spec });

/** The stand-in starts no server for MySQL. */
export async function createDatabase(world: World, name: string) {
  expectSuccess(await windlass(world, `db create ${name} --engine mysql`));
}

async function restoreSecrets(_state: State, world: World) {
  const { name } = world;
  for (const secret of ['keys', 'settings'])
    expectSuccess(await windlass(world, `secret set ${name}-${secret} KEY --no-restart`, 'a'));
  expectSuccess(await setCertificate(world, `${name}-tls`));
}

async function readDamage({ deletedClaims }: State, world: World) {
  const { faults, workload } = await readSnapshot(world);
  const hasLostClaim = deletedClaims.some((name) => !workload.volumeClaimIds.has(name));
  return { hasLostClaim, hasAny: hasLostClaim || faults.length > 0 };
}

/** Whether the command was rejected for a certificate that is indeed missing or wrong. */
async function lacksCertificate(world: World, { stderr }: Result): Promise<boolean> {
  const [, name] = /windlass secret set (\S+) --from-file tls\.crt/.exec(stderr) ?? [];
  if (name === undefined) return false;
  return !(await hasCertificate(world, name));
}

async function readImage(world: World) {
  const [live] = await list<Deployment>(world, 'deployments');
  return live?.spec?.template.spec?.containers[0]?.image;
}

async function runChange(state: State, world: World, line: string, stdin?: string) {
  const damage = await readDamage(state, world);
  const image = await readImage(world);
  const result = await change(damage, world, line, stdin);
  const isExcused =
    (damage.hasAny && /was rolled out, but/.test(result.stderr)) ||
    (line.startsWith('rollback') && /no earlier/i.test(result.stderr)) ||
    isEmptyRollback(result) ||
    (isDeclinedRollback(result) && !state.isJustDeployed) ||
    (await lacksCertificate(world, result));
  if (!isExcused) expectSuccess(result);
  state.isJustDeployed = image !== (await readImage(world));
  return result;
}

async function applyFile(state: State, world: World) {
  const document = toDocument(getSpec(state, world), world);
  const { code } = await runChange(state, world, applyLine, document);
  state.isApplied = code === 0;
}

const apply = (edit: Partial<File>) =>
  toStep(`apply a new image with ${JSON.stringify(edit)}`, (state, world) => {
    Object.assign(state, { file: { ...state.file, ...edit }, counter: state.counter + 1 });
    return applyFile(state, world);
  });

const applyAgain = toStep('apply again', applyFile);
const rollback = toStep('rollback', (state, world) => {
  state.isApplied = false;
  return runChange(state, world, `rollback ${world.name}`);
});
const restart = toStep('restart', (state, world) =>
  runChange(state, world, `restart ${world.name}`),
);
const deploy = toStep('deploy a new image', async (state, world) => {
  // The file sets the Service's ports, and so removes that one. `deploy` has another effect.
  const services = await listAll<Service>(world, 'services');
  const service = services.find(({ metadata }) => metadata.name === world.name);
  const hasForeignPort = service?.spec?.ports?.some(({ port }) => port === foreignPort.port);
  if (state.isApplied && !hasForeignPort) await expectSameAsFile(world, getSpec(state, world));
  await runChange(state, world, `deploy ${world.name} --image ${nextImage(state)}`);
});
const promote = toStep('promote', (state, world) =>
  withSource(world, nextImage(state), (line) => runChange(state, world, line)),
);
const scale = toStep('scale', async (state, world) => {
  const [live] = await list<Deployment>(world, 'deployments');
  await runChange(state, world, `scale ${world.name} ${live?.spec?.replicas === 1 ? 3 : 1}`);
});

const obey = toStep('follow the advice', async (state, world) => {
  const command = await followAdvice(await readDamage(state, world), world);
  if (command !== null) Object.assign(state, { isApplied: false, isJustDeployed: false });
});

const failWithVolume = toStep('add a volume, fail, and roll back', async (state, world) => {
  if (!state.isApplied || (await readDamage(state, world)).hasAny) return;
  const read = async () => {
    const [live] = await list<Deployment>(world, 'deployments');
    const { replicas, strategy, template } = live?.spec ?? {};
    return { replicas, strategy, pod: template?.spec };
  };
  const before = await read();
  const { labels, volumes = [], volumeClaims = [], ...rest } = getSpec(state, world);
  const name = `${world.name}-cache`;
  const spec = {
    ...rest,
    ...recreating,
    image: 'shop:broken',
    replicas: 1,
    labels: { ...labels, 'pod-image-pull-failure.stage.kwok.x-k8s.io': 'true' },
    volumeClaims: [...volumeClaims, { name, size: '1Gi', storageClassName }],
    volumes: [...volumes, { ...toMount(name), name: 'cache', mountPath: '/cache' }],
  };
  const line = `${applyLine} --rollback-on-failure`;
  const { stderr } = await windlass(world, line, toDocument(spec, world));
  expect(stderr, 'check 4: no failure without a cause').toContain('was rolled back to');
  expect(await read(), 'check 1: the earlier pods return').toEqual(before);
  state.isApplied = false;
});

const setSecret = toStep('secret set', async (state, world) => {
  state.isJustDeployed = false;
  const [before, damage] = [await readSnapshot(world), await readDamage(state, world)];
  const result = await windlass(world, `secret set ${world.name}-keys KEY`, randomUUID());
  if (!(damage.hasAny && (isRefusal(result) || /was rolled out, but/.test(result.stderr))))
    expectSuccess(result);
  expectAdditions(before, await readSnapshot(world));
});

const moveTarget = toStep('change only the Service', (state, world) => {
  state.file = { ...state.file, target: state.file.target === 81 ? 82 : 81 };
  return applyFile(state, world);
});

/** @param step changes only a secret or the Service */
const rollbackAfter = (step: Step) =>
  toStep(`${step.toString().trim()}, and roll back`, async (state, world) => {
    const isHealthy = state.isApplied && !(await readDamage(state, world)).hasAny;
    const usesSecret = state.file.secret === 'keys' && state.file.key === 'KEY';
    if (!isHealthy || !usesSecret) return;
    // So that there is an earlier image to which it could wrongly return.
    await apply({}).run(state, world);
    await step.run(state, world);
    const before = await readSnapshot(world);
    const { stderr } = await runChange(state, world, `rollback ${world.name}`);
    const { workload } = await readSnapshot(world);
    expect(workload, 'check 11: the pods are not at fault, and stay').toEqual(before.workload);
    expect(findSuggestions(stderr), 'check 16: there is a way forward').not.toEqual([]);
    await obey.run(state, world);
  });

const setWrongCertificate = toStep(
  "secret set another host's certificate",
  async (_state, world) => {
    const before = await readSnapshot(world);
    const { code } = await setCertificate(world, `${world.name}-tls`, 'wrong.example.org');
    if (before.workload.ingress?.tls?.[0]?.secretName !== `${world.name}-tls`) return;
    const { faults } = await readSnapshot(world);
    expect([code === 0, faults], 'check 11: the certificate stays').toEqual([false, before.faults]);
  },
);

/** Without a patch, it deletes the object. @param suffix follows the deployment's name */
async function kubectl(world: World, kind: Kind, suffix: string, patch?: object) {
  const path = `${toPath(world, kind, world.name + suffix)}?fieldManager=kubectl-patch`;
  const { status, text } = await world.kube.send(patch ? 'PATCH' : 'DELETE', path, patch);
  expect(`${status} ${text}`).toMatch(/^(?:200|404) /);
}

const deleteSecret = (name: string) =>
  toStep(`delete the Secret ${name}`, (_state, world) => kubectl(world, 'secrets', `-${name}`));
const deleteKey = toStep('delete the key', (_state, world) =>
  kubectl(world, 'secrets', '-keys', { data: { KEY: null } }),
);
const swapCertificate = toStep("patch in another host's certificate", async (_state, world) => {
  const { certificate, key } = await issue('wrong.example.org');
  await kubectl(world, 'secrets', '-tls', {
    stringData: { 'tls.crt': certificate, 'tls.key': key },
  });
});
const repair = toStep('restore the secrets', restoreSecrets);

const add = toStep('add a port, a key and annotations', async (_state, world) => {
  const metadata = { annotations: { 'other.example.com/owner': 'bob' } };
  const spec = { ports: [foreignPort] };
  await kubectl(world, 'services', '', { metadata, spec });
  await kubectl(world, 'secrets', '-keys', { metadata, stringData: { OTHER: 'a' } });
  await kubectl(world, 'persistentvolumeclaims', '-first', { metadata });
  await kubectl(world, 'ingresses', '', { metadata });
});

const loseVolumeClaim = (name: string) =>
  toStep(`lose the ${name} claim`, async (state, world) => {
    const claimName = `${world.name}-${name}`;
    const { claim, workload } = await readSnapshot(world);
    if (!workload.volumeClaimIds.has(claimName)) return;
    state.deletedClaims.push(claimName);
    await kubectl(world, 'persistentvolumeclaims', `-${name}`);
    const path = toPath(world, 'persistentvolumeclaims', claimName);
    await eventually(async () => (await world.kube.send('GET', path)).status === 404, soon);
    // A rollback depends on the health, which must not change between it and its dry run.
    if (claim === claimName)
      await eventually(async () => (await readReported(world)).health !== 'Healthy', soon);
  });

const replaceDatabase = (name: string) =>
  toStep(`delete the database ${name}, and create it again`, async (state, world) => {
    // In the file, the name now means another database.
    state.isApplied &&= state.file.database !== name;
    expectSuccess(await windlass(withoutAdvice(world), `db delete ${name} --delete-data --yes`));
    await eventually(async () => {
      const secrets = await listAll(world, 'secrets');
      return !secrets.some(({ metadata }) => metadata.name?.startsWith(name));
    }, soon);
    await createDatabase(world, name);
  });

const anyEdit = fc
  .tuple(fc.constantFrom(...edits), fc.subarray(spellings))
  .map(([edit, chosen]) => apply({ ...edit, spellings: chosen }));

export const anyReferenceStep = fc.oneof(
  { weight: 6, arbitrary: anyEdit },
  { weight: 2, arbitrary: fc.constant(obey) },
  { weight: 2, arbitrary: fc.constant(rollback) },
  { weight: 3, arbitrary: fc.constantFrom(deploy, applyAgain, restart, scale, promote, setSecret) },
  {
    weight: 2,
    arbitrary: fc.constantFrom(add, repair, apply(goodFile), apply({ ...goodFile, ...recreating })),
  },
  fc.constantFrom(...['keys', 'settings'].map(deleteSecret), deleteKey),
  fc.constantFrom(failWithVolume, rollbackAfter(setSecret), rollbackAfter(moveTarget)),
  fc.constantFrom(deleteSecret('tls'), swapCertificate, setWrongCertificate),
  fc.constantFrom(...claims.map(loseVolumeClaim), ...databases.map(replaceDatabase)),
);

/** These once did harm silently. A short run is too short to find them by chance. */
export const knownSequences = [
  [
    add,
    deploy,
    apply({ ports: [9090], probe: 3000, target: 3000, databaseKey: 'host' }),
    rollback,
    apply({ database: 'restored' }),
    rollback,
    loseVolumeClaim('first'),
    apply({ spellings }),
    replaceDatabase('orders'),
    restart,
  ],
  [
    setWrongCertificate,
    deleteSecret('tls'),
    applyAgain,
    apply({ certificate: 'renewed' }),
    obey,
    repair,
    apply({ ports: [], target: 80, hosts: ['blog'], hasSpareClaim: true }),
    apply({ ...recreating, claim: 'classless' }),
    apply(goodFile),
    apply({ ports: [8080, 9090], admin: 'first', claim: 'second', reference: 'first' }),
    rollback,
    deleteKey,
    scale,
  ],
];

const readStatus = (world: World) => windlass(world, `status -n ${world.namespace} -o name`);

/** Check 12. */
async function expectFaultsShown(world: World) {
  const { faults } = await readSnapshot(world);
  if (faults.length === 0) return;
  await eventually(async () => {
    const { stdout } = await windlass(withoutAdvice(world), `why ${world.name}`);
    const hidden = faults.filter(({ topic }) => !topics[topic].test(stdout));
    expect(hidden, `check 12: why shows each fault\n${stdout}`).toEqual([]);
    const listed = { code: 1, stdout: expect.stringContaining(world.name) };
    expect(await readStatus(world), 'check 12: status lists it').toMatchObject(listed);
  }, soon);
}

export async function runReferenceSteps(world: World, steps: readonly Step[]) {
  const state: State = {
    file: goodFile,
    counter: 0,
    isApplied: false,
    isJustDeployed: false,
    deletedClaims: [],
  };
  try {
    for (const step of [repair, applyAgain, ...steps, repair, apply(goodFile)]) {
      if (step !== obey) world.advice.length = 0;
      await step.run(state, world);
      await expectFaultsShown(world);
    }
    // The last revision may have accepted a risk, so this takes a new one.
    nextImage(state);
    await eventually(async () => {
      const result = await windlass(world, applyLine, toDocument(getSpec(state, world), world));
      expectSuccess(result);
      expect(listWarnings(result), 'check 12: a warning ends with its cause').toEqual([]);
      const { stdout } = await readStatus(world);
      expect(stdout, 'check 12: a warning ends with its cause').not.toContain(world.name);
    }, soon);
    expectSuccess(await windlass(world, `delete ${world.name} --delete-data --yes`));
    await eventually(async () => {
      const left = await list(world, 'persistentvolumeclaims');
      expect(left, 'check 1: --delete-data also deletes the claims of earlier specs').toEqual([]);
    }, soon);
  } finally {
    // It may not exist after a failure, which must not be hidden.
    await remove(world).catch(() => undefined);
    for (const kind of ['secrets', 'persistentvolumeclaims'] as const) {
      for (const { metadata } of await list(world, kind))
        await world.kube.send('DELETE', toPath(world, kind, metadata.name));
    }
  }
}
