/** The default credentials: a file that changes, like a Kubernetes Secret, and a source that fails. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ListStreamsCommand } from '@aws-sdk/client-kinesis';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connectKinesis } from './connection.ts';

it('reports a failure of the default provider chain, and keeps the old credentials', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'windlass-credentials-'));
  const issued = join(folder, 'issued');
  const Expiration = new Date(Date.now() + 290_000);
  writeFileSync(
    issued,
    JSON.stringify({ Version: 1, AccessKeyId: 'old', SecretAccessKey: 'secret', Expiration }),
  );
  writeFileSync(join(folder, 'credentials'), `[vault]\ncredential_process=cat ${issued}\n`);
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(folder, 'credentials'));
  vi.stubEnv('AWS_PROFILE', 'vault');
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  const report = Promise.withResolvers<string>();
  const { client, close } = connectKinesis({
    region: 'eu-west-1',
    onRenewalFailure: report.resolve,
  });
  onTestFinished(() => {
    close();
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const getKey = async () => (await client.config.credentials()).accessKeyId;
  await expect.poll(getKey).toBe('old');
  rmSync(issued);
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 11_000);
  expect(await getKey()).toBe('old');
  expect(await report.promise).toContain(Expiration.toISOString());
  expect(await getKey()).toBe('old');
});

it('uses the new credentials when the old ones are rejected', async () => {
  let accepted = 'first';
  const server = createServer((request, response) => {
    const isKnown = request.headers.authorization?.includes(`Credential=${accepted}/`) === true;
    response.writeHead(isKnown ? 200 : 400, { 'content-type': 'application/x-amz-json-1.1' });
    const rejection = { __type: 'UnrecognizedClientException', message: 'injected fault' };
    response.end(JSON.stringify(isKnown ? { StreamNames: [accepted] } : rejection));
  });
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  const folder = mkdtempSync(join(tmpdir(), 'windlass-credentials-'));
  const file = join(folder, 'credentials');
  const write = (key: string) =>
    writeFileSync(file, `[default]\naws_access_key_id=${key}\naws_secret_access_key=secret\n`);
  write('first');
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', file);
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_PROFILE']) {
    vi.stubEnv(name, undefined);
  }
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : 0;
  const connection = connectKinesis({
    region: 'eu-west-1',
    endpoint: `http://127.0.0.1:${port}`,
  });
  onTestFinished(() => {
    connection.close();
    server.close();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const names = async () => (await connection.client.send(new ListStreamsCommand({}))).StreamNames;
  expect(await names()).toEqual(['first']);
  accepted = 'second';
  await expect(names()).rejects.toMatchObject({ name: 'UnrecognizedClientException' });
  write('third');
  accepted = 'third';
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 10_000);
  expect(await Promise.all([names(), names()])).toEqual([['third'], ['third']]);
  vi.restoreAllMocks();
});
