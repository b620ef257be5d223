/**
 * Deployments that the old version has adopted or created. Their stored specs may lack fields that
 * the new version knows, and that it must not remove. With `PUBLIC_MANIFESTS`, there are more.
 */
import { isDeepStrictEqual } from 'node:util';
import { isObject, required } from '@windlass/base';
import { deployments, type KubeClient, KubeError, namespaces } from '@windlass/kube';
import { eventually, type PublicDeployment, readPublicDeployments } from '@windlass/testkit';
import { getField } from '../workloads/api.ts';
import type { Violation } from '../workloads/workload.ts';

type Deps = { readonly kube: KubeClient; readonly apiUrl: string };
type Live = Awaited<ReturnType<typeof readLive>>;

export type OldDeployment = {
  readonly name: string;
  /** As the old version has returned it. */
  readonly spec: object;
  readonly live: Live;
};

const namespace = 'adopted';
const user = 'ada';
/** Few enough that no request times out while it waits for a worker. */
const batchSize = 8;
const write = { fieldManager: 'kubectl' };
const labels = { app: 'shop' };
const builtIn: PublicDeployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'shop' },
  spec: {
    replicas: 0,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        containers: [
          {
            name: 'shop',
            image: 'shop:1',
            env: [
              { name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
              { name: 'LISTEN', value: '$(IP):80' },
            ],
            securityContext: { runAsUser: 1_000 },
            volumeMounts: [
              { name: 'data', mountPath: '/data' },
              { name: 'logs', mountPath: '/logs' },
            ],
          },
          {
            name: 'shipper',
            image: 'shipper:1',
            volumeMounts: [{ name: 'logs', mountPath: '/in' }],
          },
        ],
        volumes: [
          { name: 'data', persistentVolumeClaim: { claimName: 'shop' } },
          { name: 'logs', emptyDir: {} },
        ],
      },
    },
  },
};

/** Adopts each Deployment that the old version accepts, and creates a copy from its spec. */
export async function createOldDeployments(deps: Deps): Promise<readonly OldDeployment[]> {
  const team = { labels: { 'windlass.dev/team': namespace } };
  const metadata = { name: namespace, ...team, annotations: { 'windlass.dev/users': user } };
  await deps.kube.create(namespaces, { apiVersion: 'v1', kind: 'Namespace', metadata }, write);
  // The API needs a few seconds to see the team.
  await eventually(async () => (await read(deps, 'me')).includes(namespace));
  const created: OldDeployment[] = [];
  for (const manifest of [builtIn, ...readPublicDeployments()]) {
    const { name } = manifest.metadata;
    if (!(await tryCreate(deps, manifest))) continue;
    const container = manifest.spec.template.spec?.containers[0]?.name;
    const adoption = await send(deps, 'POST', `${name}/adopt`, { namespace, container });
    if (!isApplied(adoption) && manifest === builtIn) throw new Error(JSON.stringify(adoption));
    const spec = getField(adoption, 'spec');
    if (!isApplied(adoption) || !isObject(spec)) continue;
    created.push({ name, spec, live: await readLive(deps, name) });
    const copy = `${name}-copy`;
    if (!isApplied(await send(deps, 'PUT', copy, { ...spec, namespace }))) continue;
    created.push({ name: copy, spec, live: await readLive(deps, copy) });
  }
  return created;
}

/** Changes them through the new version. Each change must only affect the field that it sets. */
export async function checkOldDeployments(deps: Deps, all: readonly OldDeployment[]) {
  const violations: Violation[] = [];
  for (let first = 0; first < all.length; first += batchSize) {
    const batch = all.slice(first, first + batchSize).map((each) => check(deps, each));
    violations.push(...(await Promise.all(batch)).flat());
  }
  return violations;
}

async function check(
  deps: Deps,
  { name, spec, live }: OldDeployment,
): Promise<readonly Violation[]> {
  const put = (fields: object) => () => send(deps, 'PUT', name, { ...spec, ...fields });
  const putExport = async () => {
    const exported = await read(deps, `deployments/${name}/export`);
    return send(deps, 'PUT', name, getField(JSON.parse(exported), 'spec'));
  };
  const [main, ...others] = live.pod.containers;
  const withMain = (fields: object) => ({
    ...live,
    pod: { ...live.pod, containers: [{ ...main, ...fields }, ...others] },
  });
  const image = 'example.com/other:2';
  const added = { name: 'ADDED', value: '1' };
  const env = [getField(spec, 'env') ?? [], added].flat();
  const steps = [
    ['an equal PUT', put({}), live],
    // Unlike an equal PUT, this one reaches the worker.
    ['a PUT outside the pod', put({ minReadySeconds: 7 }), live],
    ['a new image', put({ image }), withMain({ image })],
    ['a new variable', put({ env }), withMain({ env: [...(main?.env ?? []), added] })],
    ['a rollback', () => send(deps, 'POST', `${name}/rollback`, { revision: 1 }), live],
    ['a PUT of the export', putExport, live],
  ] as const;
  for (const [step, change, expected] of steps) {
    const response = await change();
    const actual = await readLive(deps, name);
    if (isApplied(response) && isDeepStrictEqual(actual, expected)) continue;
    const detail = `${step} ${isApplied(response) ? 'has changed other fields' : 'has failed'}`;
    return [{ rule: 'pod-changed', subject: name, detail, fields: { response, expected, actual } }];
  }
  return [];
}

/** False if Kubernetes rejects it. Some public manifests are too old. */
async function tryCreate({ kube }: Deps, manifest: PublicDeployment): Promise<boolean> {
  try {
    const metadata = { ...manifest.metadata, namespace };
    await kube.create(deployments, { ...manifest, metadata }, write);
    return true;
  } catch (error) {
    if (error instanceof KubeError && [400, 422].includes(error.status)) return false;
    throw error;
  }
}

/** The pod template. Kubernetes restarts the pods if, and only if, it changes. */
async function readLive({ kube }: Deps, name: string) {
  const { spec } = await kube.get(deployments, { namespace, name });
  return { metadata: spec?.template.metadata, pod: required(spec?.template.spec, 'a pod') };
}

async function read({ apiUrl }: Deps, path: string): Promise<string> {
  return (await fetch(`${apiUrl}/api/v1/${path}`, { headers: { 'x-user-id': user } })).text();
}

async function send({ apiUrl }: Deps, method: string, path: string, body: unknown) {
  const response = await fetch(`${apiUrl}/api/v1/deployments/${path}?wait=applied`, {
    method,
    headers: { 'x-user-id': user, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  return response.json();
}

function isApplied(response: unknown): boolean {
  return getField(response, 'status') === 'SUCCESS';
}
