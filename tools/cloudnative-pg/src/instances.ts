/**
 * Runs an instance manager for each pod of an instance, and updates the cluster's status as they
 * do. It also replaces the kubelet for these pods, because it chooses their addresses.
 */
import { required } from '@windlass/base';
import {
  findObject,
  type KubeClient,
  listAndWatch,
  pods,
  type Resource,
  secrets,
} from '@windlass/kube';
import type { Pod } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import { createWorkQueue } from '@windlass/tool-kubedb-stand-in';
import {
  type Cluster,
  clusterLabel,
  clusters,
  fieldManager,
  getParameters,
  instanceSelector,
  logEvents,
  type Parameters,
  timestamp,
} from './cluster.ts';
import { nextStatusChange } from './cluster-status.ts';
import type { Databases } from './databases.ts';
import { type Instance, startInstance } from './instance.ts';
import { runningPod } from './pod-status.ts';
import { buildInstanceStatus } from './status.ts';

export type InstancesOptions = {
  readonly kube: KubeClient;
  readonly databases: Databases;
  readonly log: Log;
  readonly signal: AbortSignal;
};

type Running = { readonly instance: Instance; readonly podUid: string; startedWith: Parameters };

/** By namespace and name of the pod. */
type AllRunning = Map<string, Running>;

/** @returns a promise that resolves when the signal has aborted and all work has finished */
export async function runInstances(options: InstancesOptions): Promise<void> {
  const { kube, log, signal } = options;
  const running: AllRunning = new Map();
  const queue = createWorkQueue({
    work: (namespace, name) => reconcile(options, running, namespace, name),
    log,
    events: logEvents,
    signal,
  });
  const watch = (
    resource: Resource,
    labelSelector: string,
    toClusterName: (name: string) => string,
  ) =>
    listAndWatch({
      client: kube,
      resource,
      namespace: null,
      labelSelector,
      signal,
      onEvent: ({ namespace, name }) => queue.wake(namespace, toClusterName(name)),
    }).stopped;
  await Promise.all([
    watch(clusters, '', (name) => name),
    // The name of an instance is the name of its cluster and a number.
    watch(pods, instanceSelector, (name) => name.replace(/-\d+$/, '')),
  ]);
  await queue.finished();
  await Promise.all([...running.values()].map(({ instance }) => instance.close()));
}

async function reconcile(
  { kube, databases }: InstancesOptions,
  running: AllRunning,
  namespace: string,
  name: string,
): Promise<void> {
  const cluster = await findObject(kube, clusters, { namespace, name });
  const labelSelector = `${instanceSelector},${clusterLabel}=${name}`;
  const { items } = await kube.listAll(pods, { namespace, labelSelector });
  const live = items.filter(
    ({ metadata, spec }) => metadata.deletionTimestamp === undefined && spec?.nodeName,
  );
  await closeStale(running, `${namespace}/${name}`, live);
  if (cluster === null) return databases.remove(namespace, name);
  if (live.length === 0) return databases.stop(namespace, name);
  await databases.provide(cluster);
  for (const pod of live) {
    const key = `${namespace}/${pod.metadata.name}`;
    if (!running.has(key))
      running.set(key, await begin({ kube, databases, running }, cluster, pod));
  }
  await writeStatus(kube, running, cluster);
}

/** Stops the instances whose pods are gone or terminating. */
async function closeStale(
  running: AllRunning,
  cluster: string,
  live: readonly Pod[],
): Promise<void> {
  const uids = new Set(live.map(({ metadata }) => metadata.uid));
  for (const [key, { podUid, instance }] of running) {
    if (key.replace(/-\d+$/, '') !== cluster || uids.has(podUid)) continue;
    running.delete(key);
    await instance.close();
  }
}

async function begin(
  { kube, databases, running }: Omit<InstancesOptions, 'log' | 'signal'> & { running: AllRunning },
  cluster: Cluster,
  pod: Pod,
): Promise<Running> {
  const namespace = required(pod.metadata.namespace, "the pod's namespace");
  const podName = required(pod.metadata.name, "the pod's name");
  const podUid = required(pod.metadata.uid, "the pod's uid");
  const name = required(cluster.metadata.name, "the cluster's name");
  const { data } = await kube.get(secrets, { namespace, name: `${name}-server` });
  const decode = (key: string) => Buffer.from(data?.[key] ?? '', 'base64').toString('utf8');
  const instance = await startInstance({
    certificate: decode('tls.crt'),
    privateKey: decode('tls.key'),
    postgresPort: () => databases.getPort(namespace, name),
    status: async () => {
      const current = await findObject(kube, clusters, { namespace, name });
      const self = running.get(`${namespace}/${podName}`);
      if (current === null || self === undefined) return null;
      const isPrimaryUp = running.has(`${namespace}/${current.status?.currentPrimary}`);
      return buildInstanceStatus(current, {
        podName,
        podUid,
        startedWith: self.startedWith,
        isPrimaryUp,
      });
    },
  });
  try {
    const operations = runningPod(pod, instance.address, timestamp());
    const write = { fieldManager, subresource: 'status' } as const;
    await kube.jsonPatch(pods, { namespace, name: podName }, operations, write);
  } catch (error) {
    await instance.close();
    throw error;
  }
  return { instance, podUid, startedWith: getParameters(cluster) };
}

async function writeStatus(kube: KubeClient, running: AllRunning, cluster: Cluster): Promise<void> {
  const namespace = required(cluster.metadata.namespace, "the cluster's namespace");
  const name = required(cluster.metadata.name, "the cluster's name");
  const startedWith = new Map(
    [...running]
      .filter(([key]) => key.replace(/-\d+$/, '') === `${namespace}/${name}`)
      .map(([key, each]) => [key.slice(namespace.length + 1), each.startedWith]),
  );
  const change = nextStatusChange(cluster, startedWith, timestamp());
  if (change === null) return;
  const isUnchanged = {
    op: 'test',
    path: '/metadata/resourceVersion',
    value: cluster.metadata.resourceVersion,
  } as const;
  const write = { fieldManager, subresource: 'status' } as const;
  await kube.jsonPatch(clusters, { namespace, name }, [isUnchanged, ...change.operations], write);
  const restarted = running.get(`${namespace}/${change.restarts}`);
  if (restarted !== undefined) restarted.startedWith = getParameters(cluster);
}
