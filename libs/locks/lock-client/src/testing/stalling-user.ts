/**
 * A client that acquires a lock by unary calls, and then stalls, like a paused process. Later, it
 * wakes up, and checks whether its token is still valid. Without such clients, almost no session
 * would expire in a run, because the library renews its sessions, and closes those that it no
 * longer needs.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { LockScope } from '@windlass/proto/lock/v1';
import { isValid, type LockNodes, lockNodes } from './lock-nodes.ts';
import { openPlainSession } from './plain-session.ts';
import type { UserOptions } from './recorded-user.ts';

/** The same keys that readers read. */
const keys = ['exclusive', 'mixed'];

/** The shortest TTLs that nodes allow by default, so that many sessions expire in a run. */
const ttlsMs = { regional: 1_000, global: 10_000 };
const scopes = { regional: LockScope.REGIONAL, global: LockScope.GLOBAL };
const waitMs = 800;

/** Acquires locks and stalls, until the signal aborts. Rejects on an unexpected response. */
export async function runStallingUser(options: UserOptions): Promise<void> {
  const { addresses, random, scope, signal } = options;
  const nodes = lockNodes(addresses, options.credentials.token);
  try {
    while (!signal.aborted) {
      const held = await acquireAndStall(nodes, options);
      await sleep(random.integer(0, 2 * ttlsMs[scope]));
      if (held !== null) await wakeUp(nodes, options, held);
    }
  } finally {
    nodes.close();
  }
}

type StalledHold = { readonly key: string; readonly token: number };

/** Returns null if no lock is known to be held. */
async function acquireAndStall(
  nodes: LockNodes,
  options: UserOptions,
): Promise<StalledHold | null> {
  const { random, recorder } = options;
  const [scope, ttlMs] = [scopes[options.scope], ttlsMs[options.scope]];
  const session = recorder.newSession();
  const clientName = String(session);
  const opened = await openPlainSession({ nodes, ttlMs, clientName, scope, random });
  if (opened === null) return null;
  const key = options.prefix + random.pick(keys);
  const kind = { mode: 'exclusive', limit: 0 } as const;
  const call = recorder.call(key, { kind: 'acquire', session, sequence: 1, permits: 0, ...kind });
  const outcome = await opened.acquire({ key, kind, waitMs });
  await opened.stopRenewing();
  recorder.letExpire(session);
  if (outcome.kind === 'unexpected') throw new Error(`${outcome.rule}: ${outcome.detail}`);
  if (outcome.kind !== 'granted') {
    recorder.complete(call, null);
    return null;
  }
  const { remainingMs, token } = outcome.held;
  recorder.complete(call, { kind: 'granted', token });
  recorder.recordLease(session, {
    get remainingMs() {
      return remainingMs();
    },
  });
  return { key, token };
}

async function wakeUp(
  nodes: LockNodes,
  { random, recorder, scope }: UserOptions,
  { key, token }: StalledHold,
): Promise<void> {
  const call = recorder.call(key, { kind: 'validate', token });
  const valid = await isValid(nodes, { key, token, scope: scopes[scope] }, random);
  if (valid !== null) recorder.complete(call, { kind: 'validity', valid });
}
