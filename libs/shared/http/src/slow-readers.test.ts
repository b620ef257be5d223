import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { closeHttpServer } from './close.ts';
import { sendRaw, startDemoServer, statusesIn } from './demo-server.test-support.ts';
import type { HttpLimits } from './limits.ts';

/** More than the kernel's buffers can hold. */
const largeBytes = 64 * 1024 * 1024;

const get = (path: string, connection = 'keep-alive') =>
  `GET ${path} HTTP/1.1\r\nHost: a\r\nConnection: ${connection}\r\n\r\n`;

async function start(limits: Partial<HttpLimits>) {
  const handled = { count: 0 };
  const demo = await startDemoServer({ limits }, (server) => {
    server.get('/large', (_request, reply) => {
      handled.count += 1;
      return reply.send(Buffer.alloc(largeBytes));
    });
  });
  onTestFinished(() => closeHttpServer(demo.server, 0));
  return { ...demo, handled };
}

it.each([
  ['at the deadline', { responseTimeoutMs: 50 }],
  ['if too many requests are pipelined', { pipelinedRequestsMax: 1, responseTimeoutMs: 600_000 }],
])('holds one response for a client that never reads, and disconnects it %s', async (_, limits) => {
  const { server, port, handled } = await start(limits);
  const client = connect(port, '127.0.0.1').on('error', () => undefined);
  onTestFinished(() => void client.destroy());
  const [socket] = await once(server.server, 'connection');
  client.write(get('/large').repeat(3));
  await once(socket, 'close');
  expect(handled.count).toBe(1);
});

it('responds to pipelined requests in order', async () => {
  const { port } = await start({});
  const received = await sendRaw(port, get('/things/1') + get('/none') + get('/things/2', 'close'));
  expect(statusesIn(received)).toEqual([200, 404, 200]);
});

it('starts only a few pipelined requests in each turn of the event loop', async () => {
  const connections = 6;
  const allArrived = Promise.withResolvers<void>();
  let arrived = 0;
  let startsInTurn = 0;
  let startsInTurnMax = 0;
  const demo = await startDemoServer({ limits: { pipelinedStartsPerTurnMax: 1 } }, (server) => {
    // The first requests of all connections finish in the same turn.
    server.get('/first', async () => {
      arrived += 1;
      if (arrived === connections) allArrived.resolve();
      await allArrived.promise;
      return {};
    });
    server.get('/second', () => {
      startsInTurn += 1;
      startsInTurnMax = Math.max(startsInTurnMax, startsInTurn);
      setImmediate(() => {
        startsInTurn -= 1;
      });
      return {};
    });
  });
  onTestFinished(() => closeHttpServer(demo.server, 0));
  const send = () => sendRaw(demo.port, get('/first') + get('/second', 'close'));
  const received = await Promise.all(Array.from({ length: connections }, send));
  expect(received.map(statusesIn)).toEqual(received.map(() => [200, 200]));
  // The count of one turn can overlap with the next.
  expect(startsInTurnMax).toBeLessThanOrEqual(2);
});
