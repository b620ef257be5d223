/**
 * `node tools/streams/commands/reshard-under-load.ts` changes a stream from 40 to 160 to 30 shards
 * while records arrive. It uses real processes and its own servers, and counts every record.
 * `--shards=8,32,6` sets other steps, `--rate` and `--workers` another load. The exit code is 1 if
 * a record is missing, stored twice or out of order.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  ownServer,
  startDynamodb,
  startKinesis,
  startNats,
  temporaryFolder,
} from '@windlass/testkit';
import { reshardUnderLoad } from '../fleet/reshard-under-load.ts';
import { print, runScript } from './print.ts';

const stepDeadlineMs = 300_000;

const { values } = parseArgs({
  options: {
    shards: { type: 'string', default: '40,160,30' },
    rate: { type: 'string', default: '300' },
    workers: { type: 'string', default: '3' },
  },
});

await runScript(async () => {
  const folder = temporaryFolder();
  const [kinesis, dynamodb, nats] = await Promise.all([
    ownServer(startKinesis, {}),
    ownServer(startDynamodb, {}),
    ownServer(startNats, {}),
  ]);
  try {
    const report = await reshardUnderLoad({
      shardCounts: values.shards.split(',').map(Number),
      workersCount: Number(values.workers),
      recordsPerSecond: Number(values.rate),
      servers: {
        kinesisUrl: kinesis.current().url,
        dynamodbUrl: dynamodb.current().url,
        natsUrl: nats.current().url,
        natsPrefix: 'windlass',
      },
      folder: join(folder.path, 'logs'),
      deadlineMs: stepDeadlineMs,
      onStep: print,
    });
    print(JSON.stringify(report));
    const { doubled, early, missing, outOfOrder } = report;
    return missing + doubled + outOfOrder + early.length === 0 ? 0 : 1;
  } finally {
    await Promise.all([kinesis.drop(), dynamodb.drop(), nats.drop()]);
    folder.remove();
  }
});
