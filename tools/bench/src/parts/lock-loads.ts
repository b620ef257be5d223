/** What `locks` runs: its loads, its sides, the loads of each side, and the command line. */
import { type Result, unreachable } from '@windlass/base';
import { parseLists } from './bench-options.ts';

export type LockLoad = {
  /** own: one lock per client. shared: one lock for all. session: own, with a session per lock. */
  readonly mode: 'own' | 'shared' | 'session';
  /** Each member of all sides has the same CPU limit: see calibrate-limit.ts. */
  readonly isLimited?: true;
  readonly clients: number;
  /** Connections that the clients share. */
  readonly connections: number;
  /**
   * Sessions of clients that use our library: one per client, or one per connection. In the second
   * case, clients share a session, like the tasks of a process. The Go programs, including the one
   * for etcd, open one session per client.
   */
  readonly librarySessions: number;
};

/** README.md describes each side. The peer takes its turn in the middle. */
export const lockSides = [
  'bare',
  'streams-auth',
  'streams',
  'etcd',
  'unary',
  'unary-stock',
  'unary-leader',
  'unary-fixed',
  'unary-auth',
  'unary-bare',
  'unary-empty',
] as const;
export type LockSideName = (typeof lockSides)[number];

export type LockSelection = readonly {
  readonly side: LockSideName;
  /** Never empty. */
  readonly loads: readonly LockLoad[];
}[];

export const usualLoad: LockLoad = {
  mode: 'own',
  clients: 64,
  connections: 64,
  librarySessions: 64,
};

export const lockLoads: readonly LockLoad[] = [
  { mode: 'own', clients: 1, connections: 1, librarySessions: 1 },
  { mode: 'own', clients: 16, connections: 16, librarySessions: 16 },
  usualLoad,
  { mode: 'own', clients: 256, connections: 256, librarySessions: 256 },
  { mode: 'own', clients: 64, connections: 1, librarySessions: 64 },
  { mode: 'own', clients: 256, connections: 1, librarySessions: 256 },
  { mode: 'own', clients: 64, connections: 8, librarySessions: 8 },
  { mode: 'own', clients: 256, connections: 8, librarySessions: 8 },
  { mode: 'shared', clients: 64, connections: 64, librarySessions: 64 },
  { mode: 'session', clients: 64, connections: 64, librarySessions: 64 },
  { ...usualLoad, isLimited: true },
];

/** For example own-64-on-1: 64 clients on one connection, with one lock each. */
export function formatLoadName({ clients, connections, isLimited, mode }: LockLoad): string {
  return `${mode}-${clients}-on-${connections}${isLimited ? '-limited' : ''}`;
}

export function supportsLoad(side: LockSideName, load: LockLoad): boolean {
  const { clients, connections, mode } = load;
  switch (side) {
    case 'etcd':
      return true;
    case 'streams':
      return mode !== 'session';
    case 'unary':
      return mode !== 'shared' && connections === clients && clients >= 16;
    case 'unary-leader':
    case 'unary-fixed':
      return formatLoadName(load).startsWith('own-64-on-64');
    case 'unary-stock':
    case 'streams-auth':
    case 'unary-auth':
    case 'bare':
    case 'unary-bare':
    case 'unary-empty':
      return formatLoadName(load) === 'own-64-on-64';
    default:
      return unreachable(side);
  }
}

/**
 * @param argv `--loads=64-on-1,shared-64-on-64` (with or without the mode) and
 *   `--sides=etcd,streams`; by default, all
 * @returns what to run, in the order of the tables above, or all problems
 * @throws UsageError for an unknown option
 */
export function selectLocks(argv: readonly string[]): Result<LockSelection, readonly string[]> {
  const defaults = { loads: lockLoads.map(formatLoadName).join(), sides: lockSides.join() };
  const getItems = parseLists(argv, defaults);
  const requestedLoads = getItems('loads');
  const requestedSides = getItems('sides');
  const problems = [
    ...requestedLoads
      .filter((requested) => !lockLoads.some((load) => matchesName(load, requested)))
      .map(
        (requested) =>
          `--loads: ${requested} is not one of ${lockLoads.map(formatLoadName).join(', ')}`,
      ),
    ...requestedSides
      .filter((requested) => !lockSides.some((side) => side === requested))
      .map((requested) => `--sides: ${requested} is not one of ${lockSides.join(', ')}`),
  ];
  if (problems.length > 0) return { ok: false, error: problems };
  const chosen = lockLoads.filter((load) =>
    requestedLoads.some((requested) => matchesName(load, requested)),
  );
  const selection = lockSides
    .filter((side) => requestedSides.includes(side))
    .map((side) => ({ side, loads: chosen.filter((load) => supportsLoad(side, load)) }))
    .filter(({ loads }) => loads.length > 0);
  if (selection.every(({ side }) => side === 'etcd')) {
    return { ok: false, error: ['none of our sides runs these loads: see tools/bench/README.md'] };
  }
  return { ok: true, value: selection };
}

function matchesName(load: LockLoad, requested: string): boolean {
  return (
    requested === formatLoadName(load) ||
    requested === formatLoadName(load).slice(load.mode.length + 1)
  );
}
