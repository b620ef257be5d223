/**
 * Checks everything that the drivers can generate against KubeDB's real definitions, in a
 * separate cluster. The definitions aren't in this repository. Set `KUBEDB_CRDS` to their folder:
 * see testkit's README.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import {
  type DatabaseIdentity,
  type DatabaseSpec,
  type Driver,
  defaultSpec,
  drivers,
  kubeStashKinds,
  OperationType,
  type RequestDriver,
  type RequestInput,
  type SpecChange,
} from '@windlass/database-model';
import { connectKube, type KubeClient, type KubeInput, type Resource } from '@windlass/kube';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually, isSkipped, startKubernetes, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';

const folder = process.env['KUBEDB_CRDS'] ?? '';
const reason = 'Some tests need KUBEDB_CRDS: see libs/shared/testkit/README.md';

const definitions: Resource = {
  group: 'apiextensions.k8s.io',
  version: 'v1',
  plural: 'customresourcedefinitions',
  kind: 'CustomResourceDefinition',
  namespaced: false,
};
const dryRun = { fieldManager: 'test', dryRun: true } as const;

const identity: DatabaseIdentity = {
  name: 'orders',
  resourceName: 'orders-x7k2p',
  namespace: 'default',
  userId: 'alice@example.com',
  userLabel: 'alice',
};
const usual: DatabaseSpec = { ...defaultSpec, version: '17.2' };
/** Each one covers an option that differs from the defaults. */
const specs: Readonly<Record<string, Partial<DatabaseSpec>>> = {
  'as it is by default': {},
  'in a group': { replicas: 3 },
  'with parameters': { config: { max_connections: '200', 'some.name': "it's" } },
  'with a storage class': { storageClass: 'fast' },
  halted: { halted: true },
};
const changes: Readonly<Partial<Record<OperationType, SpecChange>>> = {
  [OperationType.Scale]: { replicas: 5 },
  [OperationType.Resize]: { cpu: '2', memory: '4Gi' },
  [OperationType.Grow]: { storage: '20Gi' },
  [OperationType.Update]: { version: '17.3' },
  [OperationType.Reconfigure]: { config: { max_connections: '300' } },
};

type RequestingDriver = Driver & { readonly requests: RequestDriver };
const kubeDbDrivers = drivers.filter(
  (driver): driver is RequestingDriver => driver.requests !== null,
);
const named = kubeDbDrivers.map(
  (driver) => [`${driver.engine} on ${driver.operator}`, driver] as const,
);

const restoredFrom = { namespace: 'default', repository: 'ledger-x7k2p', name: 'nightly' };
const backedUp: DatabaseSpec = { ...usual, backupSchedule: '0 3 * * *', restoredFrom };

describe.skipIf(isSkipped(folder === '', reason))(
  "KubeDB's real definitions, in KUBEDB_CRDS,",
  { timeout: 180_000 },
  () => {
    const files = temporaryFolder();
    let kube: KubeClient;
    let stop: () => Promise<void>;

    beforeAll(async () => {
      const server = await startKubernetes({
        dataDir: join(files.path, 'kubernetes'),
        logFile: join(files.path, 'logs', 'kubernetes.log'),
        port: 0,
        durable: false,
        nodesCount: 1,
      });
      stop = server.stop;
      const log = createLog({ app: 'test', level: 'error', format: 'text' });
      const metrics = createMetrics('test');
      kube = await connectKube({
        kubeconfigPath: server.kubeconfigPath,
        context: null,
        log,
        metrics,
      });
      const kinds = [
        ...kubeDbDrivers.flatMap(({ resource, requests }) => [resource, requests.kind]),
        ...Object.values(kubeStashKinds),
      ];
      const fileNames = new Set(kinds.map(({ group, plural }) => `${group}_${plural}.yaml`));
      for (const file of readdirSync(folder).filter((name) => fileNames.has(name))) {
        const definition: KubeInput = parse(readFileSync(join(folder, file), 'utf8'));
        await kube.create(definitions, definition, { fieldManager: 'test' });
      }
      for (const kind of kinds) await eventually(() => kube.serves(kind), { deadlineMs: 60_000 });
    }, 180_000);

    afterAll(async () => {
      kube.close();
      await stop();
      files.remove();
    });

    it.each(named)('accept every resource of %s', async (_name, driver) => {
      for (const [what, change] of Object.entries(specs)) {
        if (change.replicas !== undefined && driver.replicasProblem(change.replicas, 3) !== null)
          continue;
        const manifest = driver.toResource(identity, { ...usual, ...change });
        const created = await kube.create(driver.resource, manifest, dryRun);
        const read = driver.read(created);
        expect({ what, ...read.spec }).toMatchObject({ what, replicas: change.replicas ?? 1 });
        expect(read.health).toBe('provisioning');
      }
    });

    it.each(named)('accept every request of %s, with all its changes', async (_name, driver) => {
      const requests = Object.values(OperationType).filter(
        (type) => driver.getMethod(type) === 'request' && type !== OperationType.Backup,
      );
      expect(requests).toHaveLength(7);
      for (const type of requests) {
        if (type === OperationType.Scale && driver.replicasProblem(5, 3) !== null) continue;
        const change = changes[type] ?? {};
        const { kind, getTargetName, getChange } = driver.requests;
        const created = await kube.create(
          kind,
          driver.requests.make(buildInput(type, change)),
          dryRun,
        );
        expect(getTargetName(created)).toBe(identity.resourceName);
        const { config: _unread, ...readable } = change;
        expect(getChange(created)).toEqual(readable);
      }
    });

    it.each(named)('accept every object for backups of %s', async (_name, driver) => {
      const backups = driver.backups;
      const objects = required(backups.objects, 'backup objects');
      const session = backups.sessions.make(buildInput(OperationType.Backup, {}));
      await kube.create(backups.sessions.kind, session, dryRun);
      for (const type of [OperationType.ScheduleBackups, OperationType.Create]) {
        const kind = required(objects.getKinds({ type, change: {}, spec: backedUp })[0], type);
        const manifest = objects.make(kind, {
          identity,
          spec: backedUp,
          owner,
          encryptionSecret: { namespace: 'default', name: 'backups' },
        });
        const created = await kube.create(kind, manifest, dryRun);
        expect(objects.read(created, backedUp)?.state).toBe('working');
      }
      await kube.create(driver.resource, driver.toResource(identity, backedUp), dryRun);
    });
  },
);

const owner = { metadata: { uid: '6d3f2c0e-0000-4000-8000-000000000000' }, spec: {} };

function buildInput(type: OperationType, change: SpecChange): RequestInput {
  const name = 'orders-x7k2p-0123456789ab';
  const spec = { ...usual, replicas: 3 };
  return { name, identity, type, change, spec, resource: owner, timeoutSeconds: 3_600 };
}
