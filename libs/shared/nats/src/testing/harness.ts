/** Shared by the integration tests here: buses and servers that are closed after the test. */
import { required } from '@windlass/base';
import { RevisionWakeSchema } from '@windlass/proto/deployment/v1';
import { createLog, createMetrics, type Metrics } from '@windlass/telemetry';
import {
  type NatsOptions,
  type OwnServer,
  ownServer,
  type RunningNats,
  startNats,
  type TestNats,
  testNats,
} from '@windlass/testkit';
import type { JetStreamManager } from 'nats';
import { onTestFinished } from 'vitest';
import { type Bus, type ConnectOptions, connectNats } from '../connection/bus.ts';
import { type ConsumeOptions, type Consumption, consume } from '../consume/consume.ts';
import { encodeMessage } from '../message.ts';
import { StreamKind, streamName, subjects } from '../names.ts';
import { type Publication, publish } from '../publish/publish.ts';
import { workerStreams } from '../streams/definitions.ts';
import { ensureStreams } from '../streams/ensure.ts';

/** Runs after the test, before the functions that were added earlier. */
export function afterTest(cleanUp: () => Promise<unknown>): void {
  onTestFinished(async () => void (await cleanUp()));
}

type LogLine = Readonly<Record<string, unknown>> & { readonly msg: string };

export type TestBus = Bus & {
  readonly lines: readonly LogLine[];
  /** The log lines with this message. */
  readonly logged: (msg: string) => readonly LogLine[];
  readonly metrics: Metrics;
};

/** A bus that records its log, and is closed after the test. */
export async function openBus(
  url: string,
  options: Partial<ConnectOptions> = {},
): Promise<TestBus> {
  const lines: LogLine[] = [];
  const log = createLog({
    app: 'test',
    level: 'debug',
    format: 'json',
    destination: { write: (line) => void lines.push(JSON.parse(line)) },
  });
  const metrics = createMetrics('test');
  const bus = await connectNats({
    url,
    tls: null,
    credentials: null,
    name: 'test',
    log,
    metrics,
    ...options,
  });
  afterTest(() => bus.close());
  const logged = (msg: string) => lines.filter((line) => line.msg === msg);
  return {
    get connection() {
      return bus.connection;
    },
    get jetstream() {
      return bus.jetstream;
    },
    ping: bus.ping,
    check: bus.check,
    close: bus.close,
    internal: bus.internal,
    lines,
    logged,
    metrics,
  };
}

/** A server for one test, which can kill and restart it. Its data is deleted after the test. */
export async function ownNats(
  options: Partial<NatsOptions> = {},
): Promise<OwnServer<RunningNats> & { readonly url: string; readonly port: number }> {
  const server = await ownServer(startNats, options);
  afterTest(server.drop);
  const { url, port } = server.current();
  return { ...server, url, port };
}

/** The shared server of the run, and a unique prefix. Its streams are deleted after the test. */
export async function testPrefix(): Promise<Pick<TestNats, 'url' | 'prefix'>> {
  const { url, prefix, drop } = await testNats();
  afterTest(drop);
  return { url, prefix };
}

/** A bus on the shared server, with the streams of a unique prefix. */
export async function testStack() {
  const { url, prefix } = await testPrefix();
  return { url, ...(await withStreams(await openBus(url), prefix)) };
}

/** The same on a server that the test can kill and restart. */
export async function ownStack() {
  const server = await ownNats();
  return { server, ...(await withStreams(await openBus(server.url), 'stack')) };
}

async function withStreams(bus: TestBus, prefix: string) {
  await ensureStreams(bus, workerStreams(prefix, 1));
  return { bus, prefix, stream: streamName(prefix, StreamKind.Revisions) };
}

/** A wake-up for a deployment. Its ID consists of the deployment and the revision. */
export function wake(prefix: string, identifier: string, revision = 1): Publication {
  return {
    subject: subjects.revision(prefix, identifier),
    id: `${identifier}-${revision}`,
    // On an overloaded machine, a restart of the server takes longer than the default.
    deadlineMs: 45_000,
    ...encodeMessage(RevisionWakeSchema, { key: identifier }),
  };
}

/** Numbered wake-ups, so that a test can report which ones are missing. */
export function wakes(prefix: string, from: number, count: number): Publication[] {
  return Array.from({ length: count }, (_, index) => wake(prefix, `web-${from + index}`));
}

/** A handler that acknowledges every message. `handled` has the subject of each delivery. */
export function recordingHandler() {
  const handled: string[] = [];
  const handle: ConsumeOptions['handle'] = async ({ subject }) => {
    handled.push(subject);
    return { kind: 'ack' };
  };
  return { handle, handled };
}

/**
 * Consumes the stack's REVISIONS until the end of the test. By default, ackWaitMs is so long that a
 * busy machine causes no redeliveries. Tests that need them set a shorter one.
 */
export function consumeRevisions(
  bus: Bus,
  prefix: string,
  options: Partial<ConsumeOptions> & Pick<ConsumeOptions, 'handle'>,
): Consumption {
  const consumption = consume(bus, {
    stream: streamName(prefix, StreamKind.Revisions),
    consumer: 'worker',
    concurrency: 4,
    getShare: () => 'default',
    ackWaitMs: 30_000,
    backoff: { initialMs: 20, maxMs: 200 },
    ...options,
  });
  afterTest(() => consumption.stop(0));
  return consumption;
}

/** JetStream's manager, as soon as there is a connection. */
export async function getManager(bus: Bus): Promise<JetStreamManager> {
  const clients = await bus.internal.link.whenConnected(30_000);
  return required(clients, 'a connection').manager;
}

/** Messages in a stream, and their subjects. */
export async function streamState(bus: Bus, stream: string) {
  const info = await (await getManager(bus)).streams.info(stream, { subjects_filter: '>' });
  return {
    messages: info.state.messages,
    subjects: info.state.subjects ?? {},
    config: info.config,
  };
}

export function publishMany(bus: Bus, publications: readonly Publication[]) {
  return Promise.all(publications.map((publication) => publish(bus, publication)));
}
