/**
 * The workers' queue. A worker leases the oldest open revision of a deployment, renews the lease
 * while it works, and then finishes the revision, or requeues it for a retry.
 */
import type { Adopted, DeploymentSpec, Operation, RevisionError } from '@windlass/deployment-model';
import type { AppliedRevision } from '../requests/requests.ts';

export type LeaseInput = {
  readonly identifier: string;
  readonly workerId: string;
  readonly leaseMs: number;
  readonly attemptsMax: number;
  /** Maximum age of a revision. It limits attempts that get no response, which don't count. */
  readonly givenUpAfterMs: number;
};

/** An open revision that one worker holds until its lease expires. */
export type LeasedRevision = {
  readonly identifier: string;
  readonly namespace: string;
  readonly adopted: Adopted | null;
  readonly userId: string;
  readonly request: string;
  readonly revision: number;
  readonly operation: Operation;
  readonly spec: DeploymentSpec;
  /** The fields that the change sets. See SpecChange. */
  readonly patch: object | null;
  readonly acceptedRisk?: string | null;
  /** The revision that was applied last. Null for a creation. */
  readonly applied: AppliedRevision | null;
  /** For a deletion or unadoption: which of these fields any revision has had. Otherwise empty. */
  readonly usedFields: readonly ('release' | 'files')[];
  /** UID of the Deployment that was seen last. Null if there is none. */
  readonly uid: string | null;
  /** UUID of this installation, created with its database. Written to the objects it creates. */
  readonly installation: string;
  /** Number of this lease, from 1, and its fencing token. A later lease has a higher number. */
  readonly attempt: number;
  readonly createdAt: Date;
  readonly traceparent: string | null;
};

export type LeaseOutcome =
  | { readonly kind: 'leased'; readonly revision: LeasedRevision }
  /** No open revision. */
  | { readonly kind: 'idle' }
  /** Another worker has the lease, or the revision waits for a retry. */
  | { readonly kind: 'waiting' }
  /** All attempts are used up, so it must become a dead letter. The worker holds the lease. */
  | {
      readonly kind: 'exhausted';
      readonly revision: LeasedRevision;
      /** Leases that only write the dead letter don't count as attempts. */
      readonly attempts: number;
      readonly lastError: RevisionError | null;
    };

/** Identifies a revision and its lease. */
export type Lease = Pick<
  LeasedRevision,
  'identifier' | 'namespace' | 'request' | 'revision' | 'attempt'
>;

export type FinishInput = {
  readonly lease: Lease;
  readonly outcome:
    | { readonly kind: 'success' }
    | {
        readonly kind: 'failure';
        readonly error: RevisionError;
        /** Also stores a dead letter, whose reason is the error's message. */
        readonly isDeadLetter: boolean;
      };
};

/** more: the identifier has another open revision. lost: another worker has the lease now. */
export type FinishOutcome =
  { readonly kind: 'finished'; readonly more: boolean } | { readonly kind: 'lost' };
