/** Lease consumers forward records while their pods are added, restarted and killed. */
import { assert } from '@windlass/base';
import { connectKinesis } from '@windlass/kinesis';
import { recordStreamName } from '@windlass/nats';
import { eventually } from '@windlass/testkit';
import { checkStored, openRecordLog, standInAws } from '@windlass/testkit/streams';
import { produce, producedRecords, recordNames } from '@windlass/tool-streams';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { forward, helm, kubectl, podTimeout } from './cluster.ts';
import { installServers, installSinglePod, installTables, runDocumented } from './install.ts';
import { connectWindlass, type Windlass } from './windlass.ts';

const release = 'windlass-lease-consumer';
const statefulSet = `statefulset/${release}`;
const shardCount = 6;
/** The leases of a killed pod must expire first. */
const balanced = { deadlineMs: 180_000 };
let windlass: Windlass;

beforeAll(async () => {
  await Promise.all([installServers('aws'), installTables()]);
  const extraEnv = Object.entries({
    AWS_ENDPOINT_URL_KINESIS: 'http://kinesis.kds-test:4567',
    AWS_ENDPOINT_URL_DYNAMODB: 'http://dynamodb.kds-test:8000',
    AWS_ACCESS_KEY_ID: standInAws.credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: standInAws.credentials.secretAccessKey,
  }).map(([name, value]) => ({ name, value }));
  const values = [
    `--set-json=extraEnv=${JSON.stringify(extraEnv)}`,
    `--set=consumer.stream.initialShardCount=${shardCount}`,
  ];
  await Promise.all([
    installSinglePod(),
    runDocumented('docs/reference/installation.md', `${release} $charts`, {
      helm: { [release]: values },
      replace: { 'eu-west-1': standInAws.region },
    }),
  ]);
  windlass = await connectWindlass();
});

it('passes helm test, and shares the shards', async () => {
  expect(await helm('test', release, '-n', 'windlass')).toContain('Succeeded');
  await expectShardsPerWorker([2, 2, 2]);
});

it('stores each record once and in order, while pods come and go', async () => {
  const endpoint = `http://127.0.0.1:${await forward('kds-test', 'kinesis', 4567)}`;
  const kinesis = connectKinesis({ ...standInAws, endpoint });
  const natsUrl = `nats://127.0.0.1:${await forward('dep-manager', 'nats', 4222)}`;
  const log = await openRecordLog(natsUrl, recordStreamName('windlass', release, 'orders'));
  const stop = new AbortController();
  onTestFinished(async () => {
    stop.abort();
    kinesis.close();
    await log.close();
  });
  const options = {
    streamName: 'orders',
    runId: 'cluster',
    keysCount: 60,
    ratePerSecond: 100,
    aggregateCount: 10,
    payloadBytes: 200,
    recordsMax: null,
    lanesCount: 1,
  };
  const producing = produce(kinesis, options, stop.signal);

  await kubectl('-n', 'windlass', 'scale', statefulSet, '--replicas=2');
  await expectShardsPerWorker([3, 3]);
  await kubectl('-n', 'windlass', 'rollout', 'restart', statefulSet);
  await kubectl('-n', 'windlass', 'rollout', 'status', statefulSet, podTimeout);
  await kubectl('-n', 'windlass', 'delete', 'pod', `${release}-0`, '--grace-period=0', '--force');
  await kubectl('-n', 'windlass', 'scale', statefulSet, '--replicas=3');
  await expectShardsPerWorker([2, 2, 2]);
  stop.abort();

  const produced = await producing;
  assert(produced.ok, 'Kinesis has stored the records');
  const written = recordNames(produced.value.counts);
  expect(written.length).toBeGreaterThan(0);
  await eventually(async () => {
    const problems = checkStored(producedRecords(await log.all()), written, []);
    expect(problems).toEqual({ missing: 0, doubled: 0, outOfOrder: 0, early: [] });
  });
  console.log(`${written.length} records, none missing, repeated or out of order`);
  expect(await eventually(() => windlass.succeed('status'))).toContain('No issues found');
});

function expectShardsPerWorker(counts: readonly number[]): Promise<void> {
  return eventually(async () => {
    const { workers }: { workers: readonly { shards: readonly unknown[] }[] } = JSON.parse(
      await windlass.succeed('get', 'streams', release, '-o', 'json'),
    );
    expect(workers.map(({ shards }) => shards.length).filter((count) => count > 0)).toEqual(counts);
  }, balanced);
}
