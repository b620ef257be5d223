/** The command, with real workers and servers. The library tests crashes and races in virtual time. */
import { execFile } from 'node:child_process';
import { rewindApplication } from '@windlass/kinesis-consumer';
import { getAppProgram, ownServer, plainEnv, startNats } from '@windlass/testkit';
import { standInAws } from '@windlass/testkit/streams';
import { expect, it, onTestFinished } from 'vitest';
import { expectExactlyOnce } from '../testing/exactly-once.ts';
import { longWait, quickFailover, type TestFleet, testFleet } from '../testing/fleet.ts';
import { newName, testServers } from '../testing/servers.ts';
import { createSourceStream, type Put } from '../testing/source-stream.ts';

const servers = testServers();

it('stores records again across a reshard, and skips a backlog only with --yes', async () => {
  const nats = await ownServer(startNats, { payloadBytesMax: 150_000 });
  onTestFinished(nats.drop);
  const own = { url: nats.current().url, prefix: 'stack' };
  const fleet = await testFleet(servers, { shards: 1, nats: own, env: { WORKER_COUNT: '1' } });
  const { source } = fleet;
  await source.put({ entries: 3, isAggregated: true });
  await source.split('shardId-000000000000');
  await source.put({ entries: 10 });
  await source.put({ entries: 1, bytes: 200_000 });
  const count = source.putCount();
  // The rewind waits for the failover time of a killed worker.
  const first = await fleet.start('consumer-0', quickFailover);
  await fleet.expectStored(count);
  await first.kill();
  await expectWrongNamesRejected(fleet);

  expect(await rewind(fleet, '--to=oldest')).toMatchObject({ code: 0 });
  const second = await fleet.start('consumer-0');
  await fleet.expectStored(2 * count);
  await second.stop();
  await expectLastGeneration(fleet, source.puts());

  await source.put({ entries: 5 });
  const output = expect.stringMatching(/SHARD_END.*SKIPPED from.*add --yes/s);
  expect(await rewind(fleet, '--to=newest')).toEqual({ code: 3, output });
  expect(await rewind(fleet, '--to=newest', '--yes')).toMatchObject({ code: 0 });
  await source.put({ entries: 4 });
  await fleet.start('consumer-0');
  await fleet.expectStored(2 * count + 4);
  await expectLastGeneration(fleet, source.puts(count + 5));
});

async function rewind(fleet: TestFleet, ...args: readonly string[]) {
  const program = await getAppProgram('lease-consumer');
  const env = { ...plainEnv(), ...fleet.env };
  const options = { env, timeout: longWait.deadlineMs };
  return new Promise((resolve) => {
    execFile(process.execPath, [program, 'rewind', ...args], options, (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : error.code, output: stdout + stderr }),
    );
  });
}

async function expectWrongNamesRejected(fleet: TestFleet): Promise<void> {
  const other = await createSourceStream(servers.kinesis().url, newName(), 1);
  onTestFinished(other.close);
  const aws = {
    ...standInAws,
    stream: { endpoint: servers.kinesis().url },
    tables: { endpoint: servers.dynamodb().current().url },
  };
  const right = { application: fleet.application, streamName: fleet.source.name, aws };
  const mistakes = [{ application: 'typo' }, { streamName: 'typo' }, { streamName: other.name }];
  for (const mistake of mistakes) {
    const rewound = await rewindApplication({ ...right, ...mistake, to: 'oldest' });
    expect(rewound).toMatchObject({ error: { kind: 'rejected' } });
  }
  const invalid = rewindApplication({ ...right, to: new Date('yesterday') });
  await expect(invalid).rejects.toThrow('options.to must be');
  await expect(servers.rows('typo')).rejects.toThrow('table-missing');
  expect((await fleet.workers()).has('#rewind')).toBe(false);
}

/** Checks that the messages of the last rewind are exactly these records, with new IDs. */
async function expectLastGeneration(fleet: TestFleet, puts: readonly Put[]): Promise<void> {
  const { reader, source } = fleet;
  const generation = Number((await fleet.workers()).get('#rewind')?.['generation']?.N);
  const stored = (await reader.all()).filter(({ envelope }) => envelope.generation === generation);
  for (const { envelope, id } of stored) {
    if (envelope.object === '') continue;
    const [bucket = ''] = envelope.object.split('/');
    const store = await reader.connection.jetstream().views.os(bucket);
    envelope.data = (await store.getBlob(id)) ?? new Uint8Array();
  }
  const expected = puts.map((put) => ({ ...put, id: `${put.id}:${generation}` }));
  expectExactlyOnce(stored, expected, await source.shards());
}
