/** A real API server with CloudNativePG or the stand-in for KubeDB, in real time. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { systemClock } from '@windlass/base';
import {
  type ClusterObject,
  cloudNativePgKinds,
  getDriver,
  getRequestDriver,
  kubeStashKinds,
  type ObjectKind,
  type Operator,
} from '@windlass/database-model';
import {
  connectKube,
  type KubeClient,
  persistentVolumeClaims,
  pods,
  secrets,
} from '@windlass/kube';
import type { Postgres } from '@windlass/postgres';
import { quietLog } from '@windlass/postgres/testing';
import { createMetrics } from '@windlass/telemetry';
import {
  eventually,
  freePorts,
  isHealthy,
  plainEnv,
  startProcess,
  temporaryFolder,
  testKubernetes,
} from '@windlass/testkit';
import { getName } from './controller.ts';
import { installCloudNativePg } from './model-surroundings.ts';
import type { Surroundings } from './world.ts';

const tickMs = 500;
/** The first start compiles the operator. */
const startDeadlineMs = 540_000;
const mainModule = fileURLToPath(
  new URL('../../../../../../tools/cloudnative-pg/src/main.ts', import.meta.url),
);
const kubeDb = getDriver('postgres', 'kubedb');
const { clusters, databases, backups, schedules } = cloudNativePgKinds;

/** The kinds that the worker reads. */
const kinds: Readonly<Record<Operator, readonly ObjectKind[]>> = {
  kubedb: [
    kubeDb.resource,
    getRequestDriver(kubeDb, 'restart').kind,
    ...Object.values(kubeStashKinds),
  ],
  'cloudnative-pg': [clusters, databases, backups, schedules, pods],
};

/** The certificates of CloudNativePG, and the scheduled backups of KubeStash. */
const notModelled = /-(?:ca|server|replication|backup-\d+)$/;

type Stop = () => unknown;

export type RealCluster = {
  readonly addNamespace: (postgres: Postgres, operator: Operator) => Promise<Surroundings>;
  readonly close: () => Promise<void>;
};

export function createRealCluster(): RealCluster {
  const stops: Stop[] = [];
  let cloudNativePg: Promise<void> | null = null;
  async function addNamespace(postgres: Postgres, operator: Operator): Promise<Surroundings> {
    const { kubeconfigPath, namespace, drop } = await testKubernetes({
      kubedb: operator === 'kubedb',
    });
    const metrics = createMetrics('test');
    const kube = await connectKube({ kubeconfigPath, context: null, log: quietLog, metrics });
    stops.push(drop, kube.close);
    if (operator === 'cloudnative-pg') {
      cloudNativePg ??= startCloudNativePg(kubeconfigPath, stops);
      await cloudNativePg;
      await installCloudNativePg(kube, namespace);
    }
    const listObjects = () => listKinds(kube, namespace, kinds[operator]);
    return {
      postgres,
      clock: systemClock,
      kube,
      namespace,
      listObjects,
      tick: () => sleep(tickMs),
    };
  }
  async function close(): Promise<void> {
    for (const stop of stops.toReversed()) await stop();
  }
  return { addNamespace, close };
}

/** As a process, because an app can't import a tool. */
async function startCloudNativePg(kubeconfigPath: string, stops: Stop[]): Promise<void> {
  const folder = temporaryFolder();
  const [port] = await freePorts(1);
  const settings = { KUBECONFIG: kubeconfigPath, HTTP_PORT: `${port}`, OPERATOR_DATA: folder.path };
  const operator = await startProcess({
    name: 'cloudnative-pg',
    command: process.execPath,
    args: [mainModule],
    env: { ...plainEnv(), ...settings },
    workDir: folder.path,
    logFile: join(folder.path, 'tool.log'),
    pidFile: join(folder.path, 'tool.pid'),
    stopSignal: 'SIGTERM',
    stopDeadlineMs: 25_000,
  });
  stops.push(folder.remove, operator.stop);
  const url = `http://127.0.0.1:${port}/ready`;
  await eventually(() => isHealthy(url), { deadlineMs: startDeadlineMs });
}

async function listKinds(
  kube: KubeClient,
  namespace: string,
  own: readonly ObjectKind[],
): Promise<readonly ClusterObject[]> {
  const objects = [];
  for (const resource of [...own, persistentVolumeClaims, secrets]) {
    const { items } = await kube.listAll<ClusterObject>(resource, { namespace });
    objects.push(...items.map((item) => ({ ...item, kind: resource.kind })));
  }
  return objects.filter((object) => !notModelled.test(getName(object)));
}
