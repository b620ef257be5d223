import { once } from 'node:events';
import { createServer } from 'node:net';
import { required } from '@windlass/base';
import { eventually, freePorts, pickPort } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { choosePorts } from './choose.ts';
import { findTakenPort, isPortFree } from './probe.ts';
import { createReservations, keepReserved, type Reservations } from './reservations.ts';

async function choose(preferred: number, { take }: Reservations): Promise<number> {
  const request = { name: 'postgres', preferred, explicit: false, variable: 'POSTGRES_PORT' };
  const chosen = await choosePorts([request], {}, { isFree: isPortFree, claim: take, pickPort });
  return required(chosen.ok ? chosen.value['postgres']?.port : null, 'a port');
}

it('gives different ports to stacks that start together, although nothing listens yet', async () => {
  await using first = createReservations();
  await using second = createReservations();
  const preferred = pickPort();
  const [one, other] = await Promise.all([choose(preferred, first), choose(preferred, second)]);
  expect(one).not.toBe(other);
});

it('hands a port over to the supervisor', async () => {
  const command = createReservations();
  const port = await choose(pickPort(), command);
  keepReserved([port]);
  await command[Symbol.asyncDispose]();
  await eventually(async () => {
    await using other = createReservations();
    expect(await other.take(port)).toBe(false);
  });
});

it("finds a port that another program has taken, but not a component's own", async () => {
  const [port = 0, free = 0] = await freePorts(2);
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const down = { state: 'backing-off', process: null } as const;
  expect(
    await findTakenPort([
      { ...down, port: free },
      { ...down, port },
    ]),
  ).toBe(port);
  expect(await findTakenPort([{ state: 'starting', process: null, port }])).toBeNull();
});
