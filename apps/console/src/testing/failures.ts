/** Causes failures for the tests to repair. Each function resolves once the API shows it. */
import { bodyOf } from '@windlass/api-client';
import { createLockClient } from '@windlass/lock-client';
import { connectNats, encodeMessage, publishCore, subjects } from '@windlass/nats';
import { WorkerPhase, WorkerStatusSchema } from '@windlass/proto/stream/v1/status';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually } from '@windlass/testkit';
import { expect } from 'vitest';
import { type Stack, waitOptions } from './stack.ts';

/** The state that the API reports for a deployment or database, such as `healthy`. */
export async function fetchState({ client }: Stack, name: string) {
  const { items } = await bodyOf(client.GET('/api/v1/why/{name}', { params: { path: { name } } }));
  return items[0]?.state;
}

export function untilState(stack: Stack, name: string, state: string): Promise<void> {
  return eventually(async () => expect(await fetchState(stack, name)).toBe(state), waitOptions);
}

/** Without a probe, the pod would be ready between its crashes. */
const readinessProbe = { tcpSocket: { port: 80 } };

/** The fields of a spec whose pods crash. */
export const crashing = {
  readinessProbe,
  labels: { 'pod-crash-loop.stage.kwok.x-k8s.io': 'true' },
  // The probe already keeps the pod from becoming ready. This delay is only a second safeguard.
  minReadySeconds: 300,
};

/** Revision 1 works, and revision 2 crashes. It takes 30 s until that counts as degraded. */
export async function crash(stack: Stack, name: string): Promise<void> {
  await stack.client.putDeployment(name, { image: 'shop/co:1.9.2', readinessProbe });
  await untilState(stack, name, 'healthy');
  await stack.client.putDeployment(name, { image: 'shop/co:1.9.3', ...crashing });
  await untilState(stack, name, 'degraded');
}

/** A restart fails. A retry will work. */
export async function failOperation({ client, kubectl }: Stack, name: string): Promise<void> {
  const { database, operations } = await client.putDatabase(name, {
    engine: 'postgres',
    backupSchedule: null,
  });
  for (const { id } of operations) await client.waitForOperation(id);
  const annotate = `annotate postgres ${database.resourceName} stand-in.windlass.dev/operations`;
  await kubectl(`${annotate}=failed`);
  const { operation } = await bodyOf(
    client.POST('/api/v1/databases/{id}/operations', {
      params: { path: { id: name } },
      body: { type: 'restart' },
    }),
  );
  expect(await client.waitForOperation(operation.id)).toMatchObject({ status: 'failed' });
  await kubectl(`${annotate}-`);
}

/** An admission webhook is down until the worker has given up. A replay will work. */
export async function deadLetters(
  { client, cluster, kubectl }: Stack,
  prefix: string,
  names: readonly string[],
): Promise<void> {
  const { namespace } = cluster;
  const webhook = JSON.stringify({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: namespace },
    webhooks: [
      {
        name: 'policy.example.com',
        clientConfig: { url: 'https://127.0.0.1:1' },
        rules: [
          {
            apiGroups: ['apps'],
            apiVersions: ['v1'],
            resources: ['deployments'],
            operations: ['CREATE'],
          },
        ],
        // Other tests share the cluster.
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
        matchConditions: [
          { name: 'named', expression: `object.metadata.name.startsWith('${prefix}')` },
        ],
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
      },
    ],
  });
  const probe = () => kubectl(`create deployment ${prefix} --image=a --dry-run=server`);
  await kubectl('create -f -', webhook);
  try {
    await eventually(() => expect(probe()).rejects.toThrow('webhook'), waitOptions);
    for (const name of names) await client.putDeployment(name, { image: 'shop/cart:2.0' });
    await eventually(async () => {
      const { items } = await bodyOf(client.GET('/api/v1/dead-letters'));
      expect(items).toHaveLength(names.length);
    }, waitOptions);
  } finally {
    await kubectl('delete -f -', webhook);
  }
  await eventually(probe, waitOptions);
}

/** `billing-7` holds the lock forever. `granted` resolves when the waiting `billing-2` gets it. */
export async function stuckLock({ lockmgr: { addresses } }: Stack, name: string) {
  const holder = createLockClient({ addresses, clientName: 'billing-7' });
  const waiter = createLockClient({ addresses, clientName: 'billing-2' });
  await holder.acquire(name);
  const granted = waiter.acquire(name).then(
    () => true,
    () => false,
  );
  return { granted, close: () => Promise.allSettled([holder.close(), waiter.close()]) };
}

/** Reports as a lease consumer does, over NATS. A real one would need minutes to fall behind. */
export async function laggingShard({ nats }: Stack) {
  const bus = await connectNats({
    url: nats.current().url,
    name: 'consumer',
    tls: null,
    credentials: null,
    log: createLog({ app: 'test', level: 'error', format: 'text' }),
    metrics: createMetrics('test'),
  });
  const report = () => {
    const status = encodeMessage(WorkerStatusSchema, {
      application: 'kds-consumer',
      stream: 'orders',
      worker: 'kds-consumer-1',
      incarnation: '1',
      phase: WorkerPhase.RUNNING,
      shards: [
        {
          shardId: 'shardId-000000000017',
          lagSeconds: 2_460,
          lagBeforeSeconds: 2_160,
          heldSeconds: 3_600,
        },
      ],
      fleet: {
        shardCount: 1,
        leasesPerWorkerMax: 1,
        retentionSeconds: 86_400,
        owners: ['kds-consumer-1'],
      },
    });
    publishCore(bus, { subject: subjects.workerStatus('console', 'kds-consumer'), ...status });
  };
  const timer = setInterval(report, 500);
  return {
    close: () => {
      clearInterval(timer);
      return bus.close();
    },
  };
}
