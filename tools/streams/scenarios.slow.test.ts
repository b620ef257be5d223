/**
 * Tests a real StatefulSet with a real consumer process for each of its pods, on kinesis-local,
 * dynalite and NATS. The stack's test of the guides runs the four scenarios of the guide on a whole stack.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseSettings } from '@windlass/config';
import {
  eventually,
  freePorts,
  ownServer,
  startDynamodb,
  startKinesis,
  temporaryFolder,
  testKubernetes,
  testNats,
} from '@windlass/testkit';
import { standInEnv } from '@windlass/testkit/streams';
import { readConsumers } from '@windlass/tool-stack';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { connectFleet } from './fleet/read-fleet.ts';
import { type Fleet, scaleShards, scaleWorkers, untilAgreed } from './fleet/scenarios.ts';
import { streamsSettings } from './fleet/settings.ts';
import { kubectl } from './pods/kubectl.ts';

const repository = join(import.meta.dirname, '../..');
/** Long enough for a busy machine. */
const startDeadlineMs = 120_000;
const scenarioTimeoutMs = 300_000;

let fleet: Fleet;
let supervisor: ChildProcess;
const endings: (() => Promise<void> | void)[] = [];

beforeAll(async () => {
  const folder = temporaryFolder();
  endings.push(folder.remove);
  const [kubernetes, nats, kinesis, dynamodb] = await Promise.all([
    testKubernetes(),
    testNats(),
    ownServer(startKinesis, {}),
    ownServer(startDynamodb, {}),
  ]);
  endings.push(kubernetes.drop, nats.drop, kinesis.drop, dynamodb.drop);
  const [port = 0] = await freePorts(1);
  const folders = {
    HOLDS_FOLDER: join(folder.path, 'holds'),
    LOGS_FOLDER: join(folder.path, 'logs'),
  };
  for (const path of Object.values(folders)) mkdirSync(path);
  const env = {
    ...folders,
    CONSUMERS_FILE: join(folder.path, 'consumers.json'),
    HTTP_PORT: String(port),
    ...standInEnv({
      kinesisUrl: kinesis.current().url,
      dynamodbUrl: dynamodb.current().url,
      natsUrl: nats.url,
    }),
    NATS_SUBJECT_PREFIX: nats.prefix,
    KUBECONFIG: kubernetes.kubeconfigPath,
    STREAMS_NAMESPACE: kubernetes.namespace,
    READS_PER_SECOND_MAX: '2',
    IDLE_READ_MS: '3000',
    SETTLE_MS: String(scenarioTimeoutMs / 2),
  };
  // The SDK and kubectl in this process read them from the environment.
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  endings.push(() => void vi.unstubAllEnvs());
  const main = join('tools', 'streams', 'pods', 'main.ts');
  supervisor = spawn(process.execPath, [main], { cwd: repository, env: process.env });
  const ended = new Promise<void>((resolve) => supervisor.once('exit', () => resolve()));
  endings.unshift(async () => {
    supervisor.kill('SIGTERM');
    await ended;
  });
  const settings = parseSettings(streamsSettings, process.env);
  if (!settings.ok) throw new Error(JSON.stringify(settings.error));
  fleet = { ...connectFleet(settings.value), settings: settings.value };
  endings.unshift(fleet.close);
  await eventually(async () => (await fetch(`http://127.0.0.1:${port}/ready`)).ok, {
    deadlineMs: startDeadlineMs,
  });
}, 2 * startDeadlineMs);
afterAll(async () => {
  for (const end of endings) await end();
}, startDeadlineMs);

describe('the fleet follows shards and replicas without a restart', () => {
  it(
    '60 shards, 1 worker: 60',
    async () => {
      const [shards, workers] = [60, 1];
      const running = () => readConsumers(fleet.settings.consumersFile);
      const [before] = running();
      await Promise.all([scaleShards(fleet, shards), scaleWorkers(fleet, workers)]);
      await untilAgreed(fleet, shards, workers);
      const { coordinator } = await fleet.metadata();
      expect(coordinator?.maxLeasesPerWorker).toBe(60);
      // A worker that has left the table may still run for a moment.
      await eventually(() => Promise.resolve(running().length === workers), {
        deadlineMs: scenarioTimeoutMs / 5,
      });
      expect(running()[0]?.pid).toBe(before?.pid);
    },
    scenarioTimeoutMs,
  );

  it(
    'a pod that is deleted comes back with a new process, under the same name',
    async () => {
      const { consumersFile, namespace, statefulSetName } = fleet.settings;
      const pod = `${statefulSetName}-0`;
      const before = readConsumers(consumersFile).find((each) => each.pod === pod);
      await kubectl('delete', 'pod', pod, '-n', namespace, '--wait=false');
      const now = () => readConsumers(consumersFile).find((each) => each.pod === pod);
      const isBack = () => now()?.isReady === true && now()?.pid !== before?.pid;
      await eventually(() => Promise.resolve(isBack()), { deadlineMs: startDeadlineMs });
      expect(now()?.restarts).toBe(0);
    },
    scenarioTimeoutMs,
  );
});
