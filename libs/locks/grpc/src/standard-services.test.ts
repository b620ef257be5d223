import { once } from 'node:events';
import { status as codes } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import { LockService } from '@windlass/proto/lock/v1';
import { eventually } from '@windlass/testkit';
import { service } from 'grpc-health-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { rawClient } from './testing/clients.ts';
import { startDemoServer } from './testing/demo-server.ts';

async function start(options = {}) {
  const demo = await startDemoServer(options);
  const client = rawClient(demo.address);
  onTestFinished(() => {
    client.close();
    return demo.server.close(100);
  });
  return { demo, client };
}

describe('health', () => {
  const { requestSerialize: write, responseDeserialize: read } = required(
    service['Check'],
    'Check',
  );

  it('reports the server and each service, and no others', async () => {
    const { client } = await start();
    const check = (service: string) =>
      new Promise((resolve) => {
        const path = '/grpc.health.v1.Health/Check';
        client.makeUnaryRequest(path, write, read, { service }, (error, response) =>
          resolve(error?.code ?? response),
        );
      });
    expect(await check('')).toEqual({ status: 'SERVING' });
    expect(await check(LockService.typeName)).toEqual({ status: 'SERVING' });
    expect(await check('x')).toBe(codes.NOT_FOUND);
  });

  it.each([
    ['', ['SERVING', 'NOT_SERVING']],
    ['x', ['SERVICE_UNKNOWN']],
  ])("ends a watch of '%s' at shutdown, without waiting for it", async (service, expected) => {
    const { demo, client } = await start();
    const seen: string[] = [];
    const watch = client
      .makeServerStreamRequest('/grpc.health.v1.Health/Watch', write, read, { service })
      .on('data', ({ status }) => seen.push(status));
    const ended = once(watch, 'end');
    await eventually(() => expect(seen).toHaveLength(1));
    // Longer than the test may take.
    await Promise.all([demo.server.close(600_000), ended]);
    expect(seen).toEqual(expected);
  });
});

describe('reflection', () => {
  const asIs = (bytes: Buffer) => bytes;
  const listServices = Buffer.from([0x3a, 0]);
  const open = async (version: string, options = {}) => {
    const path = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`;
    return (await start(options)).client.makeBidiStreamRequest(path, asIs, asIs);
  };

  it.each(['v1', 'v1alpha'])(
    '%s responds to more requests than fit its buffer',
    async (version) => {
      const stream = await open(version);
      for (let count = 0; count < 100; count += 1) stream.write(listServices);
      const responses = await stream.end().toArray();
      expect(responses).toHaveLength(100);
      expect(String(responses[0])).toContain(LockService.typeName);
    },
  );

  it('can be turned off', async () => {
    const stream = await open('v1', { reflection: false });
    await expect(stream.end(listServices).toArray()).rejects.toMatchObject({
      code: codes.UNIMPLEMENTED,
    });
  });
});
