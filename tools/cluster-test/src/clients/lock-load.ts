/**
 * Clients of REGIONAL and of GLOBAL locks, each with its own connection. Each one holds a lock all
 * the time, and takes another one in a loop. Arguments: the address, and clients per scope.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLockClient } from '@windlass/lock-client';

export type LockLoad = {
  /** The longest time between two grants of one client, including `pauseMs`. */
  readonly gapMs: { regional: number; global: number };
  /** Failed calls, lost locks, and tokens that decreased. */
  readonly failures: string[];
};

const pauseMs = 50;
/** A client on a node that can't serve it fails after this time. */
const waitMs = 20_000;

const [address = '', count] = process.argv.slice(2);
const load: LockLoad = { gapMs: { regional: 0, global: 0 }, failures: [] };

process.stdin.resume();
const scopes = Array.from({ length: Number(count) }, () => ['regional', 'global'] as const).flat();
const clients = await Promise.all(scopes.map(connect));
console.log('started');
await Promise.all(clients.map((run) => run()));
console.log(JSON.stringify(load));

/** Takes the first lock, and returns the loop. */
async function connect(scope: 'regional' | 'global'): Promise<() => Promise<void>> {
  const locks = createLockClient({ addresses: [address], scope, ownConnections: true });
  const key = randomUUID();
  const fail = (what: unknown) => void load.failures.push(`${scope}: ${String(what)}`);
  const held = await locks.acquire(`held-${key}`, { waitMs }).catch(fail);
  return async () => {
    let [lastMs, lastToken] = [performance.now(), 0];
    // At least once after the end of the input, to measure a gap that is still open.
    for (let isLast = false; !isLast; await sleep(pauseMs)) {
      isLast = process.stdin.readableEnded;
      const lock = await locks.acquire(key, { waitMs }).catch(fail);
      load.gapMs[scope] = Math.max(load.gapMs[scope], Math.round(performance.now() - lastMs));
      if (lock === undefined) continue;
      if (lock.token <= lastToken) fail(`token ${lock.token} came after ${lastToken}`);
      [lastMs, lastToken] = [performance.now(), lock.token];
      await lock.release().catch(fail);
    }
    if (held?.signal.aborted === true) fail(`lost a lock: ${String(held.signal.reason)}`);
    await locks.close();
  };
}
