/** Turns what the API remembers into answers. Pure. */
import { formatAge, formatCount, formatNumber } from '@windlass/base';
import { type Diagnosis, type PartReport, runbook, toDiagnosis } from '../overview/diagnosis.ts';
import { type Application, isAlive } from './application.ts';
import { type ApplicationView, describeWorker, listFindings } from './findings.ts';
import type { StreamApplication, Streams } from './schemas.ts';
import {
  describeLag,
  formatShardName,
  isStuck,
  lagSecondsMax,
  listLaggingShards,
  listShards,
  type Shard,
} from './shards.ts';

/** Every worker sends a message within this time. */
const startingMs = 6_000;
/** NATS is asked every second. One late answer isn't an outage. */
const staleAfterMs = 5_000;
const longLagSeconds = 1_800;
const listedMax = 20;

/** Times are milliseconds of the monotonic clock. */
export type RegistrySnapshot = {
  readonly applications: readonly Application[];
  /** When NATS first and last answered. Null: never. */
  readonly listened: { readonly firstMs: number; readonly lastMs: number } | null;
  readonly startedMs: number;
  readonly nowMs: number;
  /** Add it to a monotonic time to get milliseconds since 1970. */
  readonly epochOffsetMs: number;
};

export function presentStreams(snapshot: RegistrySnapshot): Streams {
  const { asOfMs, situations, state } = toView(snapshot);
  const formatTime = createTimeFormat(snapshot);
  return {
    state,
    summary: summarizeStreams(snapshot, countStreams(situations)),
    asOf: snapshot.listened === null ? null : formatTime(asOfMs),
    applications: situations.map((view) => presentApplication(view, formatTime)),
  };
}

export function reportStreams(snapshot: RegistrySnapshot): PartReport {
  const { asOfMs, situations } = toView(snapshot);
  const counts = countStreams(situations);
  return {
    summary: summarizeStreams(snapshot, counts),
    counts,
    problems: situations
      .map((view) => diagnose(view, createTimeFormat(snapshot)))
      .filter(({ severity }) => severity !== 'none'),
    readAtMs: Math.round(asOfMs + snapshot.epochOffsetMs),
  };
}

export function diagnoseStreams(snapshot: RegistrySnapshot, name: string): readonly Diagnosis[] {
  const applications = snapshot.applications.filter((each) => each.name === name);
  const { asOfMs, situations, state } = toView({ ...snapshot, applications });
  const notes = state === 'stale' ? [describeStale(snapshot.nowMs - asOfMs)] : [];
  return situations
    .map((view) => diagnose(view, createTimeFormat(snapshot)))
    .map((diagnosis) => ({ ...diagnosis, causes: [...diagnosis.causes, ...notes] }));
}

/** Without NATS, time stands still: nothing gets worse only because the API hears nothing. */
function getFreshness({ listened, nowMs, startedMs }: RegistrySnapshot) {
  const lastMs = listened?.lastMs ?? startedMs;
  if (nowMs - lastMs > staleAfterMs) return { state: 'stale', asOfMs: lastMs } as const;
  const isStarting = listened === null || lastMs - listened.firstMs < startingMs;
  return { state: isStarting ? 'starting' : 'current', asOfMs: nowMs } as const;
}

function toView(snapshot: RegistrySnapshot) {
  const { asOfMs, state } = getFreshness(snapshot);
  const views = snapshot.applications
    .toSorted((left, right) => byName(left, right) || (left.stream < right.stream ? -1 : 1))
    .map((application) => ({
      application,
      shards: listShards(application, asOfMs),
      nowMs: asOfMs,
      isComplete: state !== 'starting',
    }));
  return { asOfMs, situations: views, state };
}

function countStreams(views: readonly ApplicationView[]) {
  const sum = (count: (view: ApplicationView) => number) =>
    views.reduce((total, view) => total + count(view), 0);
  return {
    applications: views.length,
    shards: sum(({ application }) => application.fleet?.shardCount ?? 0),
    workers: sum(({ application }) => application.workers.filter(isAlive).length),
    behind: sum(({ shards }) => listLaggingShards(shards).length),
    unread: sum(({ shards }) => shards.unread.length),
  };
}

function summarizeStreams(
  snapshot: RegistrySnapshot,
  counts: ReturnType<typeof countStreams>,
): string {
  const { state } = getFreshness(snapshot);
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

function createTimeFormat({ epochOffsetMs }: RegistrySnapshot): TimeFormat {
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

function diagnose(view: ApplicationView, formatTime: TimeFormat): Diagnosis {
  const { application } = view;
  const show = { action: 'streams', label: 'workers and shards' } as const;
  const [worst, ...others] = listFindings(view).map((finding) => ({
    ...finding,
    since: finding.sinceMs === null ? null : new Date(formatTime(finding.sinceMs)),
    next: [show, runbook(finding.runbook)],
  }));
  const stillWorks = worst === undefined ? null : describeWorking(view);
  return toDiagnosis(
    { kind: 'stream', name: application.name, namespace: null, stillWorks },
    worst ?? {
      ...withoutProblem(application),
      severity: 'none',
      since: null,
      causes: describeReplacedWorkers(view),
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
function describeReplacedWorkers({ application, nowMs }: ApplicationView): string[] {
  return application.workers
    .filter(({ state }) => state === 'silent')
    .slice(0, 3)
    .map((worker) => `${worker.name} is ${describeWorker(worker, 0, nowMs)}`);
}

function describeWorking({ application: { fleet }, shards }: ApplicationView): string | null {
  const { length } = shards.held.filter(
    (shard) =>
      shard.worker.state === 'running' && !isStuck(shard) && getLagLevel(shard) === 'seconds',
  );
  if (length === 0 || fleet === null) return null;
  const all = formatCount(Math.max(length, fleet.shardCount), 'shard');
  return `${formatNumber(length)} of ${all} ${length === 1 ? 'is' : 'are'} up to date`;
}

function presentApplication(view: ApplicationView, formatTime: TimeFormat): StreamApplication {
  const { application, nowMs, shards } = view;
  const { fleet, moves, workers } = application;
  const byWorker = Map.groupBy(shards.held, ({ worker }) => worker);
  const names = new Set(workers.map(({ name }) => name));
  const behind = listLaggingShards(shards);
  return {
    name: application.name,
    stream: application.stream,
    summary: describeFleet(application),
    diagnosis: diagnose(view, formatTime),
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
        heardAt: formatTime(worker.lastSeenMs),
        shards: held.map((shard) => ({ ...presentShard(shard), lag: getLagLevel(shard) })),
      };
    }),
    otherWorkers: (fleet?.owners ?? []).filter((name) => !names.has(name)).sort(),
    unread: shards.unread.map(({ id, sinceMs }) => ({
      ...toShardReference(id),
      since: formatTime(sinceMs),
    })),
    behindCount: behind.length,
    behind: behind.slice(0, listedMax).map((shard) => ({
      ...presentShard(shard),
      worker: shard.worker.name,
      lostInSeconds: shard.lostInSeconds,
      error: shard.error || null,
      summary: describeLag(shard),
    })),
    moves: moves.slice(0, listedMax).map(({ atMs, from, reason, shardId, to }) => ({
      ...toShardReference(shardId),
      at: formatTime(atMs),
      from: from || null,
      to: to || null,
      reason,
    })),
  };
}

function toShardReference(id: string) {
  return { id, name: formatShardName(id) };
}

function presentShard({ id, lagBeforeSeconds, lagSeconds }: Shard) {
  return { ...toShardReference(id), lagSeconds, lagBeforeSeconds };
}

function getLagLevel({ lagSeconds }: Shard): 'long' | 'minutes' | 'seconds' {
  if (lagSeconds > longLagSeconds) return 'long';
  return lagSeconds > lagSecondsMax ? 'minutes' : 'seconds';
}

function padNumber(name: string): string {
  return name.replace(/\d+$/, (digits) => digits.padStart(10, '0'));
}

/** `consumer-2` comes before `consumer-10`. */
function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  if (left.name === right.name) return 0;
  return padNumber(left.name) < padNumber(right.name) ? -1 : 1;
}
