/** What a team does with the old version, so that every table gets rows. */
import { eventually } from '@windlass/testkit';
import type { Api } from './api.ts';

export type Kubectl = (args: string, input?: object) => Promise<string>;

type Operations = { readonly items: readonly { readonly endedAt: string | null }[] };

const patiently = { deadlineMs: 180_000 };
const rolledOut = '?wait=rollout&timeoutSeconds=60';
const applied = '?wait=applied&timeoutSeconds=60';

/** Text that a wrong encoding or escape would damage. */
const greeting = `Grüße, 世界 🚀 "it's" \\n $HOME`;

export const web = {
  image: 'shop/web:1',
  replicas: 2,
  env: [{ name: 'GREETING', value: greeting }],
  ports: [{ containerPort: 8080 }],
  readinessProbe: { httpGet: { path: '/ready', port: 8080 } },
  service: { ports: [{ port: 80, targetPort: 8080 }] },
  release: { command: ['sh', '-c', 'true'] },
};

export async function createTeam(api: Api, kubectl: Kubectl): Promise<void> {
  const team = { 'windlass.dev/team': 'shop' };
  const members = { 'windlass.dev/users': 'ada', 'windlass.dev/reader-users': 'linus' };
  const pool = { 'windlass.dev/hosts': '*.pr.example.com', 'windlass.dev/preview-hours': '720' };
  const all = [
    {
      name: 'shop',
      labels: team,
      annotations: { ...members, 'windlass.dev/hosts': 'shop.example.com' },
    },
    {
      name: 'pr-1',
      labels: { ...team, 'windlass.dev/pool': 'pr' },
      annotations: { ...members, ...pool },
    },
  ];
  for (const metadata of all)
    await kubectl('create -f -', { apiVersion: 'v1', kind: 'Namespace', metadata });
  await eventually(
    async () => (await api.call('PUT previews/pr/pr-7')).state === 'open',
    patiently,
  );
}

export async function changeDeployments(api: Api, kubectl: Kubectl): Promise<void> {
  await api.call(`PUT deployments/web.shop${rolledOut}`, web);
  await api.call(`PUT deployments/web.shop${rolledOut}`, { ...web, image: 'shop/web:2' });
  await api.call(`POST deployments/web.shop/rollback${rolledOut}`, { revision: 1 });
  await api.call(`POST deployments/web.shop/scale${rolledOut}`, { replicas: 3 });

  // Its Service has a warning, its next image crashes, and its last release fails.
  const worker = {
    image: 'shop/worker:1',
    ports: [{ containerPort: 9000 }],
    service: { ports: [{ port: 80 }] },
    ingress: { host: 'shop.example.com' },
  };
  await api.call(`PUT deployments/worker.shop${rolledOut}`, worker);
  await api.call(`PUT deployments/worker.shop${rolledOut}`, {
    ...worker,
    image: 'shop/worker:2-crash',
  });
  const release = { command: ['sh', '-c', 'exit 3'] };
  await api.call(`PUT deployments/worker.shop${applied}`, { ...worker, release });

  await kubectl('create deployment legacy -n shop --image shop/legacy:1');
  await api.call(`POST deployments/legacy.shop/adopt${applied}`, { namespace: 'shop' });
  await api.call(`PUT deployments/gone.shop${applied}`, { image: 'shop/gone:1' });
  await api.call(`DELETE deployments/gone.shop${applied}`);
  // Outside a team, and with a plain name.
  await api.call(`PUT deployments/notes${applied}`, { image: 'notes:1' }, 'grace');
}

export async function changeDatabases(api: Api): Promise<void> {
  const settle = (name: string) =>
    eventually(async () => {
      const { items }: Operations = await api.call(`GET databases/${name}/operations`);
      return items.every(({ endedAt }) => endedAt !== null);
    }, patiently);
  const orders = { engine: 'postgres', storage: '1Gi' };
  await api.call('PUT databases/orders.shop', orders);
  await api.call('PUT databases/cache.shop', { engine: 'redis' });
  await settle('orders.shop');
  await api.call('PUT databases/orders.shop', { ...orders, config: { work_mem: '8MB' } });
  await settle('orders.shop');
  await settle('cache.shop');
  await api.call('DELETE databases/cache.shop');
  await settle('cache.shop');
}

/** A webhook that doesn't respond uses up the attempts of a change. */
export async function causeDeadLetter(
  api: Api,
  kubectl: Kubectl,
  closedPort: number,
): Promise<void> {
  const rule = {
    apiGroups: ['apps'],
    apiVersions: ['v1'],
    resources: ['deployments'],
    operations: ['CREATE'],
  };
  const webhook = {
    name: 'down.example.com',
    clientConfig: { url: `https://127.0.0.1:${closedPort}` },
    rules: [rule],
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
  };
  await kubectl('create -f -', {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'down' },
    webhooks: [webhook],
  });
  const probe = 'create deployment probe --image probe --dry-run=server';
  await eventually(
    () =>
      kubectl(probe).then(
        () => false,
        () => true,
      ),
    patiently,
  );
  await api.call(`PUT deployments/blocked.shop${applied}`, { image: 'shop/blocked:1' });
}

/** Call it while no worker runs. */
export async function leaveWorkOpen(api: Api): Promise<void> {
  await api.call('POST deployments/legacy.shop/scale', { replicas: 2 });
  await api.call('POST databases/orders.shop/operations', { type: 'restart' });
}
