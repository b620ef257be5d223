import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { stackFolder } from '../state/folder.ts';
import { needsCluster, type StackPlan } from '../state/plan.ts';
import { getPort } from '../testing/get-port.ts';
import { appComponents, componentEnvironment } from './apps.ts';

function createPlan(apiPort: number): StackPlan {
  const apps = { app: 0, api: apiPort, worker: 2, 'worker-2': 3, watcher: 4, reconciler: 5 };
  const ports = { ...apps, lockmgr: 6, 'lockmgr-http': 7 };
  const unused = {
    postgres: 8,
    nats: 9,
    kubernetes: 10,
    operator: 0,
    kinesis: 0,
    dynamodb: 0,
    streams: 0,
  };
  const own = { kind: 'own' } as const;
  return {
    ports: { ...ports, ...unused },
    moved: [],
    only: null,
    postgres: own,
    nats: own,
    kubernetes: own,
    lockmgr: own,
    operator: 'kubedb',
    natsSyncsAlways: true,
    readyDeadlineMs: 180_000,
    aws: own,
    streams: false,
  };
}

function listComponents(apiPort: number) {
  return appComponents({
    folder: stackFolder('default'),
    plan: createPlan(apiPort),
    connections: () => ({ databaseUrl: null, natsUrl: null, kubeconfig: null }),
    servers: { storage: ['postgres', 'nats'], cluster: 'kube-apiserver' },
  });
}

it("doesn't start an app if another program uses its port", async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const port = getPort(other);
  const api = listComponents(port).find(({ name }) => name === 'api');
  await expect(api?.launch(new AbortController().signal, 60_000)).rejects.toThrow(`port ${port}`);
  other.close();
});

it('starts the API and the lock managers without a cluster, and nothing else', () => {
  const components = listComponents(1);
  const waiting = components.filter(({ after }) => after.includes('kube-apiserver'));
  expect(waiting.map(({ name }) => name)).toEqual(['worker', 'worker-2', 'watcher', 'reconciler']);
  expect(components.filter(({ name }) => needsCluster(name))).toEqual(waiting);
});

it("connects the API to the stack's lock managers, or to the user's", () => {
  const addressFor = (plan: StackPlan, name: string) =>
    componentEnvironment(stackFolder('default'), plan, name)['LOCKS_ADDRESS'];
  const lockmgr = { kind: 'external', shown: 'locks:9090' } as const;
  expect(addressFor(createPlan(1), 'api')).toBe('127.0.0.1:6');
  expect(addressFor({ ...createPlan(1), lockmgr }, 'app')).toBe('locks:9090');
});
