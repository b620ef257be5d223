/**
 * Takes locks with many sessions, prints a line when it holds all of them, and keeps them until it
 * is killed. It is a separate process, so that all its sessions can stop renewing at the same time.
 */
import { parseArgs } from 'node:util';
import { createLockClient } from '@windlass/lock-client';

/** LOCK_HOLDS_PER_SESSION_MAX. */
const locksPerSession = 10_000;
/** For all sessions together: enough for full frames, far below the leader's limit. */
const inFlight = 2_000;

const { values } = parseArgs({
  options: {
    endpoints: { type: 'string', default: '' },
    locks: { type: 'string', default: '1' },
    'ttl-ms': { type: 'string', default: '30000' },
    global: { type: 'boolean', default: false },
  },
});
const count = Number(values.locks);
const addresses = values.endpoints.split(',');
const ttlMs = Number(values['ttl-ms']);
const scope = values.global ? 'global' : 'regional';
const sessions = Array.from({ length: Math.ceil(count / locksPerSession) }, (_, at) =>
  createLockClient({ addresses, scope, clientName: `holder-${at}`, ttlMs }),
);

let next = 0;
async function take(): Promise<void> {
  for (let at = next++; at < count; at = next++) {
    const session = sessions[at % sessions.length];
    if (session === undefined) throw new Error('there is no session');
    await session.acquire(`held/${at}`, { waitMs: 60_000 });
  }
}

await Promise.all(Array.from({ length: Math.min(inFlight, count) }, take));
console.log(`${count} locks are held by ${sessions.length} sessions`);
