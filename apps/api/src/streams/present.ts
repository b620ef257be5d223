/** Turns what the API remembers into answers. Pure. */
import { formatAge, formatCount, formatNumber } from '@windlass/base';
import { type Diagnosis, type PartReport, runbook, toDiagnosis } from '../overview/diagnosis.ts';
import { type Application, isAlive } from './application.ts';
import { describeWorker, listFindings, type Situation } from './findings.ts';
import type { StreamApplication, Streams } from './schemas.ts';
import {
  describeLag,
  isStuck,
  lagSecondsMax,
  listShards,
  type Shard,
  shardName,
  shardsBehind,
} from './shards.ts';

/** Every worker sends a message within this time. */
const startingMs = 6_000;
/** NATS is asked every second. One late answer isn't an outage. */
const staleAfterMs = 5_000;
const longLagSeconds = 1_800;
const listedMax = 20;

/** Times are milliseconds of the monotonic clock. */
export type Knowledge = {
  readonly applications: readonly Application[];
  /** When NATS first and last answered. Null: never. */
  readonly listened: { readonly firstMs: number; readonly lastMs: number } | null;
  readonly startedMs: number;
  readonly nowMs: number;
  /** Add it to a monotonic time to get milliseconds since 1970. */
  readonly epochOffsetMs: number;
};

export function presentStreams(knowledge: Knowledge): Streams {
  const { asOfMs, situations, state } = toView(knowledge);
  const formatTime = timeFormat(knowledge);
  return {
    state,
    summary: summarizeStreams(knowledge, countStreams(situations)),
    asOf: knowledge.listened === null ? null : formatTime(asOfMs),
    applications: situations.map((situation) => presentApplication(situation, formatTime)),
  };
}

export function reportStreams(knowledge: Knowledge): PartReport {
  const { asOfMs, situations } = toView(knowledge);
  const counts = countStreams(situations);
  return {
    summary: summarizeStreams(knowledge, counts),
    counts,
    problems: situations
      .map((situation) => diagnose(situation, timeFormat(knowledge)))
      .filter(({ severity }) => severity !== 'none'),
    readAtMs: Math.round(asOfMs + knowledge.epochOffsetMs),
  };
}

export function diagnoseStreams(knowledge: Knowledge, name: string): readonly Diagnosis[] {
  const applications = knowledge.applications.filter((each) => each.name === name);
  const { asOfMs, situations, state } = toView({ ...knowledge, applications });
  const notes = state === 'stale' ? [describeStale(knowledge.nowMs - asOfMs)] : [];
  return situations
    .map((situation) => diagnose(situation, timeFormat(knowledge)))
    .map((diagnosis) => ({ ...diagnosis, causes: [...diagnosis.causes, ...notes] }));
}

/** Without NATS, time stands still: nothing gets worse only because the API hears nothing. */
function getFreshness({ listened, nowMs, startedMs }: Knowledge) {
  const lastMs = listened?.lastMs ?? startedMs;
  if (nowMs - lastMs > staleAfterMs) return { state: 'stale', asOfMs: lastMs } as const;
  const isStarting = listened === null || lastMs - listened.firstMs < startingMs;
  return { state: isStarting ? 'starting' : 'current', asOfMs: nowMs } as const;
}

function toView(knowledge: Knowledge) {
  const { asOfMs, state } = getFreshness(knowledge);
  const situations = knowledge.applications
    .toSorted((left, right) => byName(left, right) || (left.stream < right.stream ? -1 : 1))
    .map((application) => ({
      application,
      shards: listShards(application, asOfMs),
      nowMs: asOfMs,
      isComplete: state !== 'starting',
    }));
  return { asOfMs, situations, state };
}

function countStreams(situations: readonly Situation[]) {
  const sum = (count: (situation: Situation) => number) =>
    situations.reduce((total, situation) => total + count(situation), 0);
  return {
    applications: situations.length,
    shards: sum(({ application }) => application.fleet?.shardCount ?? 0),
    workers: sum(({ application }) => application.workers.filter(isAlive).length),
    behind: sum(({ shards }) => shardsBehind(shards).length),
    unread: sum(({ shards }) => shards.unread.length),
  };
}

function summarizeStreams(knowledge: Knowledge, counts: ReturnType<typeof countStreams>): string {
  const { state } = getFreshness(knowledge);
  if (counts.applications === 0) {
    if (state === 'stale') return 'unknown: the API has no connection to NATS';
    return state === 'starting' ? 'not known yet: the API has just started' : 'not connected';
  }
  const line = [
    `${formatCount(counts.shards, 'shard')} on ${formatCount(counts.workers, 'worker')}`,
    ...(counts.behind > 0 ? [`${formatNumber(counts.behind)} behind`] : []),
    ...(counts.unread > 0 ? [`${formatNumber(counts.unread)} unread`] : []),
  ].join(', ');
  if (state === 'stale') return `${line}, until the API lost its connection to NATS`;
  return state === 'starting' ? `${line} so far: the API has just started` : line;
}

function describeStale(ageMs: number): string {
  return `this is ${formatAge(ageMs)} old: the API has no connection to NATS`;
}

type TimeFormat = (monotonicMs: number) => string;

function timeFormat({ epochOffsetMs }: Knowledge): TimeFormat {
  return (monotonicMs) => new Date(monotonicMs + epochOffsetMs).toISOString();
}

function describeFleet({ fleet, workers }: Application): string {
  const alive = formatCount(workers.filter(isAlive).length, 'worker');
  if (fleet === null) return `${alive}, shards unknown`;
  const max = fleet.leasesPerWorkerMax;
  const isOver = workers.some((worker) => isAlive(worker) && worker.shardCount > max);
  const limit = isOver ? `above the usual ${max} each` : `at most ${max} each`;
  return `${formatCount(fleet.shardCount, 'shard')}, ${alive}, ${limit}`;
}

function diagnose(situation: Situation, formatTime: TimeFormat): Diagnosis {
  const { application } = situation;
  const show = { action: 'streams', label: 'workers and shards' } as const;
  const [worst, ...others] = listFindings(situation).map((finding) => ({
    ...finding,
    since: finding.sinceMs === null ? null : new Date(formatTime(finding.sinceMs)),
    next: [show, runbook(finding.runbook)],
  }));
  const stillWorks = worst === undefined ? null : describeWorking(situation);
  return toDiagnosis(
    { kind: 'stream', name: application.name, namespace: null, stillWorks },
    worst ?? {
      ...withoutProblem(application),
      severity: 'none',
      since: null,
      causes: replacedWorkers(situation),
      next: [show],
    },
    others,
  );
}

function withoutProblem(application: Application): Pick<Diagnosis, 'state' | 'summary'> {
  const { stream, workers } = application;
  if (workers.some(({ state }) => state === 'running')) {
    return { state: 'healthy', summary: `reads ${stream}: ${describeFleet(application)}` };
  }
  return workers.some(isAlive)
    ? { state: 'starting', summary: `is starting to read ${stream}` }
    : { state: 'stopped', summary: `has stopped reading ${stream}` };
}

/** Silent workers whose shards were taken over. They explain why the others read more. */
function replacedWorkers({ application, nowMs }: Situation): string[] {
  return application.workers
    .filter(({ state }) => state === 'silent')
    .slice(0, 3)
    .map((worker) => `${worker.name} is ${describeWorker(worker, 0, nowMs)}`);
}

function describeWorking({ application: { fleet }, shards }: Situation): string | null {
  const { length } = shards.held.filter(
    (shard) =>
      shard.worker.state === 'running' && !isStuck(shard) && getLagLevel(shard) === 'seconds',
  );
  if (length === 0 || fleet === null) return null;
  const all = formatCount(Math.max(length, fleet.shardCount), 'shard');
  return `${formatNumber(length)} of ${all} ${length === 1 ? 'is' : 'are'} up to date`;
}

function presentApplication(situation: Situation, formatTime: TimeFormat): StreamApplication {
  const { application, nowMs, shards } = situation;
  const { fleet, moves, workers } = application;
  const byWorker = Map.groupBy(shards.held, ({ worker }) => worker);
  const names = new Set(workers.map(({ name }) => name));
  const behind = shardsBehind(shards);
  return {
    name: application.name,
    stream: application.stream,
    summary: describeFleet(application),
    diagnosis: diagnose(situation, formatTime),
    shardCount: fleet?.shardCount ?? null,
    workerCount: workers.filter(isAlive).length,
    shardsPerWorkerMax: fleet?.leasesPerWorkerMax ?? null,
    retentionSeconds: fleet?.retentionSeconds || null,
    workers: workers.toSorted(byName).map((worker) => {
      const held = byWorker.get(worker) ?? [];
      return {
        name: worker.name,
        state: worker.state,
        summary: describeWorker(worker, held.length, nowMs),
        heardAt: formatTime(worker.heardMs),
        shards: held.map((shard) => ({ ...presentShard(shard), lag: getLagLevel(shard) })),
      };
    }),
    otherWorkers: (fleet?.owners ?? []).filter((name) => !names.has(name)).sort(),
    unread: shards.unread.map(({ id, sinceMs }) => ({ ...named(id), since: formatTime(sinceMs) })),
    behindCount: behind.length,
    behind: behind.slice(0, listedMax).map((shard) => ({
      ...presentShard(shard),
      worker: shard.worker.name,
      lostInSeconds: shard.lostInSeconds,
      error: shard.error || null,
      summary: describeLag(shard),
    })),
    moves: moves.slice(0, listedMax).map(({ atMs, from, reason, shardId, to }) => ({
      ...named(shardId),
      at: formatTime(atMs),
      from: from || null,
      to: to || null,
      reason,
    })),
  };
}

function named(id: string) {
  return { id, name: shardName(id) };
}

function presentShard({ id, lagBeforeSeconds, lagSeconds }: Shard) {
  return { ...named(id), lagSeconds, lagBeforeSeconds };
}

function getLagLevel({ lagSeconds }: Shard): 'long' | 'minutes' | 'seconds' {
  if (lagSeconds > longLagSeconds) return 'long';
  return lagSeconds > lagSecondsMax ? 'minutes' : 'seconds';
}

function padded(name: string): string {
  return name.replace(/\d+$/, (digits) => digits.padStart(10, '0'));
}

/** `consumer-2` comes before `consumer-10`. */
function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  if (left.name === right.name) return 0;
  return padded(left.name) < padded(right.name) ? -1 : 1;
}
