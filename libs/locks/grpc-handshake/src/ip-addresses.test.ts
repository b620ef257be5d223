import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { Client, credentials } from '@grpc/grpc-js';
import { testAuthority } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { allowIpAddresses } from './ip-addresses.ts';

const authority = await testAuthority('ip-addresses');
const ca = Buffer.from(authority.certificate);

/** The error of a call to a server that has a certificate for this name, but no methods. */
async function callServer(host: string, certifiedName: string): Promise<string | undefined> {
  const { certificate: cert, key } = await authority.issue('server', [certifiedName]);
  const server = createSecureServer({ cert, key }, (_request, response) => {
    response.writeHead(404).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = new Client(
    `${host}:${(server.address() as AddressInfo).port}`,
    allowIpAddresses((verify) => credentials.createSsl(ca, null, null, verify)),
  );
  onTestFinished(() => {
    client.close();
    server.close();
  });
  const keep = (bytes: Buffer) => bytes;
  return new Promise((resolve) => {
    client.makeUnaryRequest('/a/b', keep, keep, Buffer.of(), (error) => resolve(error?.message));
  });
}

it.each([
  ['127.0.0.1', '127.0.0.1'],
  ['dns:///127.0.0.1', '127.0.0.1'],
  ['localhost', 'localhost'],
])('connects to %s if the certificate is for %s', async (host, certifiedName) => {
  expect(await callServer(host, certifiedName)).toContain('UNIMPLEMENTED');
});

it.each([
  ['127.0.0.1', '127.0.0.2'],
  ['127.0.0.1', 'localhost'],
  ['127.0.0.1', 'ip-address.invalid'],
  ['localhost', '127.0.0.1'],
])('rejects %s if the certificate is for %s', async (host, certifiedName) => {
  expect(await callServer(host, certifiedName)).toContain("does not match certificate's altnames");
});
