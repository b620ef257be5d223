/** The SDK's own decoder is the reference. */
import { Readable } from 'node:stream';
import { GetRecordsCommand, KinesisClient } from '@aws-sdk/client-kinesis';
import { expect, it } from 'vitest';
import { addRecordDecoding } from './record-decoding.ts';

const command = new GetRecordsCommand({ ShardIterator: 'first' });
const record = {
  SequenceNumber: '42',
  ApproximateArrivalTimestamp: 1_798_908_064.1236,
  PartitionKey: 'ключ',
  EncryptionType: 'KMS',
};

it.each([
  { Records: ['', '/w==', '+/8=', 'AAEC'].map((Data) => ({ ...record, Data })) },
  { Records: [{}], NextShardIterator: 'second', MillisBehindLatest: 7 },
  { Records: [], ChildShards: [{ ShardId: 'child', ParentShards: ['parent'] }] },
  {},
])('decodes response %# like the SDK', async (body) => {
  const ours = createClient(200, body);
  addRecordDecoding(ours);
  expect(await ours.send(command)).toEqual(await createClient(200, body).send(command));
});

it.each(['AAE', 'AA!C', 'AA C', 'AA!=', 'AA==AAEC', '===='])(
  'rejects the data %s',
  async (Data) => {
    const client = createClient(200, { Records: [{ ...record, Data }] });
    addRecordDecoding(client);
    await expect(client.send(command)).rejects.toThrow('Data is not valid base64');
  },
);

it('leaves errors to the SDK', async () => {
  const client = createClient(400, { __type: 'ExpiredIteratorException' });
  addRecordDecoding(client);
  await expect(client.send(command)).rejects.toMatchObject({ name: 'ExpiredIteratorException' });
});

function createClient(statusCode: number, json: object): KinesisClient {
  const body = Readable.from([Buffer.from(JSON.stringify(json))]);
  return new KinesisClient({
    region: 'eu-west-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
    maxAttempts: 1,
    requestHandler: {
      handle: () => Promise.resolve({ response: { statusCode, headers: {}, body } }),
    },
  });
}
