/**
 * Tests tools/cloudnative-pg, the operator of `make run OPERATOR=cloudnative-pg`. It uses local
 * servers, not the cluster. It is here because its first run compiles the operator, which takes minutes.
 */
import { join } from 'node:path';
import { connectKube, type KubeClient, secrets } from '@windlass/kube';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually, startKubernetes, temporaryFolder } from '@windlass/testkit';
import {
  type CloudNativePg,
  clusters,
  Phase,
  startCloudNativePg,
} from '@windlass/tool-cloudnative-pg';
import { Client } from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const key = { namespace: 'default', name: 'orders' };
const write = { fieldManager: 'test' };

describe.runIf(process.platform === 'linux')('a Cluster of CloudNativePG', () => {
  const files = temporaryFolder();
  const stopping = new AbortController();
  let kube: KubeClient;
  let operator: CloudNativePg;
  let stopKubernetes: () => Promise<void>;

  beforeAll(async () => {
    const server = await startKubernetes({
      dataDir: join(files.path, 'kubernetes'),
      logFile: join(files.path, 'logs', 'kubernetes.log'),
      port: 0,
      durable: false,
    });
    stopKubernetes = server.stop;
    const { kubeconfigPath } = server;
    const log = createLog({ app: 'test', level: 'error', format: 'text' });
    const metrics = createMetrics('test');
    kube = await connectKube({ kubeconfigPath, context: null, log, metrics });
    const folder = join(files.path, 'cloudnative-pg');
    const { signal } = stopping;
    operator = await startCloudNativePg({ kube, kubeconfigPath, log, folder, signal });
  });

  afterAll(async () => {
    await operator.stop();
    kube.close();
    await stopKubernetes();
    files.remove();
  });

  async function isHealthyWith(readyInstances: number): Promise<void> {
    await eventually(
      async () =>
        expect((await kube.get(clusters, key)).status).toMatchObject({
          phase: Phase.Healthy,
          readyInstances,
        }),
      { deadlineMs: 90_000 },
    );
  }

  it('becomes healthy, can be connected to, and is scaled', async () => {
    const spec = { instances: 1, storage: { size: '1Gi' } };
    await kube.create(clusters, { metadata: key, spec }, write);
    await isHealthyWith(1);
    expect(await queryIdentity(kube)).toEqual({ user: 'app', database: 'app' });
    const scale = [{ op: 'replace', path: '/spec/instances', value: 3 }] as const;
    await kube.jsonPatch(clusters, key, scale, write);
    await isHealthyWith(3);
  });

  it('is backed up by the fake plugin', async () => {
    const name = 'barman-cloud.cloudnative-pg.io';
    const parameters = { barmanObjectName: 'windlass-backups' };
    const plugins = [{ name, isWALArchiver: true, parameters }];
    const metadata = { ...key, name: 'saved' };
    const spec = { instances: 1, storage: { size: '1Gi' }, plugins };
    await kube.create(clusters, { metadata, spec }, write);
    const backups = { ...clusters, plural: 'backups', kind: 'Backup' };
    const backup = { cluster: { name: 'saved' }, method: 'plugin', pluginConfiguration: { name } };
    await kube.create(backups, { metadata, spec: backup }, write);
    await eventually(async () =>
      expect(await kube.get(backups, metadata)).toHaveProperty('status.phase', 'completed'),
    );
  });

  it('is rejected when it is invalid', async () => {
    const invalid = { metadata: { ...key, name: 'none' }, spec: { instances: 1, storage: {} } };
    await expect(kube.create(clusters, invalid, write)).rejects.toThrow(/storage/);
  });
});

/** Connects to the primary with the cluster's Secret, and returns the user and database. */
async function queryIdentity(kube: KubeClient): Promise<unknown> {
  const { data } = await kube.get(secrets, { ...key, name: `${key.name}-app` });
  const decode = (field: string) => Buffer.from(data?.[field] ?? '', 'base64').toString('utf8');
  const { status } = await kube.get(clusters, key);
  const client = new Client({
    host: Object.values(status?.instancesReportedState ?? {})[0]?.ip ?? '',
    user: decode('username'),
    password: decode('password'),
    database: decode('dbname'),
  });
  await client.connect();
  const query = 'SELECT current_user AS user, current_database() AS database';
  try {
    return (await client.query(query)).rows[0];
  } finally {
    await client.end();
  }
}
