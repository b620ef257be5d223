/** Reads the objects of a deployment from the cluster, without any code of Windlass. */
import type * as kube from '@windlass/kube-model';
import type { KubeRequester } from '@windlass/testkit';
import { bodySize, type Fact } from './files.ts';

const groups = {
  deployments: 'apis/apps/v1',
  pods: 'api/v1',
  services: 'api/v1',
  ingresses: 'apis/networking.k8s.io/v1',
  horizontalpodautoscalers: 'apis/autoscaling/v2',
  poddisruptionbudgets: 'apis/policy/v1',
  cronjobs: 'apis/batch/v1',
  configmaps: 'api/v1',
  secrets: 'api/v1',
  serviceaccounts: 'api/v1',
  persistentvolumeclaims: 'api/v1',
  resourcequotas: 'api/v1',
};
export type Kind = keyof typeof groups;
export type Target = {
  readonly kube: KubeRequester;
  readonly namespace: string;
  readonly name: string;
};

export function toPath({ namespace }: Target, kind: Kind, name = ''): string {
  return `/${groups[kind]}/namespaces/${namespace}/${kind}/${name}`;
}

/** Whatever others add has one of these words in its key or name. */
const addedByOthers = /other|stakater|^limits$|^behavior$/i;

function dropAdditions(key: string, value: unknown): unknown {
  if (addedByOthers.test(key)) return undefined;
  if (key === 'image') return String(value).replace(/@.*/, '');
  if (!Array.isArray(value)) return value;
  const items = value.filter((item) => !addedByOthers.test(item.name ?? item.host ?? ''));
  return items.length === 0 ? undefined : items;
}

export async function list<Item extends kube.KubeObject>(target: Target, kind: Kind) {
  const { text } = await target.kube.send('GET', toPath(target, kind));
  const items: Item[] = JSON.parse(text, dropAdditions).items ?? [];
  return items.filter(({ metadata }) => metadata.name?.includes(target.name));
}

/** Those of the whole namespace, with what others have added. */
export async function listAll<Item extends kube.KubeObject>(
  target: Target,
  kind: Kind,
): Promise<Item[]> {
  return JSON.parse((await target.kube.send('GET', toPath(target, kind))).text).items;
}

function findAdditions(path: string, value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => {
    // The pods of a job are derived from those of the Deployment.
    if (/^(?:managedFields|status|jobTemplate)$/.test(key)) return [];
    const name = Array.isArray(value) ? (item.name ?? key) : key;
    return addedByOthers.test(name) ? `${path}.${name}` : findAdditions(`${path}.${name}`, item);
  });
}

const extendedKinds = [
  'deployments',
  'services',
  'ingresses',
  'horizontalpodautoscalers',
  'poddisruptionbudgets',
  'cronjobs',
  'secrets',
  'persistentvolumeclaims',
] as const;

/** The paths of what others have added, by the UID of the object. */
export async function listAdditions(target: Target) {
  const read = async (kind: Kind) =>
    (await listAll(target, kind))
      .filter(({ metadata }) => metadata.name?.includes(target.name))
      .map((item) => [item.metadata.uid, findAdditions(kind, item)] as const);
  return new Map((await Promise.all(extendedKinds.map(read))).flat());
}

async function readObjects(target: Target) {
  const [[deployment], [service], [ingress], [autoscaler], [budget], cronJobs] = await Promise.all([
    list<kube.Deployment>(target, 'deployments'),
    list<kube.Service>(target, 'services'),
    list<kube.Ingress>(target, 'ingresses'),
    list<kube.HorizontalPodAutoscaler>(target, 'horizontalpodautoscalers'),
    list<kube.PodDisruptionBudget>(target, 'poddisruptionbudgets'),
    list<kube.CronJob>(target, 'cronjobs'),
  ]);
  return { deployment, service, ingress, autoscaler, budget, cronJobs };
}

/** Differs between two deployments of the same file. A file without `replicas` keeps their number. */
const individual =
  /^(?:status|uid|resourceVersion|generation|creationTimestamp|managedFields|clusterIPs?|replicas|.*\/(?:revision|request|restarted-at))$/;

/** All fields of all objects, in a form that can be compared with those of another deployment. */
export async function readComparable(target: Target): Promise<unknown> {
  const text = JSON.stringify(await readObjects(target))
    .replaceAll(target.name, 'NAME')
    .replaceAll(/(?<=NAME(?:-\w)?)-\w{8}\b/g, '');
  return JSON.parse(text, (key, value) => {
    // Volumes keep the order in which they were added, and it has no meaning.
    if (key === 'volumes') return Object.groupBy(value, ({ name }: Named) => name);
    return individual.test(key) || JSON.stringify(value) === '{}' ? undefined : value;
  });
}

const getCommand = ({ spec }: kube.CronJob) => spec?.jobTemplate.spec?.template.spec?.containers[0];

type Named = { readonly name: string };

const isForLocks = ({ name }: Named) => name.startsWith('LOCKS_') || name === 'windlass-locks';

function withoutLocks<Item extends Named>(items: readonly Item[] = []): Item[] | undefined {
  const others = items.filter((item) => !isForLocks(item));
  return others.length === 0 ? undefined : others;
}

/** What the cluster has for each field of a file. */
export async function readFacts(target: Target): Promise<Record<Fact, unknown>> {
  const { deployment, service, ingress, autoscaler, budget, cronJobs } = await readObjects(target);
  const [configMaps, [account], [claim]] = await Promise.all([
    list<kube.ConfigMap>(target, 'configmaps'),
    list(target, 'serviceaccounts'),
    list(target, 'persistentvolumeclaims'),
  ]);
  const { metadata: { labels = {} } = {}, spec: pod } = deployment?.spec?.template ?? {};
  const { image, env, volumeMounts, lifecycle } = pod?.containers[0] ?? {};
  const selects = (selector: object = { nothing: '' }) =>
    Object.entries(selector).every(([key, value]) => labels[key] === value);
  const [filesVolume] = withoutLocks(pod?.volumes) ?? [];
  const files = configMaps.find(({ metadata }) => metadata.name === filesVolume?.configMap?.name);
  const [rule] = ingress?.spec?.rules ?? [];
  const jobs = cronJobs.length === 0 ? undefined : cronJobs;
  return {
    image,
    env: withoutLocks(env)?.map((variable) => ({ value: '', ...variable })),
    labels: (labels['tier'] ?? labels['zone']) && { tier: labels['tier'], zone: labels['zone'] },
    locks: [env, volumeMounts, pod?.volumes].every((items) => items?.some(isForLocks)),
    files: withoutLocks(volumeMounts)?.map(({ mountPath: path, subPath = '' }) => ({
      path,
      content: files?.data?.[subPath],
    })),
    preStop: lifecycle?.preStop?.sleep?.seconds,
    service: service && {
      selectsPods: service.spec?.type === 'ClusterIP' && selects(service.spec.selector),
      ports: service.spec?.ports?.map(({ protocol: _protocol, ...port }) => port),
    },
    ingress: ingress && {
      host: rule?.host,
      path: rule?.http?.paths[0]?.path,
      backend: rule?.http?.paths[0]?.backend.service,
      bodySize: ingress.metadata.annotations?.[bodySize],
      tlsSecret: ingress.spec?.tls?.[0]?.secretName,
    },
    autoscale: autoscaler?.spec && {
      min: autoscaler.spec.minReplicas,
      max: autoscaler.spec.maxReplicas,
      cpu: autoscaler.spec.metrics?.[0]?.resource?.target.averageUtilization,
      target: autoscaler.spec.scaleTargetRef.name,
    },
    disruptionBudget: budget?.spec && {
      maxUnavailable: budget.spec.maxUnavailable,
      minAvailable: budget.spec.minAvailable,
      selectsPods: selects(budget.spec.selector?.matchLabels),
    },
    jobs: jobs?.map((job) => ({
      name: job.metadata.labels?.['windlass.dev/job'],
      schedule: job.spec?.schedule,
      suspend: job.spec?.suspend,
      command: getCommand(job)?.command,
      args: getCommand(job)?.args,
    })),
    jobImages: jobs?.map((job) => getCommand(job)?.image),
    createServiceAccount: account && true,
    hasVolumeClaim: claim && true,
  };
}
