/** Puts the answers of the parts together. Pure. */
import { formatAge, formatCount } from '@windlass/base';
import { losingRecords } from '../streams/shards.ts';
import {
  type Change,
  type Diagnosis,
  namespaceDeletedState,
  type PartReport,
  problemsShownMax,
} from './diagnosis.ts';
import type { Freshness, Overview, Part } from './schemas.ts';
import type { Failure, Reading } from './timed-reader.ts';
import { clusterUnread, outage, type Server } from './windlass.ts';

export type Readings = {
  /** Null: the job isn't connected. Those that the caller may not see are left out. */
  readonly parts: ReadonlyMap<Part['name'], Reading<PartReport> | null>;
  readonly changes: Reading<{ readonly items: readonly Change[]; readonly readAtMs: number }>;
  readonly pings: { readonly nats: Failure | null; readonly kubernetes: Failure | null };
  /** About servers that work. */
  readonly warnings?: readonly Diagnosis[];
};

/** Parts keep data for some seconds, such as the messages of stream workers. That is still current. */
const currentMsMax = 30_000;

export function assembleOverview(readings: Readings, nowMs: number): Overview {
  const { parts, changes } = readings;
  const reports = [...parts.values()].flatMap((reading) => reading?.value ?? []);
  const problems = sortBySeverity([
    ...listOutages(readings, nowMs),
    ...(readings.warnings ?? []),
    ...[...parts.values()]
      .flatMap((reading) => listProblems(reading, nowMs))
      // Without NATS, the outbox must grow. That isn't a second problem.
      .filter(({ state }) => state !== 'outbox-lag' || !readings.pings.nats?.isCertain),
  ]);
  const problemCount = reports.reduce(
    (sum, each) => sum + (each.problemsOmitted ?? 0),
    problems.length,
  );
  const found =
    problemCount === 0
      ? 'No problems'
      : `${formatCount(problemCount, 'thing needs', 'things need')} somebody`;
  const late = [...parts].filter(([, reading]) => reading?.failure?.isCertain === false);
  return {
    at: new Date(nowMs).toISOString(),
    summary:
      late.length === 0
        ? found
        : `${found} so far; still waiting for ${late.map(([name]) => name).join(', ')}`,
    problemCount,
    problems: problems.slice(0, problemsShownMax),
    parts: [...parts].map(([name, reading]) => toPart(name, reading, nowMs)),
    changes: { items: [...(changes.value?.items ?? [])], ...getFreshness(changes, nowMs) },
  };
}

const severities = ['critical', 'warning', 'none'];

/**
 * By severity, then by the harm that it does now. Then the newest, because an old problem is
 * probably known.
 */
export function sortBySeverity(diagnoses: readonly Diagnosis[]): Diagnosis[] {
  return diagnoses.toSorted(
    (left, right) => getRank(left) - getRank(right) || getSinceMs(right) - getSinceMs(left),
  );
}

function getRank(diagnosis: Diagnosis): number {
  const { severity, kind, name, state, stillWorks } = diagnosis;
  const tiers = [
    // Without these, the other problems may be out of date.
    kind === 'windlass' && (name === 'PostgreSQL' || name === 'Kubernetes'),
    severity === 'critical' && isOutage(diagnosis),
    // It may be the cause of the rest.
    kind === 'windlass',
    stillWorks === null && state !== namespaceDeletedState,
    state !== namespaceDeletedState,
    true,
  ];
  return severities.indexOf(severity) * tiers.length + tiers.indexOf(true);
}

/** Requests fail, or data is lost. Changes and records that only wait aren't an outage. */
function isOutage({ kind, name, state, summary, stillWorks }: Diagnosis): boolean {
  if (kind === 'stream') return state === 'records-lost' || summary.endsWith(losingRecords);
  if (kind === 'windlass') return name === 'lock manager';
  return kind === 'locks' || stillWorks === null;
}

function getSinceMs({ since }: Diagnosis): number {
  return since === null ? 0 : Date.parse(since);
}

const changesMax = 20;
/** So that a busy pipeline doesn't hide the one change that caused a problem. */
const changesPerResourceMax = 3;

/** The newest changes, newest first. */
export function chooseChanges(changes: readonly Change[]): Change[] {
  const sorted = changes.toSorted((left, right) => Date.parse(right.at) - Date.parse(left.at));
  const byResource = Map.groupBy(sorted, ({ kind, name }) => `${kind}/${name}`);
  const chosen = new Set(
    [...byResource.values()].flatMap((all) => all.slice(0, changesPerResourceMax)),
  );
  return sorted.filter((change) => chosen.has(change)).slice(0, changesMax);
}

/** Problems from an earlier answer may have ended since. */
function listProblems(reading: Reading<PartReport> | null, nowMs: number): readonly Diagnosis[] {
  if (reading === null || reading.value === null) return [];
  const { problems, readAtMs } = reading.value;
  if (reading.failure === null) return problems;
  const note = `this may be out of date: it is from ${formatAge(nowMs - readAtMs)} ago`;
  return problems.map((each) => ({ ...each, causes: [...each.causes, note], stillWorks: null }));
}

function listOutages({ parts, pings }: Readings, nowMs: number): readonly Diagnosis[] {
  const jobs = [parts.get('deployments'), parts.get('databases')];
  const stored = [parts.get('windlass'), ...jobs].flatMap((each) => each?.failure ?? []);
  const postgres = stored.find(({ isCertain }) => isCertain) ?? stored[0] ?? null;
  const failures: readonly (readonly [Server, Failure | null])[] = [
    ['PostgreSQL', postgres],
    ['NATS', pings.nats],
    ['Kubernetes', pings.kubernetes],
    ['lock manager', parts.get('locks')?.failure ?? null],
  ];
  const readAtMs = Math.min(...jobs.map((each) => each?.value?.readAtMs ?? nowMs));
  const isExplained = postgres !== null || pings.kubernetes !== null;
  return [
    ...failures.flatMap(([name, failure]) =>
      // A late response may only mean that this machine is busy.
      failure?.isCertain ? outage(name, failure, nowMs) : [],
    ),
    ...(isExplained || nowMs - readAtMs <= currentMsMax ? [] : [clusterUnread(readAtMs, nowMs)]),
  ];
}

function toPart(name: Part['name'], reading: Reading<PartReport> | null, nowMs: number): Part {
  if (reading === null) {
    const state = 'not-connected';
    return { name, summary: 'not connected', counts: {}, state, readAt: null, note: null };
  }
  const { summary = 'no answer', counts = {} } = reading.value ?? {};
  return { name, summary, counts, ...getFreshness(reading, nowMs) };
}

function getFreshness(
  { value, failure }: Reading<{ readonly readAtMs: number }>,
  nowMs: number,
): Freshness {
  if (value === null) return { state: 'unavailable', readAt: null, note: null };
  const ageMs = nowMs - value.readAtMs;
  const readAt = new Date(value.readAtMs).toISOString();
  return failure === null && ageMs <= currentMsMax
    ? { state: 'current', readAt, note: null }
    : { state: 'outdated', readAt, note: `${formatAge(ageMs)} old` };
}
