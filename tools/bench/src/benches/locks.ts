/**
 * Pairs of lock and unlock per second, against etcd's own locks. Each side has three durable
 * members. One lock per client shows the throughput. One lock for all shows how fast it is handed
 * over. Loads and sides are in ../parts/lock-loads.ts.
 */
import { startBareNodes } from '../parts/bare-locks.ts';
import { UsageError } from '../parts/bench-options.ts';
import { calibrateLimit } from '../parts/calibrate-limit.ts';
import { canLimitCpu, limitCpu } from '../parts/cpu-limit.ts';
import { startEtcdCluster } from '../parts/etcd-cluster.ts';
import {
  formatLoadName,
  type LockLoad,
  type LockSideName,
  lockLoads,
  selectLocks,
  usualLoad,
} from '../parts/lock-loads.ts';
import { type LockServers, library, openLockSide, turnMs } from '../parts/lock-side.ts';
import { buildPeer } from '../parts/peers.ts';
import { printResult, printSkipped, printTable } from '../parts/report.ts';
import { alternate, compare, type Turn } from '../parts/rounds.ts';
import { median, sum } from '../parts/statistics.ts';
import { startAuthenticatedLocks, startLocks } from '../parts/windlass-locks.ts';

type Side = readonly [
  result: string,
  start: () => Promise<LockServers>,
  program: readonly string[],
];

type OpenedSide = ReturnType<typeof openLockSide>;
type SideTurn = Awaited<ReturnType<OpenedSide['runFor']>> & { readonly leaderChanges: number };

/** V8 has optimized the code only after this many. */
const warmUpPairs = 10_000;
/** By then, the followers have moved most unary clients to the leader. */
const warmUpPairsPerClient = 100;
/** Well within the TTL of the clients' sessions. */
const idleMsMax = 10_000;
/** Many periods of the limit, because a member starts each turn with an unused quota. */
const limitedTurnMs = 1_500;
/** A minute of load for each side, which includes several full garbage collections. */
const limitedRounds = 40;

/** @param argv see selectLocks() */
export async function benchLocks(argv: readonly string[]): Promise<void> {
  const selected = selectLocks(argv);
  if (!selected.ok) throw new UsageError(selected.error.join('\n'));
  const unary = [await buildPeer('windlasslock')];
  const etcd = [await buildPeer('etcdlock')];
  const sides = listSides(unary, etcd);
  for (const load of lockLoads) {
    const chosen = selected.value.filter(({ loads }) => loads.includes(load));
    const measured = chosen.map(({ side }) => sides[side]);
    if (measured.length === 0) continue;
    if (!load.isLimited) report(load, await measure(load, measured, null));
    else if (canLimitCpu()) {
      const cores = await calibrateLimit(etcd, load);
      printResult({ name: `locks.${formatLoadName(load)}.cores`, ours: cores, peer: null });
      report(load, await measure(load, measured, cores));
    } else {
      for (const [name] of measured)
        printSkipped(`${name}.${formatLoadName(load)}`, "cgroups aren't writable");
    }
  }
}

function listSides(
  unary: readonly string[],
  etcd: readonly string[],
): Readonly<Record<LockSideName, Side>> {
  return {
    etcd: ['etcd', startEtcdCluster, etcd],
    bare: ['locks.bare', startBareNodes, [...library, '--bare']],
    streams: ['locks', startLocks, library],
    'streams-auth': ['locks.auth', startAuthenticatedLocks, library],
    unary: ['locks.unary', startLocks, unary],
    'unary-stock': ['locks.unary.stock', startLocks, [...unary, '--stock']],
    'unary-leader': ['locks.unary.leader', startLocks, [...unary, '--route=leader']],
    'unary-fixed': ['locks.unary.fixed', startLocks, [...unary, '--route=fixed']],
    'unary-auth': ['locks.unary.auth', startAuthenticatedLocks, unary],
    'unary-bare': ['locks.unary.bare', startBareNodes, unary],
    'unary-empty': ['locks.unary.empty', () => startBareNodes(false), unary],
  };
}

/** @param cores the CPU limit of each member, or null */
async function measure(load: LockLoad, sides: readonly Side[], cores: number | null) {
  using limits = new DisposableStack();
  await using stack = new AsyncDisposableStack();
  const started = new Map<Side[1], LockServers>();
  const leadersSeen = new Map<LockServers, number>();
  const turns: Record<string, () => Promise<SideTurn>> = {};
  for (const [name, start, program] of sides) {
    const servers = started.get(start) ?? stack.use(await start());
    started.set(start, servers);
    const { runFor } = stack.use(openLockSide(servers, program, load));
    turns[name] = async () => {
      if (cores === null) return { ...(await runFor(turnMs)), leaderChanges: 0 };
      const turn = await runFor(limitedTurnMs);
      // Sides share their servers. A change between two turns counts for the later one.
      const leaders = (await servers.countLeaders?.()) ?? 0;
      const leaderChanges = leaders - (leadersSeen.get(servers) ?? leaders);
      leadersSeen.set(servers, leaders);
      return { ...turn, leaderChanges };
    };
  }
  await warmUp(Object.values(turns), getWarmUpPairs(load));
  if (cores !== null) {
    const pids = [...started.values()].flatMap((servers) => servers.pids());
    for (const pid of pids) limits.use(limitCpu(pid, cores));
  }
  return await alternate(turns, { warmUps: 2, rounds: getRounds(load) });
}

/** In turns, because the sessions of the first side would otherwise expire meanwhile. */
async function warmUp(turns: readonly (() => Promise<Turn>)[], pairs: number): Promise<void> {
  const sides = turns.map((turn) => ({ turn, done: 0, lastTurnMs: 0 }));
  while (sides.some(({ done }) => done < pairs)) {
    for (const side of sides) {
      if (side.done >= pairs && performance.now() - side.lastTurnMs < idleMsMax) continue;
      side.done += (await side.turn()).operations;
      side.lastTurnMs = performance.now();
    }
  }
}

function getWarmUpPairs({ clients, isLimited }: LockLoad): number {
  // Under a limit, V8's last compilations would take their time from the leader's quota.
  if (isLimited) return 2 * warmUpPairs;
  return Math.max(warmUpPairs, clients * warmUpPairsPerClient);
}

function getRounds(load: LockLoad): number {
  if (load.isLimited) return limitedRounds;
  return load === usualLoad ? 50 : 30;
}

function report(load: LockLoad, samples: Awaited<ReturnType<typeof measure>>): void {
  const rows = Object.entries(samples).map(([side, all]) => {
    const get = (field: 'value' | 'p50Us' | 'p99Us') => median(all.map((each) => each[field]));
    return { side, perSecond: get('value'), p50Us: get('p50Us'), p99Us: get('p99Us') };
  });
  printTable(`Pairs of lock and unlock: ${formatLoadName(load)}`, rows);
  const { etcd = [], ...ours } = samples;
  const getCpu = (all: typeof etcd) => all.map(({ serversCpuUs }) => ({ value: serversCpuUs }));
  for (const [side, all] of Object.entries(ours)) {
    const name = `${side}.${formatLoadName(load)}`;
    printResult(compare(`${name}.cpu`, getCpu(all), getCpu(etcd)));
    printResult(compare(name, all, etcd));
  }
  if (!load.isLimited) return;
  for (const [side, all] of Object.entries(samples)) {
    const changes = sum(all.map(({ leaderChanges }) => leaderChanges));
    printResult({
      name: `${side}.${formatLoadName(load)}.leaderChanges`,
      ours: changes,
      peer: null,
    });
  }
}
