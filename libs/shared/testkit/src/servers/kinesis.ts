/**
 * Starts a stand-in for Amazon Kinesis Data Streams: kinesis-local, the npm build of kinesis-mock.
 *
 * It keeps its streams in memory, and loses them at a restart unless keepsData is set. It has no
 * rate limits, and its iterators never expire. It looks for its certificate in the working
 * directory, so it runs in the folder of its package. It would listen on all interfaces, which
 * kinesis-loopback.ts prevents.
 *
 * Below dataDir: its pid file, and `streams.json` if it keeps its data.
 */
import { mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { plainEnv, startProcess } from './keeper.ts';
import { freePorts, portOrFree } from './ports.ts';
import { isHealthy, logSize, retryTakenPort, whenReady } from './starting.ts';
import type { ServerOptions, ServerProcess } from './types.ts';

const stopDeadlineMs = 5_000;
/** The account's shard limit. AWS's default of 50 is too low for the tests. */
const shardsMax = 10_000;

export type KinesisOptions = ServerOptions & {
  /**
   * True: the data is written to dataDir every few seconds and at `stop`, and read at the next
   * start. A crash loses the latest changes. Default: false, which keeps it in memory only.
   */
  readonly keepsData?: boolean;
  /** How long a stream stays CREATING, UPDATING or DELETING after a change. Default: 100. */
  readonly transitionMs?: number;
};

export type RunningKinesis = {
  /** http://127.0.0.1:<port>, for AWS_ENDPOINT_URL. It accepts any credentials. */
  readonly url: string;
  readonly port: number;
  /** The region of its streams. */
  readonly region: string;
  readonly process: ServerProcess;
  readonly stop: () => Promise<void>;
};

/** @throws ServerStartError with the end of the server's log */
export function startKinesis(options: KinesisOptions): Promise<RunningKinesis> {
  return retryTakenPort(options.port, () => startOnce(options));
}

async function startOnce(options: KinesisOptions): Promise<RunningKinesis> {
  const main = createRequire(import.meta.url).resolve('kinesis-local');
  const port = await portOrFree(options.port);
  const [tlsPort = 0] = await freePorts(1);
  const region = 'us-east-1';
  const logOffset = logSize(options.logFile);
  const server = await startProcess({
    name: 'kinesis-local',
    command: process.execPath,
    args: ['--import', fileURLToPath(new URL('kinesis-loopback.ts', import.meta.url)), main],
    env: {
      ...plainEnv(),
      ...settings(options.transitionMs ?? 100),
      ...(options.keepsData === true ? getPersistenceSettings(options.dataDir) : {}),
      AWS_REGION: region,
      KINESIS_MOCK_PLAIN_PORT: String(port),
      KINESIS_MOCK_TLS_PORT: String(tlsPort),
    },
    workDir: dirname(main),
    logFile: options.logFile,
    pidFile: join(options.dataDir, 'kinesis-local.pid'),
    stopSignal: 'SIGTERM',
    stopDeadlineMs,
  });
  const url = `http://127.0.0.1:${port}`;
  await whenReady({
    process: server,
    logOffset,
    deadlineMs: options.startDeadlineMs,
    signal: options.signal,
    check: () => isHealthy(`${url}/healthcheck`),
  });
  const stop = async () => void (await server.stop());
  return { url, port, region, process: server, stop };
}

function settings(transitionMs: number): Record<string, string> {
  const changes = ['CREATE_STREAM', 'DELETE_STREAM', 'UPDATE_SHARD_COUNT'];
  changes.push('SPLIT_SHARD', 'MERGE_SHARDS', 'REGISTER_STREAM_CONSUMER');
  changes.push('DEREGISTER_STREAM_CONSUMER', 'UPDATE_STREAM_MODE');
  const durations = changes.map((change) => [`${change}_DURATION`, `${transitionMs}ms`]);
  return {
    ...Object.fromEntries(durations),
    SHARD_LIMIT: String(shardsMax),
    // At INFO, it logs more than one line per request.
    LOG_LEVEL: 'ERROR',
  };
}

/** Each write contains all data, so it must not happen too often. */
function getPersistenceSettings(dataDir: string): Record<string, string> {
  mkdirSync(dataDir, { recursive: true });
  return {
    SHOULD_PERSIST_DATA: 'true',
    PERSIST_PATH: dataDir,
    PERSIST_FILE_NAME: 'streams.json',
    PERSIST_INTERVAL: '10s',
  };
}
