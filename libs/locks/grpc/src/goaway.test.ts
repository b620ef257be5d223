import { LockService } from '@windlass/proto/lock/v1';
import { expect, it, onTestFinished } from 'vitest';
import { withGoaway } from './goaway.ts';
import { type Handlers, serve } from './handlers.ts';
import { lockClient } from './testing/clients.ts';
import { startDemoServer } from './testing/demo-server.ts';

it('finishes the call, and makes the client open a new connection for the next one', async () => {
  const connections: string[] = [];
  const validate: Handlers<typeof LockService.method>['validate'] = (_request, context) => {
    connections.push(context.peer().address);
    return { valid: true };
  };
  const served = serve(LockService, { validate } as Handlers<typeof LockService.method>);
  const services = [withGoaway(served, () => connections.length === 1)];
  const { address, server } = await startDemoServer({ services });
  onTestFinished(() => server.close(1_000));
  const { calls, close } = lockClient(address);
  onTestFinished(close);

  for (let call = 0; call < 4; call += 1) await calls.validate({}, { deadlineMs: 30_000 });
  expect(connections.map((each) => connections.indexOf(each))).toEqual([0, 0, 2, 2]);
});
