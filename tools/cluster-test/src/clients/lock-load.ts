/**
 * Clients of REGIONAL and of GLOBAL locks, each with its own connection. Each one holds a lock all
 * the time, and takes another one in a loop. Arguments: the address, clients per scope, and
 * optionally LockLoadOptions as JSON.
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

export type LockLoadOptions = {
  readonly scopes?: readonly ('regional' | 'global')[];
  /** Of all keys. */
  readonly prefix?: string;
  readonly tokenFile?: string;
  readonly pauseMs?: number;
};

/** A client on a node that can't serve it fails after this time. */
const waitMs = 20_000;

const [address = '', count, json = '{}'] = process.argv.slice(2);
const options: LockLoadOptions = JSON.parse(json);
const { scopes = ['regional', 'global'], prefix = '', pauseMs = 50, ...credentials } = options;
const load: LockLoad = { gapMs: { regional: 0, global: 0 }, failures: [] };

process.stdin.resume();
const clientScopes = Array.from({ length: Number(count) }, () => scopes).flat();
const clients = await Promise.all(clientScopes.map(connect));
console.log('started');
await Promise.all(clients.map((run) => run()));
console.log(JSON.stringify(load));

/** Takes the first lock, and returns the loop. */
async function connect(scope: 'regional' | 'global'): Promise<() => Promise<void>> {
  const locks = createLockClient({
    addresses: [address],
    scope,
    ownConnections: true,
    ...credentials,
  });
  const key = prefix + randomUUID();
  const fail = (what: unknown) => void load.failures.push(`${scope}: ${String(what)}`);
  const held = await locks.acquire(`${key}-held`, { waitMs }).catch(fail);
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
    try {
      held?.throwIfLost();
    } catch (error) {
      fail(`lost a lock: ${String(error)}`);
    }
    const isValid = await locks.validate(`${key}-held`, held?.token ?? 0).catch(fail);
    if (isValid === false) fail(`token ${held?.token} is no longer valid`);
    await locks.close();
  };
}
