/**
 * Receives the watcher's messages about Deployments. A message names one Deployment that may have
 * changed, or requests a comparison of all deployments with the cluster.
 *
 * Read next: handle-sync.ts, compare.ts.
 */
import { timestampMs } from '@bufbuild/protobuf/wkt';
import { classifyKubeError, KubeError } from '@windlass/kube';
import {
  type Consumption,
  checkSubject,
  consume,
  decodeMessage,
  type ReceivedMessage,
  StreamKind,
  streamName,
  subjects,
  type Verdict,
} from '@windlass/nats';
import { DeploymentWakeSchema, RelistWakeSchema } from '@windlass/proto/deployment/v1';
import { slowAfterMs } from '../bulkhead.ts';
import type { WorkerContext } from '../context.ts';
import { compareWithCluster } from './compare.ts';
import { handleSync, type SyncDeps } from './handle-sync.ts';

/** Durable name, shared by all workers of an installation. */
const consumerName = 'worker-sync';

/** A sync has no row in PostgreSQL, so its message is delivered until a worker has handled it. */
const redelivery = { ackWaitMs: 15_000, backoff: { initialMs: 200, maxMs: 60_000 } };

/** How many Deployments a worker reads at the same time: half as many as it changes. */
export function getSyncConcurrency(settings: WorkerContext['settings']): number {
  return Math.ceil(settings.revisionConcurrency / 2);
}

/** The caller stops this consumer, together with the worker's other consumers. */
export function startSyncConsumer({ settings, bus, shares, syncDeps }: WorkerContext): Consumption {
  const prefix = settings.natsSubjectPrefix;
  return consume(bus, {
    stream: streamName(prefix, StreamKind.Sync),
    consumer: consumerName,
    concurrency: getSyncConcurrency(settings),
    slowAfterMs,
    ...redelivery,
    getShare: (message) => shares.get(getNamespace(message)),
    handle: (message, { signal }) => handleMessage({ ...syncDeps, signal }, prefix, message),
  });
}

/** A comparison of all deployments has no namespace, and so gets turns of its own. */
function getNamespace(message: ReceivedMessage): string {
  const decoded = decodeMessage(DeploymentWakeSchema, message);
  return decoded.ok ? decoded.value.namespace : '';
}

async function handleMessage(
  deps: SyncDeps,
  prefix: string,
  message: ReceivedMessage,
): Promise<Verdict> {
  try {
    if (message.type === RelistWakeSchema.typeName) {
      await compareWithCluster(deps);
      return { kind: 'ack' };
    }
    return await handleDeploymentWake(deps, prefix, message);
  } catch (error) {
    const isOutage = error instanceof KubeError && classifyKubeError(error) === 'transient';
    if (!isOutage) throw error;
    // A Kubernetes outage isn't a failure of the handler, so the message is just requeued.
    deps.log.warn('sync_postponed', { reason: error.message });
    return { kind: 'retry', reason: error.message };
  }
}

async function handleDeploymentWake(
  deps: SyncDeps,
  prefix: string,
  message: ReceivedMessage,
): Promise<Verdict> {
  const decoded = decodeMessage(DeploymentWakeSchema, message);
  if (!decoded.ok) return { kind: 'drop', reason: decoded.error };
  const wake = decoded.value;
  const mismatch = checkSubject(message, () => subjects.sync(prefix, wake.namespace, wake.name));
  if (mismatch !== null) return { kind: 'drop', reason: mismatch };

  await handleSync(deps, wake);

  const seenAtMs = wake.seenAt ? timestampMs(wake.seenAt) : message.storedAtMs;
  deps.metrics.syncSeconds.observe({}, (Date.now() - seenAtMs) / 1_000);
  return { kind: 'ack' };
}
