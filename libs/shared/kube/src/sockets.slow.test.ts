/** Counting objects takes a snapshot of the whole heap, which is too slow for `make test`. */
import { once } from 'node:events';
import http from 'node:http';
import { type AddressInfo, Socket } from 'node:net';
import { queryObjects } from 'node:v8';
import { eventually, temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { deployments } from './index.ts';
import { writeKubeconfig } from './testing/fault-proxy.ts';
import { openTestClient } from './testing/kube-fixture.ts';

const countSockets = () => queryObjects(Socket, { format: 'count' });

it('frees each socket that has closed', async () => {
  const server = http.createServer((_request, response) => {
    response.writeHead(200, { 'content-type': 'application/json', connection: 'close' });
    response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items: [] }));
  });
  let connections = 0;
  server.on('connection', () => {
    connections += 1;
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const folder = temporaryFolder();
  const { port } = server.address() as AddressInfo;
  const { client } = await openTestClient(await writeKubeconfig(folder.path, port));
  onTestFinished(() => {
    client.close();
    server.close();
    folder.remove();
  });

  const before = countSockets();
  for (let count = 0; count < 100; count += 1) await client.list(deployments, { namespace: null });
  expect(connections).toBe(100);
  await eventually(() => expect(countSockets() - before).toBeLessThan(50));
});
