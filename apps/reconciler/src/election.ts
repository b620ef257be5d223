/**
 * Leader election, in PostgreSQL or with the lock manager. In both cases, the leader starts a new
 * term with a lease in PostgreSQL before it reads anything, and every write contains this term. Two
 * processes that both act as leader for a moment therefore do no harm.
 */
import { readFileSync } from 'node:fs';
import { pause } from '@windlass/base';
import type { ReconcilerStore } from '@windlass/database-store';
import { createLockClient, type LockClient } from '@windlass/lock-client';
import type { Log } from '@windlass/telemetry';
import type { ReconcilerSettings } from './config.ts';

type Term = {
  readonly id: string;
  /** Aborts when the term has ended, or may have ended. */
  readonly signal: AbortSignal;
  /** Resigns, so that the next leader can start immediately. */
  readonly resign: () => Promise<void>;
};

/** A crashed leader is replaced within 3 s: the lease, plus one poll of a standby. */
const leaseMs = 2_400;
/** Two renewals can fail before the lease expires. */
const renewMs = 700;
/** How often a standby checks the lease. A leader that resigns is replaced within half a second. */
const standbyMs = 250;
const electionName = 'windlass-reconciler';

export type ElectionSettings = Pick<
  ReconcilerSettings,
  | 'instanceId'
  | 'lockmgrAddress'
  | 'lockmgrTokenFile'
  | 'locksCaFile'
  | 'locksCertFile'
  | 'locksKeyFile'
>;

type ElectionDeps = {
  readonly settings: ElectionSettings;
  readonly store: ReconcilerStore;
  readonly log: Log;
};

/** Resolves when this process becomes the leader; null if the signal aborts first. */
export function winElection(deps: ElectionDeps, signal: AbortSignal): Promise<Term | null> {
  const win = deps.settings.lockmgrAddress.length === 0 ? winInPostgres : winInLockManager;
  return win(deps, signal);
}

async function winInPostgres(deps: ElectionDeps, signal: AbortSignal): Promise<Term | null> {
  for (; !signal.aborted; await pause(standbyMs, signal)) {
    const sentMs = performance.now();
    const id = await deps.store.elect(deps.settings.instanceId, leaseMs);
    if (id !== null) return startTerm(deps, id, sentMs, signal);
  }
  return null;
}

async function winInLockManager(deps: ElectionDeps, signal: AbortSignal): Promise<Term | null> {
  const { instanceId, lockmgrTokenFile: tokenFile } = deps.settings;
  const locks = connect(deps.settings);
  try {
    const key = tokenFile === null ? electionName : toElectionKey(readFileSync(tokenFile, 'utf8'));
    const leadership = await locks.elect(key, { value: instanceId, signal });
    // A new term ends that of the current leader.
    leadership.throwIfLost();
    const sentMs = performance.now();
    const id = await deps.store.begin(instanceId, leaseMs);
    const term = startTerm(deps, id, sentMs, AbortSignal.any([signal, leadership.signal]));
    // An open client would keep the lock, and no process could become the leader.
    const resign = async () => {
      try {
        await term.resign();
      } finally {
        await locks.close();
      }
    };
    return { ...term, resign };
  } catch (error) {
    await locks.close();
    if (signal.aborted) return null;
    throw error;
  }
}

/** Each campaign reads the certificates again, so renewed ones need no restart. */
function connect(settings: ElectionSettings): LockClient {
  const { locksCaFile, locksCertFile, locksKeyFile, lockmgrTokenFile: tokenFile } = settings;
  const tls = {
    ...(locksCaFile !== null && { ca: readFileSync(locksCaFile) }),
    ...(locksCertFile !== null && { certificate: readFileSync(locksCertFile) }),
    ...(locksKeyFile !== null && { key: readFileSync(locksKeyFile) }),
  };
  return createLockClient({
    addresses: settings.lockmgrAddress,
    clientName: settings.instanceId,
    // The leadership's signal follows the granted TTL. The lease in PostgreSQL doesn't depend on it.
    preferredTtlMs: leaseMs,
    ...(tokenFile !== null && { tokenFile }),
    ...(Object.keys(tls).length > 0 && { tls }),
  });
}

/** A tenant may only use keys that start with its name. The lock manager verifies the token. */
export function toElectionKey(token: string): string {
  try {
    const claims = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
    const tenant: unknown = claims['kubernetes.io']?.namespace ?? claims.tenant;
    return typeof tenant === 'string' ? `${tenant}/${electionName}` : electionName;
  } catch {
    // An operator's token is no JWT, and may use any key.
    return electionName;
  }
}

/** Renews the lease of a term until it ends. */
function startTerm(
  { store, log }: ElectionDeps,
  id: string,
  sentMs: number,
  signal: AbortSignal,
): Term {
  const resigning = new AbortController();
  const renewing = keepLease(store, id, sentMs, resigning.signal).catch((error: unknown) => {
    log.warn('leadership_lost', { term: id, error });
    resigning.abort(error);
  });
  return {
    id,
    signal: AbortSignal.any([signal, resigning.signal]),
    resign: async () => {
      resigning.abort();
      await renewing;
      await store.resign(id);
    },
  };
}

/** Renews the lease until the signal aborts. @throws Error if the lease may have expired */
async function keepLease(
  store: ReconcilerStore,
  id: string,
  sentMs: number,
  signal: AbortSignal,
): Promise<void> {
  let heldSinceMs = sentMs;
  let problem: unknown = null;
  while (true) {
    await pause(renewMs, signal);
    if (signal.aborted) return;
    const nowMs = performance.now();
    if (nowMs - heldSinceMs >= leaseMs) {
      throw new Error('the lease could not be renewed in time', { cause: problem });
    }
    try {
      if (!(await store.renew(id, leaseMs))) break;
      heldSinceMs = nowMs;
    } catch (error) {
      problem = error;
    }
  }
  throw new Error('another process is the leader');
}
