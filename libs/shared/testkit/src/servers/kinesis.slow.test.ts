import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../run/folder.ts';
import { startKinesis } from './kinesis.ts';

async function call(url: string, operation: string, body: object): Promise<string> {
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      authorization:
        'AWS4-HMAC-SHA256 Credential=test/20270101/us-east-1/kinesis/aws4_request, SignedHeaders=host, Signature=0',
      'content-type': 'application/x-amz-json-1.1',
      'x-amz-date': '20270101T000000Z',
      'x-amz-target': `Kinesis_20131202.${operation}`,
    },
    body: JSON.stringify(body),
  });
  return response.text();
}

it('keeps a change that was made just before it stopped', { timeout: 180_000 }, async () => {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const logFile = join(folder.path, 'log');
  const options = { dataDir: folder.path, logFile, port: 0, keepsData: true };
  const first = await startKinesis(options);
  await call(first.url, 'CreateStream', { StreamName: 'latest', ShardCount: 1 });
  await first.stop();

  const second = await startKinesis(options);
  onTestFinished(async () => void (await second.process.stop()));
  expect(await call(second.url, 'ListStreams', {})).toContain('"latest"');
});
