/**
 * Checks the accepted requests against PostgreSQL and the API. Pure: it compares the ledger with a
 * snapshot, and returns the violations.
 */
import { mayBePruned } from '@windlass/deployment-model';
import type { Violation } from '../workload.ts';
import { difference } from './intent.ts';
import type { AcceptedRequest, Ledger } from './ledger.ts';
import type { RevisionRow, Snapshot } from './snapshot.ts';

/** @param regressed deployments that a late write has regressed, according to the watch */
export function checkRequests(
  ledger: Ledger,
  snapshot: Snapshot,
  regressed: ReadonlySet<string>,
): readonly Violation[] {
  return [
    ...ledger.incidents,
    ...findPending(ledger),
    ...findLost(ledger, snapshot),
    ...findDuplicates(ledger, snapshot),
    ...findNeedlessRepeats(snapshot, regressed),
    ...findStuck(snapshot),
    ...checkFailures(snapshot),
    ...findOutOfOrder(snapshot),
    ...checkAudit(snapshot),
  ];
}

function findPending({ pending: requests }: Ledger): readonly Violation[] {
  return [...requests].map(([key, { identifier, operation }]) => ({
    rule: 'no-response',
    subject: identifier,
    detail: `${operation} got no response despite retries`,
    fields: { key },
  }));
}

/** Each accepted request must have a stored key, and a revision with the requested state. */
function findLost({ accepted }: Ledger, snapshot: Snapshot): readonly Violation[] {
  const keys = new Map(snapshot.keys.map((row) => [`${row.userId} ${row.key}`, row.revision]));
  const revisions = revisionsByName(snapshot);
  const requests = new Set(snapshot.requests.map(({ id }) => id));
  const pruned = revisionsByName({ revisions: listPruned(snapshot) });
  return accepted.flatMap((entry) => {
    const { userId, identifier, key, operation, requestId, status, revision, after } = entry;
    const violation = (rule: string, detail: string): readonly Violation[] => [
      { rule, subject: identifier, detail, fields: { ...entry } },
    ];
    if (!requests.has(requestId)) return violation('lost', `request ${requestId} doesn't exist`);
    const stored = keys.get(`${userId} ${key}`);
    if (stored === undefined)
      return violation('lost', `no revision is stored for the request ID ${key}`);
    // Only the attempt that queued the revision knows its number for certain.
    if (status === 202 && stored !== revision) {
      return violation('changed', `revision ${revision} was acknowledged, but ${stored} is stored`);
    }
    if (pruned.has(`${identifier} ${stored}`)) return [];
    const row = revisions.get(`${identifier} ${stored}`);
    if (row === undefined) return violation('lost', `revision ${stored} doesn't exist`);
    const isDeletion = row.operation === 'DELETE';
    const differs = after === null || isDeletion ? null : difference(after, row.intent);
    if (isDeletion !== (after === null) || differs !== null) {
      const what = differs ?? `it is a ${row.operation}, not a ${operation}`;
      return violation('changed', `revision ${stored} isn't what was requested: ${what}`);
    }
    return [];
  });
}

type KnownRevision = Pick<RevisionRow, 'identifier' | 'revision' | 'operation'>;

/** The missing numbers before the newest revisions. Their keys and audit entries are still checked. */
function listPruned({ revisions }: Snapshot): readonly KnownRevision[] {
  return [...Map.groupBy(revisions, (row) => row.identifier)].flatMap(([identifier, rows]) => {
    const kept = new Set(rows.map(({ revision }) => revision));
    const newest = Math.max(...kept);
    return Array.from({ length: newest }, (_unused, index) => index + 1)
      .filter((revision) => !kept.has(revision) && mayBePruned(revision, newest))
      .map((revision) => ({ identifier, revision, operation: 'pruned' }));
  });
}

function listMade(snapshot: Snapshot): readonly KnownRevision[] {
  return [...listPruned(snapshot), ...snapshot.revisions];
}

function revisionsByName<Row extends KnownRevision>({
  revisions,
}: {
  readonly revisions: readonly Row[];
}): ReadonlyMap<string, Row> {
  return new Map(revisions.map((row) => [`${row.identifier} ${row.revision}`, row]));
}

/** Finds requests and revisions that were made twice, or that were never requested. */
function findDuplicates(ledger: Ledger, snapshot: Snapshot): readonly Violation[] {
  const violations: Violation[] = [];
  for (const [key, rows] of Map.groupBy(snapshot.requests, (row) => `${row.userId} ${row.key}`)) {
    if (rows.length < 2) continue;
    violations.push({
      rule: 'duplicated',
      subject: rows[0]?.identifier ?? '',
      detail: `${rows.length} requests have the same request ID ${key}`,
      fields: { ids: rows.map(({ id }) => id) },
    });
  }
  const repeats = repeatedBySystem(snapshot);
  const acceptedByName = Map.groupBy(ledger.accepted, ({ identifier }) => identifier);
  const open = Map.groupBy([...ledger.pending.values()], ({ identifier }) => identifier);
  for (const [identifier, rows] of Map.groupBy(listMade(snapshot), (row) => row.identifier)) {
    const requested = rows.filter((row) => !repeats.has(`${identifier} ${row.revision}`)).length;
    const entries = acceptedByName.get(identifier) ?? [];
    const pendingCount = open.get(identifier)?.length ?? 0;
    if (requested <= entries.length + pendingCount) continue;
    violations.push({
      rule: 'duplicated',
      subject: identifier,
      detail: `${requested} revisions were made from ${entries.length} accepted requests`,
      fields: { revisions: rows.map(({ revision, operation }) => `${revision} ${operation}`) },
    });
  }
  return violations;
}

/** Revisions that the platform created itself, because the cluster showed an older state. */
function repeatedBySystem({ audit: entries }: Snapshot): ReadonlySet<string> {
  const own = entries.filter(({ action }) => action === 'request.reopen');
  return new Set(own.map(({ target, revision }) => `${target} ${revision}`));
}

/** The platform may only repeat a revision if the cluster has regressed. */
function findNeedlessRepeats(
  { audit: entries }: Snapshot,
  regressed: ReadonlySet<string>,
): readonly Violation[] {
  const needless = entries.filter(
    ({ action, target }) => action === 'request.reopen' && !regressed.has(target),
  );
  return needless.map((entry) => ({
    rule: 'repeated',
    subject: entry.target,
    detail: `revision ${entry.revision} repeats the one before, although the cluster didn't regress`,
    fields: { ...entry },
  }));
}

function findStuck({ requests, revisions }: Snapshot): readonly Violation[] {
  const open = revisions.filter(({ status }) => status === 'OPEN');
  const created = requests.filter(({ status }) => status === 'CREATED');
  return [
    ...open.map((row) => ({
      rule: 'stuck',
      subject: row.identifier,
      detail: `revision ${row.revision} (${row.operation}) is still open`,
      fields: { ...row },
    })),
    ...created
      .filter(({ identifier }) => !open.some((row) => row.identifier === identifier))
      .map((row) => ({
        rule: 'stuck',
        subject: row.identifier,
        detail: 'the request is still CREATED, although no revision is open',
        fields: { ...row },
      })),
  ];
}

/** All requests are valid, so a revision may only fail if it is in the dead letters. */
function checkFailures(snapshot: Snapshot): readonly Violation[] {
  const requestsById = new Map(snapshot.requests.map((row) => [row.id, row]));
  return snapshot.revisions.flatMap((row) => {
    if (row.status !== 'FAILURE') return [];
    const violation = (rule: string, detail: string): readonly Violation[] => [
      { rule, subject: row.identifier, detail, fields: { ...row } },
    ];
    const name = `revision ${row.revision} (${row.operation})`;
    if (row.errorCode === null || row.errorMessage === null) {
      return violation('no-reason', `${name} failed without a reason`);
    }
    const request = requestsById.get(row.requestId);
    const isListed = snapshot.deadLetters.has(`${row.requestId} ${row.revision}`);
    if (isListed) return [];
    if (request?.revision === row.revision && request.deadLettered) {
      return violation('dead-letter-missing', `${name} isn't in /dead-letters`);
    }
    return violation('rejected', `${name} failed, although it was valid: ${row.errorMessage}`);
  });
}

function findOutOfOrder({ revisions }: Snapshot): readonly Violation[] {
  const violations: Violation[] = [];
  for (const [identifier, rows] of Map.groupBy(revisions, (row) => row.identifier)) {
    const sorted = rows.toSorted((left, right) => left.revision - right.revision);
    for (const [index, row] of sorted.entries()) {
      const before = sorted[index - 1];
      if (before === undefined || row.endedAtMs === null) continue;
      if (before.endedAtMs !== null && before.endedAtMs <= row.endedAtMs) continue;
      violations.push({
        rule: 'order',
        subject: identifier,
        detail: `revision ${row.revision} finished before revision ${before.revision}`,
        fields: { earlier: before, later: row },
      });
    }
  }
  return violations;
}

/** Each revision has exactly one audit entry, and there are no others. */
function checkAudit(snapshot: Snapshot): readonly Violation[] {
  const name = (target: string, revision: number) => `${target} ${revision}`;
  const entries = Map.groupBy(snapshot.audit, (row) => name(row.target, row.revision));
  const made = new Set(listMade(snapshot).map((row) => name(row.identifier, row.revision)));
  const wrong = [...made].filter((each) => (entries.get(each)?.length ?? 0) !== 1);
  const unknown = [...entries.keys()].filter((each) => !made.has(each));
  return [...wrong, ...unknown].map((each) => ({
    rule: 'audit',
    subject: each.split(' ')[0] ?? each,
    detail: `revision ${each.split(' ')[1]} has ${entries.get(each)?.length ?? 0} audit entries`,
    fields: { isRevision: made.has(each), entries: entries.get(each) ?? [] },
  }));
}

/** Counts the revisions by status, for the summary. */
export function revisionsByStatus(
  accepted: readonly AcceptedRequest[],
  { revisions, deadLetters }: Pick<Snapshot, 'revisions' | 'deadLetters'>,
) {
  const finished = (status: string) => revisions.filter((row) => row.status === status);
  const dead = finished('FAILURE').filter((row) =>
    deadLetters.has(`${row.requestId} ${row.revision}`),
  );
  return {
    accepted: accepted.length,
    succeeded: finished('SUCCESS').length,
    failed: finished('FAILURE').length,
    deadLettered: dead.length,
    open: finished('OPEN').length,
  };
}
