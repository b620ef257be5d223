import { execFileSync } from 'node:child_process';
import { createHealth } from '@windlass/lifecycle';
import { createLog, createMetrics } from '@windlass/telemetry';
import { lacksProc } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { createHttpServer, listen } from './server.ts';

/** More than the queue of a single listener holds. macOS only has one. */
const connections = 800;
const deadlineMs = 20_000;

const connectAll = (port: number) => `
  import { once } from 'node:events';
  import { connect } from 'node:net';
  const sockets = Array.from({ length: ${connections} }, () => connect(${port}, '127.0.0.1'));
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  console.log(sockets.length);
  for (const socket of sockets) socket.destroy();`;

it.skipIf(lacksProc())('drops no connection of a burst while the server is busy', async () => {
  const log = createLog({ app: 'demo', level: 'error', format: 'json' });
  const metrics = createMetrics('demo');
  const server = createHttpServer({ app: 'demo', log, metrics, health: createHealth() });
  onTestFinished(() => server.close());
  const { port } = await listen(server, { host: '127.0.0.1', port: 0 });

  // This call blocks the event loop, so the server accepts nothing until the clients are done.
  const script = ['--input-type=module', '--eval', connectAll(port)];
  const connected = execFileSync(process.execPath, script, { timeout: deadlineMs });

  expect(Number(connected)).toBe(connections);
});
