/**
 * Records rejected requests in the audit trail. Accepted changes are audited in their own
 * transaction. Rejections have no transaction, so they are written here in the background, without
 * delaying the response.
 *
 * A rate limit and a bounded queue keep a flood of rejections from filling the table or the
 * memory. One entry for each user and action says how many were left out.
 */

import { isObject } from '@windlass/base';
import { type ErrorCode, getErrorCode } from '@windlass/errors';
import type { Journal, NewAuditEntry } from '@windlass/postgres';
import type { Log, Metrics } from '@windlass/telemetry';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { type Caller, toActor } from '../common/http/caller.ts';
import { RoleDenial } from '../tenancy/authorization/team-roles.ts';
import { createRateCheck, outsidersMax, perUserMax } from './rate-check.ts';

/** Entries that are waiting to be written. The summaries have as much room again. */
const queueMax = 1_000;
/** A crash loses the counts of this time. */
const summaryMs = 2_000;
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
  'preview-closed',
]);

export type RejectionAudit = {
  readonly record: (rejection: {
    readonly caller: Caller;
    readonly action: string;
    readonly target: string;
    readonly code: ErrorCode;
    readonly denial?: RoleDenial;
  }) => void;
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
  /** For each user and action: the last rejection that was left out, and their number. */
  const omitted = new Map<string, { readonly entry: NewAuditEntry; readonly count: number }>();
  let timer: NodeJS.Timeout | undefined;
  let writing: Promise<void> = Promise.resolve();
  let isWriting = false;

  return {
    record: ({ caller, action, target, code, denial }) => {
      if (!audited.has(code)) return;
      const entry = {
        ...toActor(caller),
        action,
        target: target.slice(0, targetLengthMax),
        // Without a namespace, only the caller sees the entry. It can't reveal that a target
        // exists. A member knows that anyway, so the team sees what a role has denied.
        namespace: denial?.namespace ?? null,
        ...(denial && { detail: denial.detail }),
        revision: null,
        outcome: code,
      };
      // Callers without any rights also share a limit, which one of them must not use up.
      const key = caller.denial === undefined ? `${caller.userId} ${action}` : caller.userId;
      if (!isWithinRate(key) || queue.length >= queueMax) omit(key, entry);
      else if (caller.denial !== undefined && !isWithinTotal()) omit('', entry);
      else enqueue(entry);
    },
    stop: () => {
      summarize();
      return writing;
    },
  };

  function omit(key: string, entry: NewAuditEntry): void {
    dropped.inc();
    if (omitted.size === 0) timer = setTimeout(summarize, summaryMs);
    if (omitted.size < queueMax || omitted.has(key))
      omitted.set(key, { entry, count: (omitted.get(key)?.count ?? 0) + 1 });
  }

  function summarize(): void {
    clearTimeout(timer);
    for (const { entry, count } of [...omitted.values()].slice(0, 2 * queueMax - queue.length))
      enqueue({
        ...entry,
        detail: `Rejections left out by the rate limit: ${count}. This is the last one.`,
      });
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

/** Records the rejected requests of all routes that name an `action`, and of users without any rights. */
export function auditRejections(server: FastifyInstance, rejections: RejectionAudit): void {
  server.addHook('onError', (request, _reply, error, done) => {
    const { action = request.caller?.denial && 'login' } = request.routeOptions.config;
    // Without a caller, there is no user to record.
    if (action !== undefined && request.caller !== undefined) {
      rejections.record({
        caller: request.caller,
        action,
        target: getAuditTarget(request),
        code: getErrorCode(error),
        ...(error instanceof RoleDenial && { denial: error }),
      });
    }
    done();
  });
}

/** The target of the change: from the path, the identifier of a creation, or the key of a lock. */
function getAuditTarget({ params, body }: FastifyRequest): string {
  const parent = getString(params, 'namespace') ?? getString(params, 'pool');
  const path = [parent, getString(params, 'name')];
  if (path[0] !== null) return path.filter((part) => part !== null).join('/');
  const created = getString(body, 'identifier') ?? getString(body, 'name');
  return getString(params, 'id') ?? created ?? getString(body, 'key') ?? '';
}

function getString(value: unknown, name: string): string | null {
  return isObject(value) && typeof value[name] === 'string' ? value[name] : null;
}
