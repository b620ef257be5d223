/**
 * The database requests that the platform has accepted, and the disruptions during the run. The
 * checks read it.
 */
import type { OperationType } from '@windlass/database-model';
import type { Violation } from '../workload.ts';

type AcceptedRequest = {
  readonly database: string;
  /** The X-Request-ID. */
  readonly key: string;
  readonly type: OperationType;
  readonly operationId: string;
};

/** A direct edit with kubectl, or a fault of the operator. Operations may fail in this time. */
export type Disruption = {
  readonly resourceName: string;
  readonly what: string;
  /** Milliseconds since 1970. */
  readonly fromMs: number;
  /** Null while it lasts. */
  toMs: number | null;
};

export type Ledger = {
  readonly accepted: AcceptedRequest[];
  readonly incidents: Violation[];
  readonly disruptions: Disruption[];
  /** Requests without a response so far, by their X-Request-ID. */
  readonly pending: Map<string, { readonly database: string; readonly type: OperationType }>;
  /**
   * Requests that were rejected on a retry, by their X-Request-ID. A replica that was frozen or cut
   * off may still process the first attempt.
   */
  readonly rejectedLate: Set<string>;
  /** Expected rejections by code, for example a change of a database that was just halted. */
  readonly rejected: Map<string, number>;
  cancellations: number;
  retries: number;
  retriedRequests: number;
};

export function createLedger(): Ledger {
  return {
    accepted: [],
    incidents: [],
    disruptions: [],
    pending: new Map(),
    rejectedLate: new Set(),
    rejected: new Map(),
    cancellations: 0,
    retries: 0,
    retriedRequests: 0,
  };
}
