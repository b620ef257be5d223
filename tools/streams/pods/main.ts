/**
 * Creates the stream and the StatefulSet, and runs a lease consumer for each of its pods. The local
 * stack starts this process. Read next: consumers.ts.
 */
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname } from 'node:path';
import { getErrorMessage, pause, required } from '@windlass/base';
import { loadSettings } from '@windlass/config';
import { connectKinesis, streamDirectory } from '@windlass/kinesis';
import { createStream } from '@windlass/kinesis/testing';
import {
  connectKube,
  findObject,
  formatSelector,
  type KubeClient,
  listAndWatch,
  namespaces,
  pods,
  statefulSets,
  toKubeconfigSource,
} from '@windlass/kube';
import { createLog, createMetrics, LogLevel } from '@windlass/telemetry';
import { readHold } from '@windlass/tool-stack';
import { streamsSettings } from '../fleet/settings.ts';
import { Consumers } from './consumers.ts';
import { kubectl } from './kubectl.ts';
import { namespaceObject, podGraceMs, podLabels, statefulSetObject } from './stateful-set.ts';

const setupDeadlineMs = 60_000;
/** How soon it notices that a terminal has disappeared, or that a restart delay is over. */
const pollMs = 1_000;
/** Less than the time that the stack gives this process to stop. */
const graceMs = 7_000;
const fieldManager = 'windlass-stack';

const settings = loadSettings(streamsSettings, { argv: process.argv.slice(2), env: process.env });
const { namespace, statefulSetName } = settings;
const consumersFile = required(settings.consumersFile, 'CONSUMERS_FILE');
const holds = required(process.env['HOLDS_FOLDER'], 'HOLDS_FOLDER');
const log = createLog({ app: 'streams', level: LogLevel.Info, format: 'json' });
const stopping = new AbortController();
mkdirSync(dirname(consumersFile), { recursive: true });

const kube = await connectKube({
  ...toKubeconfigSource(settings),
  log,
  metrics: createMetrics('streams'),
});
const consumers = new Consumers({
  environment: {
    ...process.env,
    STREAM_NAME: settings.streamName,
    APPLICATION_NAME: settings.applicationName,
    STATEFULSET_NAME: statefulSetName,
    STATEFULSET_NAMESPACE: namespace,
  },
  logs: required(process.env['LOGS_FOLDER'], 'LOGS_FOLDER'),
  consumersFile,
  isHeld: (pod) => readHold(holds, pod) !== null,
  patchStatus: (pod, status) =>
    kubectl(
      'patch',
      'pod',
      pod,
      `--namespace=${namespace}`,
      '--subresource=status',
      '--type=strategic',
      `--patch=${JSON.stringify(status)}`,
    ),
  note: (line) => log.info(line),
});
/** Why it isn't ready, or null. */
let problem: string | null = 'the stream is being created';
const server = createServer((_request, response) => {
  response.statusCode = problem === null ? 200 : 503;
  response.end(problem ?? 'ok');
});
server.listen(Number(required(process.env['HTTP_PORT'], 'HTTP_PORT')), '127.0.0.1');
process.once('SIGTERM', () => void end());
process.once('SIGINT', () => void end());

await Promise.all([makeStream(), makeStatefulSet(kube)]);
const watch = listAndWatch({
  client: kube,
  resource: pods,
  namespace,
  labelSelector: formatSelector({ matchLabels: podLabels(settings) }),
  signal: stopping.signal,
  onEvent: ({ name, object, type, uid }) => {
    if (type === 'deleted' || object === null) {
      consumers.podGone({ name, uid });
      return;
    }
    const isDeleting = object.metadata.deletionTimestamp !== undefined;
    consumers.sawPod({ name, uid, isDeleting, graceMs: podGraceMs });
  },
});
while (!stopping.signal.aborted) {
  consumers.reconcile();
  problem = await checkReadiness();
  await pause(problem === null ? pollMs : pollMs / 5);
}

async function makeStream(): Promise<void> {
  const connection = connectKinesis();
  const directory = streamDirectory(connection, { streamName: settings.streamName });
  const wait = { deadlineMs: setupDeadlineMs, signal: stopping.signal };
  const existing = await directory.whenActive(wait);
  const made = existing.ok
    ? existing
    : await createStream({ connection, directory }, settings.initialShards, wait);
  connection.close();
  if (!made.ok) throw new Error(`stream ${settings.streamName}: ${made.error.message}`);
  log.info('stream_ready', { stream: settings.streamName, shards: made.value.openShardCount });
}

/** If the StatefulSet exists, its number of replicas stays unchanged. */
async function makeStatefulSet(client: KubeClient): Promise<void> {
  const call = { signal: stopping.signal };
  await client.apply(namespaces, namespaceObject(settings), { fieldManager, ...call });
  const found = await findObject(client, statefulSets, {
    namespace,
    name: statefulSetName,
    ...call,
  });
  if (found !== null) return;
  const object = statefulSetObject(settings, settings.initialReplicas);
  await client.create(statefulSets, object, { fieldManager, ...call });
}

async function checkReadiness(): Promise<string | null> {
  try {
    const key = { namespace, name: statefulSetName, signal: stopping.signal };
    const found = await findObject(kube, statefulSets, key);
    if (found === null) return `StatefulSet ${namespace}/${statefulSetName} doesn't exist`;
    return consumers.problem(found.spec?.replicas ?? 1);
  } catch (error) {
    return getErrorMessage(error);
  }
}

async function end(): Promise<void> {
  stopping.abort();
  server.close();
  await consumers.stop(graceMs);
  await watch.stopped;
  kube.close();
  process.exit(0);
}
