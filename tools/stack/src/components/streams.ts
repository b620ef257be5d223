/**
 * Kinesis and DynamoDB for the lease consumers, and the process that runs one consumer for each pod of
 * their StatefulSet (tools/streams/pods).
 */
import { join } from 'node:path';
import { startDynamodb, startKinesis } from '@windlass/testkit';
import { loopbackHost } from '../ports/probe.ts';
import { getLogFile, repositoryDir, type StackFolder } from '../state/folder.ts';
import type { StackPlan } from '../state/plan.ts';
import type { Component } from '../supervisor/component.ts';
import { appEnvironment, appGraceMs, type Connections } from './environment.ts';
import { probeHttp } from './probes.ts';
import { external, server, toInstance } from './server-component.ts';
import { spawnInstance } from './spawned.ts';

/** The component that runs the consumers. */
export const streamsName = 'streams';
const awsName = 'aws';
const kinesisName = 'kinesis';
const dynamodbName = 'dynamodb';
const mainFile = join('tools', 'streams', 'pods', 'main.ts');
const killMarginMs = 2_000;

/**
 * The stand-in for Kinesis needs 5 to 10 ms of CPU per request. Reading the guide's 240 idle
 * shards every 3 seconds uses up a core, and the stand-in can then stop responding for minutes.
 */
const throttledReads = { READS_PER_SECOND_MAX: '2', IDLE_READ_MS: '8000' };

export type StreamsContext = {
  readonly folder: StackFolder;
  readonly plan: StackPlan;
  /** Called at each start, when the servers are up. */
  readonly connections: () => Connections;
  /** Names of the servers that the consumers need. */
  readonly servers: readonly string[];
};

/** Empty if the plan has no streams. */
export function streamsComponents(context: StreamsContext): Component[] {
  const { folder, plan, servers } = context;
  if (!plan.streams) return [];
  const isOwn = plan.aws.kind === 'own';
  const aws = isOwn ? [kinesis(folder, plan), dynamodb(folder, plan)] : [external(awsName, folder)];
  const port = plan.ports.streams;
  const logFile = getLogFile(folder, streamsName);
  const streams: Component = {
    ...server(streamsName, port, logFile),
    after: [...servers, ...aws.map(({ name }) => name)],
    probe: (signal) => probeHttp(`http://${loopbackHost}:${port}/ready`, signal),
    launch: () =>
      spawnInstance({
        command: process.execPath,
        args: [mainFile],
        cwd: repositoryDir,
        env: streamsEnvironment(process.env, folder, plan, context.connections()),
        logFile,
        graceMs: appGraceMs + killMarginMs,
      }),
  };
  return [...aws, streams];
}

function kinesis(folder: StackFolder, plan: StackPlan): Component {
  const port = plan.ports.kinesis;
  const logFile = getLogFile(folder, kinesisName);
  return {
    ...server(kinesisName, port, logFile),
    launch: async (signal, startDeadlineMs) => {
      const dataDir = join(folder.data, kinesisName);
      const options = { dataDir, port, logFile, signal, startDeadlineMs };
      return toInstance((await startKinesis({ ...options, keepsData: true })).process);
    },
    probe: (signal) => probeHttp(`http://${loopbackHost}:${port}/healthcheck`, signal),
  };
}

function dynamodb(folder: StackFolder, plan: StackPlan): Component {
  const port = plan.ports.dynamodb;
  const logFile = getLogFile(folder, dynamodbName);
  return {
    ...server(dynamodbName, port, logFile),
    launch: async (signal, startDeadlineMs) => {
      const dataDir = join(folder.data, dynamodbName);
      const options = { dataDir, port, logFile, signal, startDeadlineMs };
      return toInstance((await startDynamodb(options)).process);
    },
    probe: (signal) => probeHttp(`http://${loopbackHost}:${port}/`, signal),
  };
}

/** The environment of the consumers and of the scripts in tools/streams. Pure. */
export function streamsEnvironment(
  base: Readonly<Record<string, string | undefined>>,
  folder: StackFolder,
  plan: StackPlan,
  connections: Connections,
): Record<string, string> {
  const withAws = plan.aws.kind === 'own' ? withStandIns(base, plan.ports) : base;
  return appEnvironment({
    base: { ...(base['RETRIEVAL_MODE'] === 'fanout' ? {} : throttledReads), ...withAws },
    connections,
    folder: folder.path,
    port: plan.ports.streams,
    overrides: {
      CONSUMERS_FILE: getConsumersFile(folder),
      LOGS_FOLDER: folder.logs,
      HOLDS_FOLDER: folder.holds,
      REPLICAS_FILE: plan.kubernetes.kind === 'none' ? getReplicasFile(folder) : '',
    },
  });
}

/** Written by the process that runs the consumers. */
export function getConsumersFile(folder: StackFolder): string {
  return join(folder.path, 'consumers.json');
}

/** Has the number of consumers in a stack without Kubernetes. */
export function getReplicasFile(folder: StackFolder): string {
  return join(folder.path, 'consumer-replicas');
}

/**
 * Adds the settings for stand-ins on these local ports. Settings of the user's AWS account must not
 * reach a stand-in, or redirect requests away from it.
 */
export function withStandIns(
  base: Readonly<Record<string, string | undefined>>,
  ports: { readonly kinesis: number; readonly dynamodb: number },
): Record<string, string | undefined> {
  const withoutAws = Object.entries(base).filter(([name]) => !name.startsWith('AWS_'));
  return {
    ...Object.fromEntries(withoutAws),
    AWS_ENDPOINT_URL_KINESIS: `http://${loopbackHost}:${ports.kinesis}`,
    AWS_ENDPOINT_URL_DYNAMODB: `http://${loopbackHost}:${ports.dynamodb}`,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'local',
    AWS_SECRET_ACCESS_KEY: 'local',
    KINESIS_IS_STAND_IN: 'true',
  };
}
