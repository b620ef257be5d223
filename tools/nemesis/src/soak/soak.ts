/**
 * The rounds of the soak test. Each has new names, users and tokens, and one restart of a server.
 * It ends by deleting what it has created, and is then measured. No app is ever restarted.
 */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, required, seededRandom } from '@windlass/base';
import type { Fleet } from '../fleet/fleet.ts';
import type { Load } from '../fleet/load.ts';
import { reshardRecords } from '../fleet/records.ts';
import type { Servers } from '../fleet/servers.ts';
import type { Violation } from '../workloads/workload.ts';
import type { Clients } from './clients.ts';
import { createConnections } from './connections.ts';
import type { Series } from './growth.ts';
import type { Api } from './login.ts';
import { takeSample } from './measure.ts';
import { createPreviews } from './previews.ts';
import { createVisitors } from './visitors.ts';

export type Soak = {
  readonly minutes: number;
  readonly servers: Servers;
  readonly fleet: Fleet;
  readonly load: Load;
  readonly api: Api;
  readonly data: string;
  /** Rewritten after each round, so that an interrupted run has results too. */
  readonly seriesFile: string;
  readonly log: (line: string) => void;
};

const seed = 42;
/** With the apps' shortened intervals, two cores can't do much more. */
const rates = { deployments: 1, databases: 0.2 };
const roundMs = 40_000;
/** Near the end, because on two cores, Kubernetes takes minutes to start while the clients work. */
const faultAtMs = 35_000;
/** Longer than a lease on a shard, and than the TTL of the lock clients. */
const freezeMs = 12_000;
/** A deletion can be rejected while earlier operations wait, so it is repeated after later rounds. */
const clearedRounds = 3;
/** A workload may have no success in a round with a slow restart, but not in this many in a row. */
const idleRoundsMax = 3;

export async function runSoak(soak: Soak) {
  const { minutes, servers, fleet, data, log } = soak;
  const startedMs = performance.now();
  const getMinute = () => (performance.now() - startedMs) / 60_000;
  const series = new Map<string, Series>();
  const idleRounds = new Map<string, number>();
  const violations: Violation[] = [];
  let recent: (readonly Clients[])[] = [];
  for (let round = 1; getMinute() < minutes && violations.length === 0; round += 1) {
    const { workloads, counts, fault } = await runRound(soak, round);
    recent = [...recent, workloads].slice(-clearedRounds);
    await Promise.all(recent.flat().map(({ clear }) => clear()));
    // Not during a round: for a few seconds, the apps may reject tokens with the new key.
    await soak.api.issuer.rotate();
    log(`round ${round}, ${fault}: ${counts.map((each) => each.join(' ')).join(', ')}`);
    for (const [subject, count] of counts) {
      idleRounds.set(subject, count > 0 ? 0 : (idleRounds.get(subject) ?? 0) + 1);
      const detail = `nothing has succeeded in ${idleRoundsMax} rounds`;
      if (idleRounds.get(subject) === idleRoundsMax)
        violations.push({ rule: 'stalled', subject, detail, fields: { round } });
    }
    violations.push(...fleet.crashes());
    if (violations.length > 0) break;
    for (const [subject, values] of Object.entries(await takeSample(servers, fleet, data))) {
      for (const [measure, value] of Object.entries(values)) {
        const key = `${subject} ${measure}`;
        const points = [...(series.get(key)?.points ?? []), { minute: getMinute(), value }];
        series.set(key, { subject, measure, points });
      }
    }
    writeFileSync(soak.seriesFile, JSON.stringify([...series.values()]));
  }
  return { series: [...series.values()], minutes: getMinute(), violations };
}

async function runRound(soak: Soak, round: number) {
  const { api, fleet, load, servers } = soak;
  const random = seededRandom(seed).child(`round ${round}`);
  const runId = `soak${round}`;
  // Long enough for a round with a slow restart.
  const exp = Math.ceil(Date.now() / 1_000) + 300;
  const token = await api.issuer.issue('nemesis', { sub: runId, exp });
  const ofNemesis = await load.createWorkloads({ runId, random, rates, token });
  const workloads = [
    ...ofNemesis,
    createVisitors(api, runId, random),
    createConnections('shells', api, runId),
    createConnections('tunnels', api, runId),
    createPreviews(api, runId),
  ];
  const counters = workloads.map(({ name, countFromNow }) => ({ name, read: countFromNow() }));
  const faults = Object.entries({
    ...servers.restarts,
    reshard: () => reshardRecords(servers),
  });
  const [fault, inject] = required(faults[round % faults.length], 'a fault');
  await Promise.all(workloads.map(({ start }) => start()));
  await Promise.all([
    sleep(roundMs).then(() => Promise.all(workloads.map(({ stop }) => stop()))),
    sleep(faultAtMs).then(inject),
    freezeOne(fleet, random),
  ]);
  const counts = await Promise.all(
    counters.map(async ({ name, read }) => [name, await read()] as const),
  );
  await Promise.all(ofNemesis.map(({ close }) => close()));
  return { workloads, counts, fault };
}

/** Causes elections, snapshots for a follower, and moves of leases. */
async function freezeOne(fleet: Fleet, random: Random): Promise<void> {
  const { process } = random.pick(fleet.list().filter(({ url }) => !fleet.apiUrls.includes(url)));
  await sleep(random.integer(0, roundMs - freezeMs));
  await process.pause();
  await sleep(freezeMs);
  await process.resume();
}
