/** Clients that use our library. lock-load.ts generates their load. */
import { createLockClient, type Lock, type LockClientOptions } from '@windlass/lock-client';

export type LoadSettings = {
  /** host:port of all nodes. */
  readonly addresses: readonly string[];
  /** One lock for all clients. Otherwise, one for each. */
  readonly shared: boolean;
  readonly clients: number;
  /** 1, shared by all sessions, or as many as there are sessions. */
  readonly connections: number;
  /** Each session has its own stream. If there are more clients than sessions, they share them. */
  readonly sessions: number;
  readonly prefix: string;
  readonly token?: string | undefined;
  readonly scope: NonNullable<LockClientOptions['scope']>;
};

/** The two calls that a client repeats in a loop. */
export type PairOfCalls = {
  readonly lock: () => Promise<void>;
  readonly unlock: () => Promise<void>;
};

export type OpenedClients = {
  /** One for each client. */
  readonly pairs: readonly PairOfCalls[];
  readonly close: () => Promise<void>;
};

export async function openStreamClients(settings: LoadSettings): Promise<OpenedClients> {
  const { addresses, connections, prefix, scope, shared, token } = settings;
  const ownConnections = connections === settings.sessions;
  if (!ownConnections && connections !== 1) {
    throw new Error('--connections must be 1, or the number of sessions');
  }
  const sessions = Array.from({ length: settings.sessions }, (_, at) =>
    createLockClient({
      addresses,
      clientName: `bench-${at}`,
      ttlMs: 60_000,
      ownConnections,
      scope,
      ...(token === undefined ? {} : { token }),
    }),
  );
  // A session opens with its first call. This happens before the measurement starts.
  await Promise.all(sessions.map((session, at) => session.withLock(`${prefix}/open/${at}`, done)));
  const pairs = Array.from({ length: settings.clients }, (_, at) => {
    const session = sessions[at % sessions.length];
    if (session === undefined) throw new Error('there is no session');
    const key = shared ? `${prefix}/shared` : `${prefix}/${at}`;
    let held: Lock | null = null;
    return {
      lock: async () => {
        held = await session.acquire(key, { waitMs: 60_000 });
      },
      unlock: async () => {
        await held?.release();
      },
    };
  });
  return {
    pairs,
    close: async () => {
      await Promise.all(sessions.map((session) => session.close()));
    },
  };
}

function done(): Promise<void> {
  return Promise.resolve();
}
