/**
 * A port looks free until its server listens, which can take minutes. So the command that chooses
 * a port reserves it for all users of the machine, and then hands it over to the supervisor.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { reserve } from '@windlass/testkit';

/** The command releases its reservations when it has seen the supervisor's state. */
const handoverPollMs = 20;
const handoverAttemptsMax = 3_000;

export type Reservations = AsyncDisposable & {
  /** False if another process has reserved the port. */
  readonly take: (port: number) => Promise<boolean>;
};

export function createReservations(): Reservations {
  const held = new AsyncDisposableStack();
  return {
    take: async (port) => held.use(await reserve(port)) !== null,
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

/** Reserves each port as soon as it is released, until this process exits. 0 is no port. */
export function keepReserved(ports: readonly number[]): void {
  for (const port of new Set(ports)) if (port !== 0) void takeOver(port);
}

async function takeOver(port: number): Promise<void> {
  for (let attempts = 0; attempts < handoverAttemptsMax; attempts += 1) {
    if ((await reserve(port)) !== null) return;
    await sleep(handoverPollMs, undefined, { ref: false });
  }
}
