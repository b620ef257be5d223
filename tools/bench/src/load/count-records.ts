/**
 * A worker that uses only the library (@windlass/kinesis-consumer), like a program without NATS. It
 * has a real lease table, and its processor counts the records. After the last record, it prints
 * one line with the time since the first one, and exits.
 */
import { parseArgs } from 'node:util';
import {
  fixedReplicas,
  openKinesisConsumer,
  type ShardProcessor,
} from '@windlass/kinesis-consumer';
import { startDrain } from './printed-drain.ts';

const { values } = parseArgs({
  options: {
    stream: { type: 'string', default: '' },
    application: { type: 'string', default: '' },
    records: { type: 'string', default: '0' },
  },
});

const expected = Number(values.records);
let counted = 0;
let firstMs = 0;
let lastMs = 0;
const { promise: allCounted, resolve: haveAll } = Promise.withResolvers<void>();

const counter: ShardProcessor = {
  start: () => Promise.resolve(null),
  process: (records) => {
    if (counted === 0) firstMs = performance.now();
    counted += records.length;
    lastMs = performance.now();
    if (counted >= expected) haveAll();
    return Promise.resolve();
  },
  ended: () => Promise.resolve(),
  stopped: () => undefined,
};

const opened = await openKinesisConsumer({
  application: values.application,
  streamName: values.stream,
  worker: 'counter-0',
  processorOf: () => counter,
  replicas: fixedReplicas(1),
  signal: new AbortController().signal,
  observe: (event) => {
    if (event.kind === 'unavailable') console.error(event.what, event.reason);
  },
  failed: (error) => {
    throw error;
  },
});
if (!opened.ok) throw new Error(`${opened.error.tableName}: ${opened.error.state}`);
const { close, consumer } = opened.value;
const printDrain = startDrain();
await consumer.start();
await allCounted;
await consumer.stop();
close();
printDrain(counted, lastMs - firstMs);
process.exit(0);
