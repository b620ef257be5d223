/**
 * Records rejected requests in the audit trail. Accepted changes are audited in their own
 * transaction. Rejections have no transaction, so they are written here in the background, without
 * delaying the response.
 *
 * A rate limit and a bounded queue keep a flood of rejections from filling the table or the
 * memory. One entry for each user, action and namespace says how many were left out. It names the
 * existing resources among their targets, so that invented names can't hide a real attempt.
 */

import type { ErrorCode } from '@windlass/errors';
import type { AuditedResource, Journal, NewAuditEntry } from '@windlass/team-store';
import type { Log, Metrics } from '@windlass/telemetry';
import { type Caller, toActor } from '../common/http/caller.ts';
import { createRateCheck, outsidersMax, perUserMax } from './rate-check.ts';

/** Entries that are waiting to be written. The summaries have as much room again. */
const queueMax = 1_000;
/** A crash loses the counts of this time. */
const summaryMs = 2_000;
/** The resources that a summary names. With 256 characters each, it stays below 20 KiB. */
export const summarizedResourcesMax = 50;
/** Maximum length of a stored target. Identifiers have up to 127 characters, request IDs 200. */
export const targetLengthMax = 256;

/**
 * Rejections to record: a known user was not allowed to do something. Malformed, unauthenticated
 * and rate-limited requests are excluded, because they would flood the trail.
 */
const audited: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'forbidden',
  'not-found',
  'policy-violation',
  'quota-exceeded',
  'identifier-taken',
  'deletion-in-progress',
  'queue-full',
  'version-mismatch',
  'idempotency-payload-mismatch',
  'conflict',
  'refused-by-kubernetes',
  'foreign-object',
  'preview-closed',
]);

export type Rejection = {
  readonly caller: Caller;
  readonly action: string;
  readonly target: string;
  /** Its team sees the entry. If it is null, only the caller, admins and viewers do. */
  readonly namespace: string | null;
  /** Null unless the target exists. Invariant: it is in `namespace`, unless that is null. */
  readonly resource: AuditedResource | null;
  readonly code: ErrorCode;
  readonly detail?: string;
};

/** The rejections that were left out since the last summary. */
type Omitted = {
  readonly last: NewAuditEntry;
  readonly count: number;
  readonly resources: readonly AuditedResource[];
};

export type RejectionAudit = {
  readonly record: (rejection: Rejection) => void;
  /** Resolves when every queued entry has been written or has failed. */
  readonly stop: () => Promise<void>;
};

export function createRejectionAudit(options: {
  readonly journal: Pick<Journal, 'audit'>;
  readonly nowMs: () => number;
  readonly log: Log;
  readonly metrics: Metrics;
}): RejectionAudit {
  const { journal, log } = options;
  const dropped = options.metrics.counter(
    'audit_rejections_dropped_total',
    'Rejected requests that were not recorded in the audit trail.',
  );
  const isWithinRate = createRateCheck(options.nowMs, perUserMax);
  const isWithinTotal = createRateCheck(options.nowMs, outsidersMax);
  const queue: NewAuditEntry[] = [];
  const omitted = new Map<string, Omitted>();
  let timer: NodeJS.Timeout | undefined;
  let writing: Promise<void> = Promise.resolve();
  let isWriting = false;

  return {
    record: ({ caller, code, resource, ...rejection }) => {
      if (!audited.has(code)) return;
      const { action, target, namespace } = rejection;
      const entry = {
        ...toActor(caller),
        ...rejection,
        target: target.slice(0, targetLengthMax),
        resources:
          resource === null ? [] : [{ ...resource, name: resource.name.slice(0, targetLengthMax) }],
        revision: null,
        outcome: code,
      };
      // Callers without any rights also share a limit, which one of them must not use up.
      const hasRights = caller.denial === undefined;
      const key = hasRights ? `${caller.userId} ${action}` : caller.userId;
      if (!isWithinRate(key) || queue.length >= queueMax) omit(`${key} ${namespace}`, entry);
      else if (!hasRights && !isWithinTotal()) omit(String(namespace), entry);
      else enqueue(entry);
    },
    stop: () => {
      summarize();
      return writing;
    },
  };

  function omit(key: string, last: NewAuditEntry): void {
    dropped.inc();
    if (omitted.size === 0) timer = setTimeout(summarize, summaryMs);
    if (omitted.size >= queueMax && !omitted.has(key)) return;
    const { count, resources } = omitted.get(key) ?? { count: 0, resources: [] };
    omitted.set(key, { last, count: count + 1, resources: addResources(resources, last) });
  }

  function summarize(): void {
    clearTimeout(timer);
    const room = 2 * queueMax - queue.length;
    for (const { last, count, resources } of [...omitted.values()].slice(0, room)) {
      const detail = `Rejections left out by the rate limit: ${count}. This is the last one.`;
      enqueue({ ...last, resources, detail });
    }
    omitted.clear();
  }

  function enqueue(entry: NewAuditEntry): void {
    queue.push(entry);
    if (!isWriting) writing = write();
  }

  async function write(): Promise<void> {
    isWriting = true;
    for (let entry = queue.shift(); entry !== undefined; entry = queue.shift()) {
      try {
        await journal.audit(entry);
      } catch (error) {
        dropped.inc();
        log.warn('audit_write_failed', { action: entry.action, outcome: entry.outcome, error });
      }
    }
    isWriting = false;
  }
}

function addResources(
  known: readonly AuditedResource[],
  { resources = [] }: NewAuditEntry,
): readonly AuditedResource[] {
  const isNew = ({ name, namespace }: AuditedResource) =>
    !known.some((each) => each.name === name && each.namespace === namespace);
  return [...known, ...resources.filter(isNew)].slice(0, summarizedResourcesMax);
}
