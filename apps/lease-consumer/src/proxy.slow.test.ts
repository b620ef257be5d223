/** A worker in a network in which only a proxy can reach AWS. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { startFaultProxy } from '@windlass/kinesis/testing/fault-proxy';
import { startEgressProxy } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { testFleet } from './testing/fleet.ts';
import { testServers } from './testing/servers.ts';

const servers = testServers();

const assumedRole = `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>test</AccessKeyId><SecretAccessKey>test</SecretAccessKey>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`;

it.each(['polling', 'fanout'])('%s: STS, DynamoDB and Kinesis use HTTPS_PROXY', async (mode) => {
  using proxy = await startEgressProxy();
  await using sts = createServer((_, response) => response.end(assumedRole));
  await once(sts.listen(0, '127.0.0.1'), 'listening');
  const { port } = sts.address() as AddressInfo;
  const kinesis = await startFaultProxy(servers.kinesis().url, proxy.tls);
  onTestFinished(kinesis.close);
  const fleet = await testFleet(servers, { shards: 2 });
  await fleet.source.put({ entries: 10 });
  const worker = await fleet.start('consumer-0', {
    ...proxy.env,
    WORKER_COUNT: '1',
    RETRIEVAL_MODE: mode,
    READS_PER_SECOND_MAX: '',
    AWS_ACCESS_KEY_ID: '',
    AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/consumer',
    AWS_WEB_IDENTITY_TOKEN_FILE: import.meta.filename,
    AWS_ENDPOINT_URL_STS: await proxy.expose(`http://127.0.0.1:${port}`),
    AWS_ENDPOINT_URL_DYNAMODB: await proxy.expose(servers.dynamodb().current().url),
    AWS_ENDPOINT_URL_KINESIS: kinesis.url.replace('127.0.0.1', proxy.host),
  });
  await fleet.expectAllStored();
  expect(await worker.stop()).toEqual({ code: 0, signal: null });
});
