/**
 * Starts a NATS server with JetStream and file storage.
 *
 * Below dataDir: `nats.conf` (written at every start), `jetstream`.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { locateServers } from './binaries.ts';
import { plainEnv, startProcess } from './keeper.ts';
import { freePorts, portOrFree } from './ports.ts';
import { isHealthy, logSize, retryTakenPort, whenReady } from './starting.ts';
import type { NatsOptions, RunningNats } from './types.ts';

const stopDeadlineMs = 10_000;
/** A Kinesis record has up to 10 MiB, plus its envelope. */
const payloadBytesMaxByDefault = 12 * 1024 * 1024;

/** @throws ServerStartError with the end of the server's log */
export function startNats(options: NatsOptions): Promise<RunningNats> {
  return retryTakenPort(options.port, () => startOnce(options));
}

async function startOnce(options: NatsOptions): Promise<RunningNats> {
  const program = locateServers().path('nats-server');
  mkdirSync(options.dataDir, { recursive: true });
  const port = await portOrFree(options.port);
  const [monitorPort = 0] = await freePorts(1);
  const configFile = join(options.dataDir, 'nats.conf');
  writeFileSync(configFile, configuration(options, port, monitorPort));
  const logOffset = logSize(options.logFile);
  const server = await startProcess({
    name: 'nats-server',
    command: program,
    args: ['-c', configFile],
    env: plainEnv(),
    workDir: options.dataDir,
    logFile: options.logFile,
    pidFile: join(options.dataDir, 'nats-server.pid'),
    stopSignal: 'SIGTERM',
    stopDeadlineMs,
  });
  const monitorUrl = `http://127.0.0.1:${monitorPort}`;
  await whenReady({
    process: server,
    logOffset,
    deadlineMs: options.startDeadlineMs,
    signal: options.signal,
    check: () => isHealthy(`${monitorUrl}/healthz`),
  });
  const scheme = options.tls === undefined ? 'nats' : 'tls';
  const stop = async () => void (await server.stop());
  return { url: `${scheme}://127.0.0.1:${port}`, port, monitorUrl, process: server, stop };
}

/**
 * When a message is acknowledged, it is in the file system's cache. So a crash of the server loses
 * nothing. A crash of the machine can lose the messages since the last flush to disk, at most
 * sync_interval ago. `always` flushes for each message or batch, and is many times slower.
 */
function syncInterval({ durable, syncsAlways }: NatsOptions): string {
  if (syncsAlways === true) return 'always';
  return durable === false ? '"2m"' : '"10s"';
}

function configuration(options: NatsOptions, port: number, monitorPort: number): string {
  const lines = [
    'server_name: windlass',
    `listen: "127.0.0.1:${port}"`,
    `http: "127.0.0.1:${monitorPort}"`,
    `max_payload: ${options.payloadBytesMax ?? payloadBytesMaxByDefault}`,
    'jetstream {',
    `  store_dir: ${JSON.stringify(join(options.dataDir, 'jetstream'))}`,
    `  sync_interval: ${syncInterval(options)}`,
    `  limits { ${options.jetstreamLimits ?? ''} }`,
    '}',
  ];
  if (options.tls !== undefined) {
    const { certificateFile, privateKeyFile, clientCaFile } = options.tls;
    lines.push('tls {');
    lines.push(`  cert_file: ${JSON.stringify(certificateFile)}`);
    lines.push(`  key_file: ${JSON.stringify(privateKeyFile)}`);
    if (clientCaFile !== undefined) {
      lines.push(`  ca_file: ${JSON.stringify(clientCaFile)}`, '  verify: true');
    }
    lines.push('}');
  }
  return `${lines.join('\n')}\n${options.config ?? ''}\n`;
}
