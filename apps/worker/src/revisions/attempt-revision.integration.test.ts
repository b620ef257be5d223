/** Single attempts with a made-up lease, for states that a running worker rarely gets into. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LeasedRevision } from '@windlass/deployment-store';
import { configMaps, type KubeClient, services } from '@windlass/kube';
import { eventually, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { LocksDeps } from '../locks/config-map.ts';
import { type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';
import { attemptRevision } from './attempt-revision.ts';
import type { AttemptOutcome } from './outcome.ts';

const noLocks: LocksDeps['lockSettings'] = {
  locksAddress: [],
  locksCaFile: null,
  ownNamespace: 'ops',
};

let fixture: WorkerFixture;
let installation: string;

beforeAll(async () => {
  fixture = await workerFixture();
  fixture.start();
  installation = await fixture.installation();
});
afterAll(async () => {
  await fixture?.close();
});

describe('a revision', () => {
  it('creates the Service again after the old one was deleted', async () => {
    const { kube, namespace } = fixture;
    const key = { namespace, name: 'leaving' };
    const held = (finalizers: readonly string[]) =>
      kube.jsonPatch(
        services,
        key,
        [{ op: 'add', path: '/metadata/finalizers', value: finalizers }],
        { fieldManager: 'other-tool' },
      );
    const request = await fixture.create('leaving', { service: { ports: [{ port: 80 }] } });
    await fixture.finished(request);
    // Load balancers have such a finalizer until the cloud has removed them.
    await held(['example.com/load-balancer']);
    await kube.delete(services, key);
    const lease = buildLease(fixture, request.id, 'leaving', request.revision + 1, 'nginx:new');
    const retry = () =>
      attemptAs(kube, () => true, {
        ...lease,
        spec: { ...lease.spec, service: { ports: [{ port: 81 }] } },
      });
    expect(await retry()).toMatchObject({
      kind: 'transient',
      error: { code: 'object-terminating' },
    });
    await held([]);
    expect(await retry()).toMatchObject({ kind: 'done' });
    const service = await kube.get(services, key);
    expect(service.metadata.deletionTimestamp).toBeUndefined();
    expect(service['spec']).toMatchObject({ ports: [{ port: 81 }] });
  });
});

it('keeps the ConfigMap for locks up to date, and only needs it to turn them on', async () => {
  const { kube, namespace } = fixture;
  const request = await fixture.create('elected');
  await fixture.finished(request);
  const update = buildLease(fixture, request.id, 'elected', request.revision, 'nginx:1.28');
  const turnOn = { ...update, spec: { ...update.spec, locks: true }, patch: { locks: true } };
  const later = { ...turnOn, applied: turnOn };
  const attempt = (lease: LeasedRevision, settings: Partial<typeof noLocks>) =>
    attemptAs(kube, () => true, lease, { ...noLocks, ...settings });
  const key = { namespace, name: 'windlass-locks' };
  const readData = async () => (await kube.get(configMaps, key)).data;
  const unavailable = { kind: 'permanent', error: { code: 'locks-unavailable' } };
  const folder = temporaryFolder();
  onTestFinished(() => folder.remove());
  const tls = { locksAddress: ['lockmgr:9090'], locksCaFile: join(folder.path, 'ca.pem') };

  expect(await attempt(turnOn, {})).toMatchObject(unavailable);
  expect(await attempt(turnOn, tls)).toMatchObject(unavailable);
  const certificate = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  writeFileSync(
    tls.locksCaFile,
    certificate + certificate.replaceAll('CERTIFICATE', 'PRIVATE KEY'),
  );
  await kube.create(configMaps, { metadata: key }, { fieldManager: 'other-tool' });
  expect(await attempt(turnOn, tls)).toMatchObject(unavailable);
  await kube.delete(configMaps, key);

  expect(await attempt(turnOn, tls)).toMatchObject({ kind: 'done' });
  expect(await attempt(later, {})).toMatchObject({ kind: 'done' });
  expect(await readData()).toMatchObject({
    address: 'lockmgr.ops.svc:9090',
    'ca.crt': certificate,
  });
  await attempt(later, { locksAddress: ['a.east:1', '[::1]:2'] });
  expect(await readData()).toEqual({ address: 'a.east:1,[::1]:2' });
});

it('rejects the Secret that encrypts the backups, whatever the API allows', async () => {
  const request = await fixture.create('curious');
  await fixture.finished(request);
  const update = buildLease(fixture, request.id, 'curious', request.revision + 1, 'nginx:1.28');
  const env = [{ name: 'KEY', secretKeyRef: { name: 'backups', key: 'RESTIC_PASSWORD' } }];
  const reading = { ...update, spec: { ...update.spec, env }, patch: { env } };
  const outcome = await attemptAs(fixture.kube, () => true, reading);
  expect(outcome).toMatchObject({ kind: 'permanent', error: { code: 'policy-violation' } });
  const envFrom = [{ secretRef: { name: 'backups' } }];
  for (const patch of [{ envFrom }, { initContainers: [{ name: 'i', image: 'a', envFrom }] }]) {
    const lease = { ...update, spec: { ...update.spec, ...patch }, patch };
    expect(await attemptAs(fixture.kube, () => true, lease)).toEqual(outcome);
  }
  const live = await fixture.find('curious');
  expect(live?.spec?.template?.spec?.containers[0]).not.toHaveProperty('env');
  // After a rejected creation, another change would create the Deployment from the whole spec.
  const second = {
    ...reading,
    identifier: 'curious-2',
    patch: { image: 'nginx:1.28' },
    applied: null,
  };
  expect(await attemptAs(fixture.kube, () => true, second)).toMatchObject({ kind: 'permanent' });
  expect(await fixture.find('curious-2')).toBeNull();
});

it('rejects a change that mounts a volume added by a failed change', async () => {
  const request = await fixture.create('dangling');
  await fixture.finished(request);
  const update = buildLease(fixture, request.id, 'dangling', request.revision + 1, 'nginx:1.27');
  const volumeMounts = [{ name: 'host', mountPath: '/host' }];
  const patch = { initContainers: [{ name: 'i', image: 'a', volumeMounts }] };
  const lease = { ...update, spec: { ...update.spec, ...patch }, patch };
  const outcome = await attemptAs(fixture.kube, () => true, lease);
  expect(outcome).toMatchObject({ kind: 'permanent', error: { code: 'earlier-change-failed' } });
});

describe('an older revision never overwrites a newer one', () => {
  it('when its worker was paused before reading, and kubectl has restored an older one since', async () => {
    const request = await fixture.create('paused');
    await fixture.finished(request);
    const late = buildLease(fixture, request.id, 'paused', request.revision + 1, 'nginx:late');
    expect(await attemptAs(fixture.kube, () => false, late)).toEqual({
      kind: 'done',
      written: null,
    });
    const live = await fixture.find('paused');
    expect(live?.spec?.template?.spec?.containers[0]?.image).toBe('nginx:1.27');
  });

  it('when it creates a deleted object again: the deletion is repeated', async () => {
    const request = await fixture.create('undead');
    await fixture.finished(request);
    await fixture.finished(await fixture.change('undead', 'DELETE'));
    await attemptAs(
      fixture.kube,
      () => true,
      buildLease(fixture, request.id, 'undead', request.revision, 'nginx:old'),
    );
    expect(await fixture.find('undead')).not.toBeNull();
    await fixture.wakeSync('undead');
    await eventually(async () => (await fixture.find('undead')) === null);
  });
});

/** @param holdsLease false for a worker that was paused for longer than its lease */
function attemptAs(
  kube: KubeClient,
  holdsLease: () => boolean,
  lease: LeasedRevision,
  lockSettings = noLocks,
): Promise<AttemptOutcome> {
  const signal = AbortSignal.timeout(45_000);
  const deps = {
    kube,
    signal,
    holdsLease: async () => holdsLease(),
    recordFound: async () => undefined,
    keepEvidence: async () => undefined,
    findSpec: async () => null,
    catchUp: async () => false,
    isUnknown: async () => false,
    mayBeFromBackup: async () => false,
    saveDrift: async () => undefined,
    log: { warn: () => undefined },
    lockSettings,
    manifestSettings: { ingressClass: null, certificateIssuer: null },
    backupSecret: `${lease.namespace}/backups`,
    ignoreIngressAddress: true,
    databases: fixture.databases,
    revisions: fixture.revisions,
    teams: fixture.teams,
    findDatabase: async () => null,
    listTeamNamespaces: async () => [],
    readLastingWarnings: async () => [],
    findHealthySpec: async () => null,
    findNeighbors: async () => [],
  };
  return attemptRevision(deps, lease);
}

function buildLease(
  { namespace }: WorkerFixture,
  request: string,
  identifier: string,
  revision: number,
  image: string,
): LeasedRevision {
  return {
    identifier,
    namespace,
    userId: 'ada',
    request,
    revision,
    operation: 'UPDATE',
    spec: { image, replicas: 1 },
    patch: { image },
    applied: { revision: 1, spec: { image: 'nginx:1.27', replicas: 1 } },
    usedFields: [],
    uid: null,
    adopted: null,
    installation,
    attempt: 2,
    createdAt: new Date(),
    traceparent: null,
  };
}
