/** Limits what a client can hold by not reading: one response per connection, and not for long. */
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import type { HttpLimits } from './limits.ts';

/**
 * Starts a pipelined request only after the previous response is sent. Node would run them all at
 * once, and keep their responses in memory. This must be the first hook, because a response that
 * still waits for its connection gets no `close` event, which the other hooks need for cleanup.
 */
export function serializePipelinedRequests(server: FastifyInstance, limits: HttpLimits): void {
  const waitingBySocket = new WeakMap<Socket, { count: number }>();
  const startLater = createPacer(limits.pipelinedStartsPerTurnMax);
  server.addHook('onRequest', ({ socket }, reply, done) => {
    const hasConnection = reply.raw.socket !== null;
    if (hasConnection) return done();
    const waiting = waitingBySocket.getOrInsert(socket, { count: 0 });
    waiting.count += 1;
    if (waiting.count > limits.pipelinedRequestsMax) socket.destroy();
    reply.raw.once('socket', () => {
      waiting.count -= 1;
      // Node is still handing the connection over.
      startLater(() => {
        if (!socket.destroyed) done();
      });
    });
  });
}

/** Runs tasks in order, a few in each turn of the event loop. A connection queues at most one. */
function createPacer(tasksPerTurnMax: number): (task: () => void) => void {
  const queue: (() => void)[] = [];
  const runTurn = () => {
    const tasks = queue.splice(0, tasksPerTurnMax);
    if (queue.length > 0) setImmediate(runTurn);
    for (const task of tasks) task();
  };
  return (task) => {
    if (queue.length === 0) setImmediate(runTurn);
    queue.push(task);
  };
}

/** The idle timeout isn't enough, because every byte in either direction restarts it. */
export function limitResponseTime(server: FastifyInstance, limits: HttpLimits): void {
  server.addHook('onSend', ({ socket }, reply, payload, done) => {
    const isStream = payload instanceof Readable;
    if (!isStream && !socket.destroyed) {
      // Unlike a normal close, a reset also frees the kernel's buffer.
      const deadline = setTimeout(() => socket.resetAndDestroy(), limits.responseTimeoutMs);
      reply.raw.once('close', () => clearTimeout(deadline));
    }
    done(null, payload);
  });
}
