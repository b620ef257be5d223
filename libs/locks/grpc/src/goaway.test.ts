import { setTimeout as sleep } from 'node:timers/promises';
import { LockService } from '@windlass/proto/lock/v1';
import { expect, it, onTestFinished } from 'vitest';
import { withGoaway } from './goaway.ts';
import { type Handlers, serve } from './handlers.ts';
import { lockClient } from './testing/clients.ts';
import { startDemoServer } from './testing/demo-server.ts';

type LockHandlers = Handlers<typeof LockService.method>;

/** Returns a function that makes one call. */
async function start(
  validate: LockHandlers['validate'],
  shouldLeave: () => boolean,
  keepaliveIntervalMs = 600_000,
) {
  const services = [withGoaway(serve(LockService, { validate } as LockHandlers), shouldLeave)];
  const { address, server } = await startDemoServer({ services, limits: { keepaliveIntervalMs } });
  onTestFinished(() => server.close(1_000));
  const { calls, close } = lockClient(address);
  onTestFinished(close);
  return () => calls.validate({}, { deadlineMs: 30_000 });
}

it('finishes the call, and makes the client open a new connection for the next one', async () => {
  const connections: string[] = [];
  const validate: LockHandlers['validate'] = (_request, context) => {
    connections.push(context.peer().address);
    return { valid: true };
  };
  const call = await start(validate, () => connections.length === 1);
  for (let calls = 0; calls < 4; calls += 1) await call();
  expect(connections.map((each) => connections.indexOf(each))).toEqual([0, 0, 2, 2]);
});

it('lets a call go on beyond the next keepalive ping', async () => {
  const call = await start(
    () => sleep(200, { valid: true }),
    () => true,
    20,
  );
  expect(await call()).toMatchObject({ valid: true });
});
