/**
 * Creates the stream, and runs a lease consumer for each pod of a StatefulSet, or without Kubernetes,
 * a number of consumers. The local stack starts this process. Read next: consumers.ts.
 */
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname } from 'node:path';
import { getErrorMessage, pause, required } from '@windlass/base';
import { loadSettings } from '@windlass/config';
import { connectKinesis, streamDirectory } from '@windlass/kinesis';
import { createStream } from '@windlass/kinesis/testing';
import { createLog, LogLevel } from '@windlass/telemetry';
import { readHold } from '@windlass/tool-stack';
import { streamsSettings } from '../fleet/settings.ts';
import { openClusterPods } from './cluster-pods.ts';
import { Consumers } from './consumers.ts';
import { openLocalPods } from './local-pods.ts';

const setupDeadlineMs = 60_000;
/** How soon it notices that a terminal has disappeared, or that a restart delay is over. */
const pollMs = 1_000;
/** Less than the time that the stack gives this process to stop. */
const graceMs = 7_000;

const settings = loadSettings(streamsSettings, { argv: process.argv.slice(2), env: process.env });
const consumersFile = required(settings.consumersFile, 'CONSUMERS_FILE');
const holds = required(process.env['HOLDS_FOLDER'], 'HOLDS_FOLDER');
const log = createLog({ app: 'streams', level: LogLevel.Info, format: 'json' });
const stopping = new AbortController();
mkdirSync(dirname(consumersFile), { recursive: true });

const source =
  settings.replicasFile === null
    ? await openClusterPods(settings, log, stopping.signal)
    : openLocalPods(settings, settings.replicasFile);
const consumers = new Consumers({
  getEnvironment: () => ({
    ...process.env,
    STREAM_NAME: settings.streamName,
    APPLICATION_NAME: settings.applicationName,
    ...source.getEnvironment(),
  }),
  logs: required(process.env['LOGS_FOLDER'], 'LOGS_FOLDER'),
  consumersFile,
  isHeld: (pod) => readHold(holds, pod) !== null,
  patchStatus: source.patchStatus,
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

await makeStream();
source.follow(consumers);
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

async function checkReadiness(): Promise<string | null> {
  try {
    return consumers.problem(await source.readReplicas());
  } catch (error) {
    return getErrorMessage(error);
  }
}

async function end(): Promise<void> {
  stopping.abort();
  server.close();
  await consumers.stop(graceMs);
  await source.close();
  process.exit(0);
}
