/** The streams workload: writes records to Kinesis, and looks for each one in JetStream. */
import { connectKinesis, streamDirectory } from '@windlass/kinesis';
import { must, reshardTo } from '@windlass/kinesis/testing';
import { recordStreamName } from '@windlass/nats';
import {
  checkStored,
  openRecordLog,
  type StreamServers,
  standInAws,
} from '@windlass/testkit/streams';
import { produce, producedRecords, recordNames } from '@windlass/tool-streams';
import type { CountedWorkload } from '../workloads/workload.ts';

/** The consumers create the stream. */
export const recordsSource = { application: 'nemesis', stream: 'nemesis', shardsCount: 4 } as const;

const load = {
  streamName: recordsSource.stream,
  keysCount: 40,
  ratePerSecond: 20,
  aggregateCount: 1,
  payloadBytes: 200,
  recordsMax: null,
  lanesCount: 1,
} as const;

/** Alternates between the initial number of shards, and half of it. */
export async function reshardRecords({ kinesisUrl }: StreamServers): Promise<void> {
  const connection = connectKinesis({ ...standInAws, endpoint: kinesisUrl });
  const directory = streamDirectory(connection, { streamName: recordsSource.stream });
  const wait = { deadlineMs: 60_000, signal: new AbortController().signal };
  const { shardsCount } = recordsSource;
  const { openShardCount } = must(await directory.whenActive(wait));
  const target = openShardCount === shardsCount ? shardsCount / 2 : shardsCount;
  must(await reshardTo({ connection, directory }, target, wait));
  connection.close();
}

export async function createRecordsWorkload(
  servers: StreamServers,
  runId: string,
): Promise<CountedWorkload> {
  const { application, stream } = recordsSource;
  const kinesis = connectKinesis({ ...standInAws, endpoint: servers.kinesisUrl });
  const output = recordStreamName('windlass', application, stream);
  const log = await openRecordLog(servers.natsUrl, output);
  const ofEarlierRuns = await log.count();
  const stopping = new AbortController();
  let writing: ReturnType<typeof produce> | null = null;
  let written = 0;
  return {
    name: 'records',
    faults: [],
    start: () => {
      writing = produce(
        kinesis,
        { ...load, runId },
        stopping.signal,
        (records) => void (written = records),
      );
      return Promise.resolve();
    },
    burst: () => undefined,
    stop: async () => {
      stopping.abort();
      await writing;
    },
    progress: () => Promise.resolve(`written ${written}`),
    countFromNow: () => {
      const before = ofEarlierRuns + written;
      return async () => Math.max(0, (await log.count()) - before);
    },
    check: async () => {
      const names = writing === null ? [] : recordNames(must(await writing).counts);
      const stored = producedRecords(await log.all());
      // The stream isn't resharded, so no shard has a parent.
      const { missing, doubled, outOfOrder } = checkStored(stored, names, []);
      return Object.entries({ lost: missing, duplicated: doubled, order: outOfOrder })
        .filter(([, count]) => count > 0)
        .map(([rule, count]) => {
          return { rule, subject: output, detail: `${count} of ${written} records`, fields: {} };
        });
    },
    summary: () => Promise.resolve([{ name: 'records written', value: String(written) }]),
    clear: () => Promise.resolve(),
    close: async () => {
      kinesis.close();
      await log.close();
    },
  };
}
