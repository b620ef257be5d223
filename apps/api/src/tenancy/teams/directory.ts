/** Keeps the teams in memory, so that a request needs no query for them. */
import { WindlassError } from '@windlass/errors';
import { type Loop, withDeadline } from '@windlass/lifecycle';
import type { TeamStore } from '@windlass/team-store';
import type { CallerTeams, Identity } from '../../common/http/caller.ts';
import {
  buildMembership,
  getCallerTeams,
  type Membership,
  type NamespaceRules,
} from './membership.ts';

export type TeamDirectory = {
  /** Returns a promise only if the teams must be read first. Rejects if PostgreSQL is down. */
  readonly getTeams: (
    identity: Pick<Identity, 'userId' | 'groups'>,
  ) => CallerTeams | Promise<CallerTeams>;
  /** May be stale. Never grant new access with these. */
  readonly getLastKnownTeams: (identity: Pick<Identity, 'userId' | 'groups'>) => CallerTeams;
  /** For readiness: fails if requests would fail. */
  readonly ping: () => Promise<void>;
  /** Reads the teams now. */
  readonly read: () => Promise<void>;
  /** Keeps the teams fresh. The caller runs it. */
  readonly loop: Loop;
};

/** Workers list the namespaces every 5 s, and a change must take effect within 10 s. */
const readIntervalMs = 2_000;
/** Older data isn't used, for example after an outage: a member may have left in the meantime. */
export const teamsAgeMsMax = 5_000;
/** Below the console's deadline, so that it can name PostgreSQL as the cause of a hang. */
const waitMsMax = 5_000;
/** If no read has succeeded for this long, PostgreSQL isn't just slow. */
const outageAfterMs = 10_000;
/** Enough for a server that has just come back. Callers shouldn't wait long for a certain 503. */
const outageWaitMsMax = 1_000;

export function createTeamDirectory(options: {
  readonly store: Pick<TeamStore, 'listNamespaces'>;
  readonly rules: NamespaceRules;
  /** Their user IDs. */
  readonly adminsAndViewers?: readonly string[];
  readonly monotonicMs: () => number;
}): TeamDirectory {
  const { store, rules, adminsAndViewers, monotonicMs } = options;
  let known: { readonly membership: Membership; readonly readStartedAtMs: number } | null = null;
  const none = buildMembership([], rules);
  const latest = () => known?.membership ?? none;
  const getAgeMs = () => (known === null ? 0 : monotonicMs() - known.readStartedAtMs);
  const isFresh = () => known !== null && getAgeMs() <= teamsAgeMsMax;

  const read = async () => {
    const readStartedAtMs = monotonicMs();
    const rows = await store.listNamespaces();
    if (known !== null && known.readStartedAtMs > readStartedAtMs) return;
    known = { membership: buildMembership(rows, rules, adminsAndViewers), readStartedAtMs };
  };
  let reading: Promise<void> | null = null;
  const readShared = () => {
    reading ??= read().finally(() => {
      reading = null;
    });
    return reading;
  };

  return {
    getTeams: (identity) =>
      isFresh()
        ? getCallerTeams(identity, latest)
        : withReadDeadline(readShared(), getAgeMs()).then(() => getCallerTeams(identity, latest)),
    getLastKnownTeams: (identity) => getCallerTeams(identity, latest),
    ping: async () => {
      if (!isFresh()) await readShared();
    },
    read,
    loop: {
      name: 'team directory',
      intervalMs: readIntervalMs,
      backoffMaxMs: readIntervalMs,
      run: () => readShared().then(() => true),
    },
  };
}

function withReadDeadline(reading: Promise<void>, ageMs: number): Promise<void> {
  const waitMs = ageMs > outageAfterMs ? outageWaitMsMax : waitMsMax;
  return withDeadline(reading, waitMs, 'reading the teams').catch((cause: unknown) => {
    if (!(cause instanceof WindlassError) || cause.code !== 'deadline') throw cause;
    throw new WindlassError('unavailable', 'PostgreSQL is not responding.', { cause });
  });
}
