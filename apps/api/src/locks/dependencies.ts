/** The lock manager dependencies of the endpoints and the overview. Read next: start.ts. */
import type { Diagnosis, PartReport } from '@windlass/diagnosis';
import type { Lifetime } from '@windlass/lifecycle';
import type { LockCluster, ScopeName } from '@windlass/lock-status';
import type { Actor } from '@windlass/team-model';
import type { Journal } from '@windlass/team-store';
import type { Log, Metrics } from '@windlass/telemetry';
import type { ApiSettings } from '../config.ts';
import type { ForceRelease, LockList } from './schemas.ts';
import type { lockSettings } from './settings.ts';

export type LocksQuery = {
  readonly scope: ScopeName;
  /** Sorted. If there are several, each is a namespace with a slash. */
  readonly prefixes: readonly string[];
  /** True if the caller only has access through a team. */
  readonly isMember: boolean;
  readonly waited: boolean;
  readonly limit: number;
  /** Empty for the first page. */
  readonly cursor: string;
};

/** All functions reject with a WindlassError whose detail can be shown to users. */
export type LockDeps = {
  /** True if LOCKS_ADDRESS is set, whether or not a node responds. */
  readonly isConnected: boolean;
  /** The last known state, for hints. Use `cluster` to decide on access. */
  readonly enforcesTenants: () => boolean;
  /** Uses the last known state if the nodes are slow. Rejects if none of them responds. */
  readonly report: () => Promise<PartReport>;
  /** Returns one diagnosis for each scope in which this key is held. */
  readonly diagnose: (key: string, isMember: boolean) => Promise<readonly Diagnosis[]>;
  readonly list: (query: LocksQuery) => Promise<LockList>;
  readonly cluster: (scope: ScopeName) => Promise<LockCluster>;
  /** @param namespaces of all teams. The members of the key's namespace see the audit entry. */
  readonly forceRelease: (
    request: ForceRelease,
    actor: Actor,
    namespaces: readonly string[],
  ) => Promise<void>;
};

export type LockConnectionDeps = {
  readonly settings: Pick<ApiSettings, keyof typeof lockSettings>;
  readonly lifetime: Lifetime;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly journal: Pick<Journal, 'audit'>;
};

export const forceReleaseAction = 'lock.force-release';
