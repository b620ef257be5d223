import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { LockService } from '@windlass/proto/lock/v1';
import { expect, it, onTestFinished } from 'vitest';
import { withGoaway } from './goaway.ts';
import { type Handlers, serve } from './handlers.ts';
import { lockClient } from './testing/clients.ts';
import { startDemoServer } from './testing/demo-server.ts';

type LockHandlers = Handlers<typeof LockService.method>;

/** Returns the server's port. */
async function start(
  validate: LockHandlers['validate'],
  shouldLeave: () => boolean,
  keepaliveIntervalMs = 600_000,
) {
  const services = [withGoaway(serve(LockService, { validate } as LockHandlers), shouldLeave)];
  const { server } = await startDemoServer({ services, limits: { keepaliveIntervalMs } });
  onTestFinished(() => server.close(1_000));
  return server.port;
}

/** Returns a function that makes one call. */
function connectTo(port: number) {
  const { calls, close } = lockClient(`127.0.0.1:${port}`);
  onTestFinished(close);
  return () => calls.validate({}, { deadlineMs: 30_000 });
}

it('finishes the call, and makes the client open a new connection for the next one', async () => {
  const connections: string[] = [];
  const validate: LockHandlers['validate'] = (_request, context) => {
    connections.push(context.peer().address);
    return { valid: true };
  };
  const call = connectTo(await start(validate, () => connections.length === 1));
  for (let calls = 0; calls < 4; calls += 1) await call();
  expect(connections.map((each) => connections.indexOf(each))).toEqual([0, 0, 2, 2]);
});

it('lets a call go on beyond the next keepalive ping', async () => {
  const port = await start(
    () => sleep(200, { valid: true }),
    () => true,
    20,
  );
  expect(await connectTo(port)()).toMatchObject({ valid: true });
});

it('frees the socket of a client that never closes its side', { timeout: 60_000 }, async () => {
  const port = await start(
    () => ({ valid: true }),
    () => true,
  );
  const far = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
  const proxy = createServer((near) => {
    near.on('error', () => undefined).pipe(far, { end: false });
    far.on('data', (bytes) => near.write(bytes));
  });
  onTestFinished(() => void proxy.close());
  far.on('error', () => undefined);
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  await connectTo((proxy.address() as AddressInfo).port)();
  // Only a socket that the server has freed answers with a reset.
  const isReset = () => {
    if (far.readableEnded) far.write('more');
    return far.destroyed;
  };
  await expect.poll(isReset, { timeout: 20_000 }).toBe(true);
});
