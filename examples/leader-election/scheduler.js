/** Each replica campaigns, and only the leader works. */
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLockClient } from '@windlass/lock-client';

const locks = createLockClient();
// A key must start with the pod's namespace.
const election = `${process.env.LOCKS_TENANT ?? 'example'}/scheduler`;

const shutdown = new AbortController();
process.once('SIGTERM', () => shutdown.abort());
process.once('SIGINT', () => shutdown.abort());

try {
  while (!shutdown.signal.aborted) await campaign();
} catch (error) {
  if (!shutdown.signal.aborted) throw error;
} finally {
  await locks.close();
}

async function campaign() {
  console.log('waiting to lead');
  const leadership = await locks.elect(election, { value: hostname(), signal: shutdown.signal });
  const signal = AbortSignal.any([leadership.signal, shutdown.signal]);
  try {
    await work(leadership, signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  console.log('no longer leading');
}

async function work(leadership, signal) {
  while (!signal.aborted) {
    leadership.throwIfLost();
    // Do a step of your work here, and send the token with every write.
    console.log(`leading with token ${leadership.term}`);
    await sleep(5_000, undefined, { signal });
  }
}
