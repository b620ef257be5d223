/**
 * Tests order and exactly-once storage with real processes: records arrive while the number of
 * shards goes up and down. For the full size, run commands/reshard-under-load.ts.
 */
import {
  type OwnServer,
  ownServer,
  type RunningDynamodb,
  type RunningKinesis,
  startDynamodb,
  startKinesis,
  temporaryFolder,
  testNats,
} from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { reshardUnderLoad } from './fleet/reshard-under-load.ts';

/** Long enough for a busy machine. */
const stepDeadlineMs = 120_000;
const testTimeoutMs = 400_000;
const startTimeoutMs = 180_000;

let kinesis: OwnServer<RunningKinesis>;
let dynamodb: OwnServer<RunningDynamodb>;

beforeAll(async () => {
  [kinesis, dynamodb] = await Promise.all([
    ownServer(startKinesis, {}),
    ownServer(startDynamodb, {}),
  ]);
}, startTimeoutMs);
afterAll(() => Promise.all([kinesis.drop(), dynamodb.drop()]).then(() => undefined));

it(
  '8 → 32 → 6 shards under load: each record once, in its shard order, children after parents',
  async () => {
    const nats = await testNats();
    const folder = temporaryFolder();
    try {
      const report = await reshardUnderLoad({
        shardCounts: [8, 32, 6],
        workersCount: 2,
        recordsPerSecond: 100,
        servers: {
          kinesisUrl: kinesis.current().url,
          dynamodbUrl: dynamodb.current().url,
          natsUrl: nats.url,
          natsPrefix: nats.prefix,
        },
        folder: folder.path,
        deadlineMs: stepDeadlineMs,
      });
      expect(report).toMatchObject({ missing: 0, doubled: 0, outOfOrder: 0, early: [] });
      // The steps are 8, 16, 32, 16, 8, 6. All six generations had records.
      expect(report.shards).toBeGreaterThan(32 + 16 + 8);
      expect(report.records).toBeGreaterThan(500);
      expect(report.stored).toBeGreaterThanOrEqual(report.records);
    } finally {
      folder.remove();
      await nats.drop();
    }
  },
  testTimeoutMs,
);
