/** What the endpoints and the overview get from app.ts. Read next: start.ts. */
import type { Scope } from '@windlass/lifecycle';
import type { Actor, Journal } from '@windlass/postgres';
import type { Log, Metrics } from '@windlass/telemetry';
import type { ApiSettings } from '../config.ts';
import type { Diagnosis, PartReport } from '../overview/diagnosis.ts';
import type { ForceRelease, LockCluster, LockList, ScopeName } from './schemas.ts';

export type LocksQuery = {
  readonly scope: ScopeName;
  readonly prefix: string;
  readonly waited: boolean;
  readonly limit: number;
  /** Empty for the first page. */
  readonly cursor: string;
};

/** All functions reject with a WindlassError whose detail is a sentence for people. */
export type LockDeps = {
  /** True if LOCKS_ADDRESS is set, whether or not a node answers. */
  readonly isConnected: boolean;
  /** If the nodes are slow, this is from their last answer. Rejects if none of them answers. */
  readonly report: () => Promise<PartReport>;
  /** One for each scope in which this key is held. */
  readonly diagnose: (key: string) => Promise<readonly Diagnosis[]>;
  readonly list: (query: LocksQuery) => Promise<LockList>;
  readonly cluster: (scope: ScopeName) => Promise<LockCluster>;
  readonly forceRelease: (request: ForceRelease, actor: Actor) => Promise<void>;
};

export type LockConnectionDeps = {
  readonly settings: Pick<ApiSettings, 'locksAddress' | 'locksToken' | 'locksCaFile'>;
  readonly scope: Scope;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly journal: Pick<Journal, 'audit'>;
};

export const forceReleaseAction = 'lock.force-release';
