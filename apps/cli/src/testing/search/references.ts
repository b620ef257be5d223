/**
 * Specs that refer to secrets, volume claims, databases, ports and certificates, which change and
 * vanish.
 * These steps predict nothing: harm.ts judges each result by the cluster.
 */
// oxlint-disable vitest/no-standalone-expect -- the steps run inside the search's test
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Deployment } from '@windlass/kube-model';
import { eventually, temporaryFolder, testAuthority } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { applyLine, type Result, soon, type World, windlass } from './checks.ts';
import { change, expectAdditions, isRefusal, listWarnings, readSnapshot, topics } from './harm.ts';
import { type Kind, list, listAll, toPath } from './objects.ts';
import { remove, withSource } from './users.ts';

export const databases = ['orders', 'restored'] as const;
const claims = ['first', 'second'];
const goodFile = {
  strategy: 'RollingUpdate',
  secret: 'keys',
  key: 'KEY',
  isOptional: false,
  claim: 'first',
  database: 'orders',
  port: 8080,
  target: 8080 as number | string,
  hasCertificate: true,
};
type File = typeof goodFile;
type State = { file: File; counter: number };
type Step = { toString: () => string; run: (state: State, world: World) => Promise<unknown> };

const toStep = (title: string, run: Step['run']): Step => ({ toString: () => `\n${title}`, run });
const nextImage = (state: State) => `shop:1.${++state.counter}`;
const expectSuccess = ({ code, stderr }: Result) =>
  expect(`${code} ${stderr}`, 'check 4: no failure without a cause').toMatch(/^0 /);

function toDocument({ file, counter }: State, name: string): string {
  const secretKeyRef = { name: `${name}-${file.secret}`, key: file.key, optional: file.isOptional };
  const persistentVolumeClaim = { claimName: `${name}-${file.claim}` };
  const tlsSecret = file.hasCertificate ? `${name}-tls` : undefined;
  return JSON.stringify({
    deployment: name,
    image: `shop:1.${counter}`,
    labels: { volumes: 'simulated' }, // See admission.ts.
    strategy: { type: file.strategy },
    ports: [{ name: `web-${file.port}`, containerPort: file.port }],
    readinessProbe: { tcpSocket: { port: file.port } },
    envFrom: [{ secretRef: { name: `${name}-settings` } }],
    env: [
      { name: 'TOKEN', secretKeyRef },
      { name: 'DATABASE', database: { name: file.database, key: 'url' } },
    ],
    volumeClaims: claims.map((each) => ({
      name: `${name}-${each}`,
      size: '1Gi',
      accessMode: 'ReadWriteMany',
    })),
    volumes: [{ name: 'data', mountPath: '/data', persistentVolumeClaim }],
    service: { ports: [{ name: 'http', port: 80, targetPort: file.target }] },
    ingress: { host: `${name}.example.com`, tlsSecret },
  });
}

/** The stand-in starts no server for MySQL. */
export async function createDatabase(world: World, name: string) {
  expectSuccess(await windlass(world, `db create ${name} --engine mysql`));
}

const issue = async (host: string) => (await testAuthority('search')).issue(host, [host]);

/** As an admin, because the teams of other tests may have the same hosts. */
export async function setCertificate(world: World, name: string, host: string) {
  const { certificate, key } = await issue(host);
  const folder = temporaryFolder();
  const path = join(folder.path, 'tls.crt');
  writeFileSync(path, certificate);
  const line = `secret set ${name} --from-file ${path} --from-file tls.key=-`;
  return windlass(world, line, key, 'admin').finally(() => folder.remove());
}

async function restoreSecrets(_state: State, world: World) {
  const { name } = world;
  for (const secret of ['keys', 'settings'])
    expectSuccess(await windlass(world, `secret set ${name}-${secret} KEY --no-restart`, 'a'));
  expectSuccess(await setCertificate(world, `${name}-tls`, `${name}.example.com`));
}

async function hasDamage(world: World) {
  const { faults, workload } = await readSnapshot(world);
  return faults.length > 0 || workload.volumeClaimIds.size < claims.length;
}

async function runChange(world: World, line: string, stdin?: string) {
  const isDamaged = await hasDamage(world);
  const result = await change({ isDamaged }, world, line, stdin);
  const isExcused =
    (isDamaged && /was rolled out, but/.test(result.stderr)) ||
    /tlsSecret must name|no earlier/i.test(result.stderr);
  if (!isExcused) expectSuccess(result);
  return result;
}

const applyFile = (state: State, world: World) =>
  runChange(world, applyLine, toDocument(state, world.name));

const apply = (edit: Partial<File>) =>
  toStep(`apply a new image with ${JSON.stringify(edit)}`, (state, world) => {
    Object.assign(state, { file: { ...state.file, ...edit }, counter: state.counter + 1 });
    return applyFile(state, world);
  });

const applyAgain = toStep('apply again', applyFile);
const rollback = toStep('rollback', (_state, world) => runChange(world, `rollback ${world.name}`));
const restart = toStep('restart', (_state, world) => runChange(world, `restart ${world.name}`));
const deploy = toStep('deploy a new image', (state, world) =>
  runChange(world, `deploy ${world.name} --image ${nextImage(state)}`),
);
const promote = toStep('promote', (state, world) =>
  withSource(world, nextImage(state), (line) => runChange(world, line)),
);
const scale = toStep('scale', async (_state, world) => {
  const [live] = await list<Deployment>(world, 'deployments');
  await runChange(world, `scale ${world.name} ${live?.spec?.replicas === 1 ? 2 : 1}`);
});

const setSecret = toStep('secret set', async (state, world) => {
  const [before, isDamaged] = [await readSnapshot(world), await hasDamage(world)];
  const result = await windlass(world, `secret set ${world.name}-keys KEY`, nextImage(state));
  if (!(isDamaged && (isRefusal(result) || /was rolled out, but/.test(result.stderr))))
    expectSuccess(result);
  expectAdditions(before, await readSnapshot(world));
});

const setWrongCertificate = toStep(
  "secret set another host's certificate",
  async (_state, world) => {
    const before = await readSnapshot(world);
    const { code } = await setCertificate(world, `${world.name}-tls`, 'wrong.example.org');
    if (before.workload.ingress?.tls?.[0]?.secretName === undefined) return;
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
  const spec = { ports: [{ name: 'other', port: 9_000 }] };
  await kubectl(world, 'services', '', { metadata, spec });
  await kubectl(world, 'secrets', '-keys', { metadata, stringData: { OTHER: 'a' } });
  await kubectl(world, 'persistentvolumeclaims', '-first', { metadata });
  await kubectl(world, 'ingresses', '', { metadata });
});

const loseVolumeClaim = (name: string) =>
  toStep(`lose the ${name} claim`, async (_state, world) => {
    await kubectl(world, 'persistentvolumeclaims', `-${name}`);
    const path = toPath(world, 'persistentvolumeclaims', `${world.name}-${name}`);
    await eventually(async () => (await world.kube.send('GET', path)).status === 404, soon);
  });

const replaceDatabase = (name: string) =>
  toStep(`delete the database ${name}, and create it again`, async (_state, world) => {
    expectSuccess(await windlass(world, `db delete ${name} --delete-data --yes`));
    await eventually(async () => {
      const secrets = await listAll(world, 'secrets');
      return !secrets.some(({ metadata }) => metadata.name?.startsWith(name));
    }, soon);
    await createDatabase(world, name);
  });

const edits: readonly Partial<File>[] = [
  { strategy: 'Recreate' },
  { port: 3000, target: 3000 },
  { port: 3000, target: 'web-3000' },
  { port: 3000 },
  { target: 80 },
  { database: 'restored' },
  { claim: 'second' },
  { claim: 'misspelt' },
  { secret: 'misspelt' },
  { key: 'MISSPELT' },
  { key: 'MISSPELT', isOptional: true },
  { hasCertificate: false },
];

export const anyReferenceStep = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom(...edits).map(apply) },
  { weight: 2, arbitrary: fc.constant(rollback) },
  { weight: 3, arbitrary: fc.constantFrom(deploy, applyAgain, restart, scale, promote, setSecret) },
  {
    weight: 2,
    arbitrary: fc.constantFrom(
      add,
      repair,
      apply(goodFile),
      apply({ ...goodFile, strategy: 'Recreate' }),
    ),
  },
  fc.constantFrom(...['keys', 'settings'].map(deleteSecret), deleteKey),
  fc.constantFrom(deleteSecret('tls'), swapCertificate, setWrongCertificate),
  fc.constantFrom(...claims.map(loseVolumeClaim), ...databases.map(replaceDatabase)),
);

/** These once did harm silently. A short run is too short to find them by chance. */
export const knownSequences = [
  [
    add,
    apply({ port: 3000, target: 3000 }),
    rollback,
    apply({ database: 'restored' }),
    rollback,
    loseVolumeClaim('first'),
    apply({}),
    replaceDatabase('orders'),
    restart,
  ],
  [
    setWrongCertificate,
    deleteSecret('tls'),
    applyAgain,
    repair,
    apply({ target: 80 }),
    apply({ strategy: 'Recreate', claim: 'misspelt' }),
    apply(goodFile),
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
    const { stdout } = await windlass(world, `why ${world.name}`);
    const hidden = faults.filter(({ topic }) => !topics[topic].test(stdout));
    expect(hidden, `check 12: why shows each fault\n${stdout}`).toEqual([]);
    const listed = { code: 1, stdout: expect.stringContaining(world.name) };
    expect(await readStatus(world), 'check 12: status lists it').toMatchObject(listed);
  }, soon);
}

export async function runReferenceSteps(world: World, steps: readonly Step[]) {
  const state = { file: goodFile, counter: 0 };
  try {
    for (const step of [repair, applyAgain, ...steps, repair, apply(goodFile)]) {
      await step.run(state, world);
      await expectFaultsShown(world);
    }
    // The last revision may have accepted a risk, so this takes a new one.
    nextImage(state);
    await eventually(async () => {
      const result = await windlass(world, applyLine, toDocument(state, world.name));
      expectSuccess(result);
      expect(listWarnings(result), 'check 12: a warning ends with its cause').toEqual([]);
      const { stdout } = await readStatus(world);
      expect(stdout, 'check 12: a warning ends with its cause').not.toContain(world.name);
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
