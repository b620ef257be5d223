/**
 * A worker that uses only the library. Its processor adds up the bytes of each batch, and prints a
 * line, like KCL's in tools/streams/kcl/java/v3. SIGTERM stops it gracefully.
 */
import {
  fixedReplicas,
  openKinesisConsumer,
  type ShardProcessor,
} from '@windlass/kinesis-consumer';

const { APPLICATION_NAME = '', STREAM_NAME = '', WORKER_COUNT, WORKER_ID = '' } = process.env;

const counter: ShardProcessor = {
  process: (records, { shardId }) => {
    const bytes = records.reduce((sum, { data }) => sum + data.length, 0);
    console.log(`batch ${Date.now()} ${shardId} ${records[0]?.sequenceNumber} ${bytes}`);
    return Promise.resolve();
  },
};

const opened = await openKinesisConsumer({
  application: APPLICATION_NAME,
  streamName: STREAM_NAME,
  worker: WORKER_ID,
  processorOf: () => counter,
  replicas: fixedReplicas(Number(WORKER_COUNT)),
  // A single worker may have more than 80 shards.
  settings: { policy: 'coverage' },
  failed: (error) => {
    throw error;
  },
});
if (!opened.ok) throw new Error(`${opened.error.tableName}: ${opened.error.state}`);
const { close, consumer } = opened.value;
await consumer.start();
await new Promise((resolve) => process.once('SIGTERM', resolve));
await consumer.stop();
close();
