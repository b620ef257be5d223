/** A real mutating webhook. Each namespace has its own mutations, and a list of our writes. */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { freePorts, type KubeRequester, testAuthority } from '@windlass/testkit';
import { storageClassName } from './files.ts';

type Container = { name: string; image: string; resources: object };
type Template = { metadata: { annotations?: object }; spec: { containers: Container[] } };
type Volume = { name: string; persistentVolumeClaim?: object };
type Spec = {
  template?: Template;
  jobTemplate?: { spec: Spec };
  behavior?: object;
  ttlSecondsAfterFinished?: number;
  storageClassName?: string;
  volumeName?: string;
  volumes?: Volume[];
};
type Admitted = { kind: string; metadata: { labels?: object }; spec?: Spec };

export const mutations = ['digests', 'limits', 'sidecars', 'defaults'] as const;
export type Admission = { readonly active: Set<(typeof mutations)[number]>; writes: string[] };

function mutate({ kind, metadata, spec = {} }: Admitted, { active }: Admission): void {
  if (kind === 'Job') {
    spec.ttlSecondsAfterFinished = 0;
    return;
  }
  // Simulated pods start without their Secrets. This lets them start without their claims too, so
  // that no step waits for a timeout, and a claim can vanish while it is mounted.
  for (const volume of spec.volumes ?? []) delete volume.persistentVolumeClaim;
  // Nothing binds claims here, and Windlass may replace one that has no volume.
  if (spec.storageClassName === storageClassName) spec.volumeName = 'simulated';
  const template = (spec.jobTemplate?.spec ?? spec).template;
  const containers = template?.spec.containers ?? [];
  if (active.has('sidecars') && !JSON.stringify(spec).includes('other-proxy'))
    containers.unshift({
      name: 'other-proxy',
      image: 'proxy:1',
      resources: { requests: { cpu: '1m' } },
      ...probe,
    });
  for (const container of containers) {
    if (active.has('digests') && !container.image.includes('@'))
      container.image += `@sha256:${hash('sha256', container.image)}`;
    if (active.has('limits'))
      container.resources = { limits: { memory: '64Mi' }, ...container.resources };
  }
  if (!active.has('defaults')) return;
  metadata.labels = { ...metadata.labels, 'other.example.com/cost-center': '7' };
  if (template)
    template.metadata.annotations = {
      ...template.metadata.annotations,
      'other.example.com/scan': 'yes',
    };
  if (kind === 'HorizontalPodAutoscaler') spec.behavior ??= { scaleDown: { selectPolicy: 'Min' } };
}

const probe = { readinessProbe: { tcpSocket: { port: 15_000 } } };

/** Admits the objects in the namespaces of this team. */
export async function startWebhook(
  kube: KubeRequester,
  team: string,
  byNamespace: ReadonlyMap<string, Admission>,
) {
  const authority = await testAuthority('webhook');
  const { certificate: cert, key } = await authority.issue('webhook', ['127.0.0.1']);
  const review = (body: string) => {
    const { apiVersion, kind, request } = JSON.parse(body);
    const { uid, namespace, object, options, dryRun } = request;
    const admission = byNamespace.get(namespace) ?? { active: new Set(), writes: [] };
    if (options.fieldManager === 'windlass' && !dryRun) admission.writes.push(object.kind);
    mutate(object, admission);
    const patch = ['metadata', 'spec']
      .filter((part) => part in object)
      .map((part) => ({ op: 'replace', path: `/${part}`, value: object[part] }));
    const response = {
      uid,
      allowed: true,
      patchType: 'JSONPatch',
      patch: btoa(JSON.stringify(patch)),
    };
    return JSON.stringify({ apiVersion, kind, response });
  };
  const server = createServer({ cert, key }, (request, response) => {
    void text(request).then(
      (body) => response.setHeader('content-type', 'application/json').end(review(body)),
      () => response.destroy(),
    );
  });
  const [port] = await freePorts(1);
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const resources =
    'deployments services ingresses horizontalpodautoscalers poddisruptionbudgets cronjobs configmaps serviceaccounts persistentvolumeclaims'.split(
      ' ',
    );
  const webhook = {
    name: 'search.example.com',
    clientConfig: { url: `https://127.0.0.1:${port}`, caBundle: btoa(authority.certificate) },
    namespaceSelector: { matchLabels: { 'windlass.dev/team': team } },
    rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources }],
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
  };
  const forPods = {
    ...webhook,
    name: 'pods.search.example.com',
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
    objectSelector: { matchLabels: { volumes: 'simulated' } },
  };
  // The Jobs of a deployment named `brief` get a TTL of 0.
  const forJobs = {
    ...webhook,
    name: 'jobs.search.example.com',
    rules: webhook.rules.map((rule) => ({ ...rule, resources: ['jobs'] })),
    matchConditions: [{ name: 'brief', expression: "request.name.startsWith('brief-')" }],
  };
  const path = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations';
  const created = await kube.send('POST', path, {
    metadata: { name: team },
    webhooks: [webhook, forPods, forJobs],
  });
  if (created.status !== 201) throw new Error(created.text);
  return async () => {
    await kube.send('DELETE', `${path}/${team}`);
    server.close().closeAllConnections();
  };
}
