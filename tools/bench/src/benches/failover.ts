/**
 * How long no client gets a lock after the leader of three nodes is killed, stopped or frozen, and
 * while one node is down on a busy machine. Also checks that a leader returns no stale responses
 * after a pause. There is no peer.
 */
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { createLockClient } from '@windlass/lock-client';
import { type LockmgrCluster, startLockmgr } from '@windlass/testkit';
import { readBenchOptions } from '../parts/bench-options.ts';
import { makeBusy } from '../parts/busy-machine.ts';
import { type GrantTimes, measureGaps, watchGrants } from '../parts/grant-times.ts';
import { usualLoad } from '../parts/lock-loads.ts';
import { openLockSide } from '../parts/lock-side.ts';
import { type PausedResponses, queryPausedLeader } from '../parts/paused-leader.ts';
import { buildPeer } from '../parts/peers.ts';
import { printResult, printTable } from '../parts/report.ts';
import { median } from '../parts/statistics.ts';
import { countLogged } from '../parts/windlass-locks.ts';

const allParts = ['killed', 'ended', 'frozen', 'unary', 'paused', 'busy'] as const;
type Part = (typeof allParts)[number];

const numberOptions = {
  rounds: { default: '50', min: 1, max: 1_000 },
  seconds: { default: '30', min: 5, max: 600 },
} as const;

const signals = { kill: 'SIGKILL', stop: 'SIGTERM', pause: 'SIGSTOP' } as const;

const settleMs = 300;
/** Time for the followers to move most clients to the leader. */
const steeringMs = 7_000;
/** Calls that are in progress at its end still finish, so a longer gap counts too. */
const failoverTurnMs = 1_000;

type Bench = {
  readonly cluster: LockmgrCluster;
  readonly grants: GrantTimes;
  readonly rounds: number;
  readonly lastsMs: number;
};

const partRuns: Readonly<Record<Part, (bench: Bench) => Promise<void>>> = {
  killed: (bench) => benchLeaderLoss('killed', 'kill', bench),
  ended: (bench) => benchLeaderLoss('ended', 'stop', bench),
  frozen: (bench) => benchLeaderLoss('frozen', 'pause', bench),
  unary: benchUnary,
  paused: benchPaused,
  busy: benchBusy,
};

/**
 * @param argv `--parts=killed,ended,frozen,unary,paused,busy`, `--rounds=50` (for the first five
 * parts), `--seconds=30` (for the last one)
 */
export async function benchFailover(argv: readonly string[]): Promise<void> {
  const { numbers, parts } = readBenchOptions(argv, allParts, numberOptions);
  const [rounds = 0] = numbers.rounds;
  const [seconds = 0] = numbers.seconds;
  await using cluster = await startLockmgr({ nodes: 3 });
  await using client = createLockClient({ addresses: cluster.addresses });
  await using grants = watchGrants(client);
  for (const part of parts) {
    await partRuns[part]({ cluster, grants, rounds, lastsMs: seconds * 1_000 });
  }
}

async function benchLeaderLoss(
  part: 'killed' | 'ended' | 'frozen',
  how: keyof typeof signals,
  { cluster, grants, rounds }: Bench,
): Promise<void> {
  const leading = async () => [await cluster.leader()];
  const figures = await measureGaps(grants, { rounds, leading, how, settleMs });
  printTable(`Time without a grant after ${signals[how]} of the leader (ms)`, [
    { rounds, ...figures },
  ]);
  printResult({ name: `failover.${part}.p50Ms`, ours: figures.p50, peer: null });
  printResult({ name: `failover.${part}.p99Ms`, ours: figures.p99, peer: null });
  printResult({ name: `failover.${part}.maxMs`, ours: figures.max, peer: null });
}

/** 64 Go clients that only know the Service. Most are connected to the leader when it is killed. */
async function benchUnary({ cluster, rounds }: Bench): Promise<void> {
  const program = [await buildPeer('windlasslock')];
  const servers = { endpoints: cluster.addresses, pids: () => [] };
  await using clients = openLockSide(servers, program, usualLoad);
  const gapsMs: number[] = [];
  const slowestMs: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    await clients.runFor(steeringMs);
    const leader = await cluster.leader();
    const killed = sleep(settleMs).then(leader.kill);
    const [turn] = await Promise.all([clients.runFor(failoverTurnMs), killed]);
    gapsMs.push(required(turn.gapUs, 'the longest gap') / 1_000);
    slowestMs.push(required(turn.maxUs, 'the slowest pair') / 1_000);
    await leader.start();
  }
  printResult({ name: 'failover.unary.p50Ms', ours: median(gapsMs), peer: null });
  printResult({ name: 'failover.unary.maxMs', ours: Math.max(...gapsMs), peer: null });
  printResult({ name: 'failover.unary.slowestMs', ours: Math.max(...slowestMs), peer: null });
}

async function benchPaused({ cluster, rounds }: Bench): Promise<void> {
  const responses: PausedResponses[] = [];
  for (let round = 0; round < rounds; round += 1) {
    responses.push(await queryPausedLeader(cluster, `paused-${round}`));
    await sleep(settleMs);
  }
  const sum = (name: keyof PausedResponses) =>
    responses.reduce((total, response) => total + response[name], 0);
  printTable('Responses of a paused leader after another node has taken over', [
    { rounds, current: sum('current'), rejected: sum('rejected'), stale: sum('stale') },
  ]);
  printResult({ name: 'failover.paused.stale', ours: sum('stale'), peer: null });
}

async function benchBusy({ cluster, grants, lastsMs }: Bench): Promise<void> {
  const { leader, followers } = await cluster.roles();
  const [follower] = followers;
  await follower.kill();
  const lostBefore = await countLogged(cluster.nodes, 'leadership_lost');
  const stopLoad = makeBusy(dirname(leader.logFile));
  try {
    grants.begin();
    await sleep(lastsMs);
    // Waits for the end of the last gap, so that it counts, too.
    await grants.next();
  } finally {
    await stopLoad();
  }
  const lost = (await countLogged(cluster.nodes, 'leadership_lost')) - lostBefore;
  const longestMs = grants.longestGapMs();
  printTable(`One node is down and the machine is busy, for ${lastsMs / 1_000} s`, [
    { grants: grants.count(), 'leaders lost': lost, 'longest gap, ms': longestMs },
  ]);
  printResult({ name: 'failover.busy.leadersLost', ours: lost, peer: null });
  printResult({ name: 'failover.busy.maxMs', ours: longestMs, peer: null });
  await follower.start();
}
