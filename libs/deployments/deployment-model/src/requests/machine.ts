/**
 * The states of a request. PostgreSQL stores the state in one row. The store calls `nextRequestState` to get the new state.
 *
 * ```
 *            accepted(CREATE)            revision-succeeded (none left open)
 *   (none) ───────────────────▶ CREATED ───────────────────────────────────▶ SUCCESS
 *                                ▲  ▲ │                                        │  │
 *              accepted(other) ──┘  │ │ revision-failed, revision-dead-lettered│  │
 *                   (queues)        │ ▼        (none left open)                │  │
 *                                   │ FAILURE, FAILURE + deadLettered          │  │
 *                                   ├──┘ accepted(other; REPLAY only           │  │
 *                                   │    if deadLettered)                      │  │
 *                                   ├── accepted(other), not while type DELETE ┘  │
 *                                   └── reopened ─────────────────────────────────┘
 * ```
 *
 * The revisions of a request finish in the order in which they were accepted. So when the last open one finishes, it is
 * the newest, and its result is the result of the request.
 */
import { assert, fail, ok, type Result, unreachable } from '@windlass/base';
import { operationProperties } from './operations.ts';
import { Operation, RequestStatus, RequestType } from './types.ts';

export type RequestState = {
  readonly type: RequestType;
  readonly status: RequestStatus;
  /** The newest revision failed after all retries, and can be replayed. Invariant: only with FAILURE. */
  readonly deadLettered: boolean;
  /** Accepted revisions that haven't finished. Invariant: 0 if and only if the status isn't CREATED. */
  readonly openRevisions: number;
};

export type RequestEvent =
  /** The user requests an operation. openRevisionsMax limits the queue of a request, at least 1. */
  | {
      readonly kind: 'accepted';
      readonly operation: Operation;
      readonly openRevisionsMax: number;
    }
  /** The oldest open revision was applied. */
  | { readonly kind: 'revision-succeeded' }
  /** The oldest open revision has failed with a permanent error. */
  | { readonly kind: 'revision-failed' }
  /** The oldest open revision has failed after all its retries. */
  | { readonly kind: 'revision-dead-lettered' }
  /** The cluster has an older state than the newest revision, although this was already applied. */
  | { readonly kind: 'reopened' }
  /** The user drops the dead letter of the newest revision. */
  | { readonly kind: 'dead-letter-dropped' };

/** Why an event isn't possible now. Users and the cluster can cause events at the wrong time. */
export type RequestRejection =
  /** There is no request yet. */
  | { readonly reason: 'absent' }
  /** CREATE, but the request already exists. */
  | { readonly reason: 'exists' }
  /** A change of something that is deleted or being deleted. */
  | { readonly reason: 'deleting' }
  | { readonly reason: 'queue-full'; readonly limit: number }
  /** A replay or a drop, but the newest revision isn't in the dead letters. */
  | { readonly reason: 'not-dead-lettered' }
  /** Reopened while a revision is open. That revision will correct the cluster anyway. */
  | { readonly reason: 'already-open' }
  /** Reopened after a failure. It is normal that the cluster then has the older state. */
  | { readonly reason: 'failed' };

/**
 * The state after an event, or why the event isn't possible now. State null: there is no request yet.
 *
 * @throws AssertionError if a revision finishes while none is open. Only Windlass finishes revisions, so this is a bug.
 */
export function nextRequestState(
  state: RequestState | null,
  event: RequestEvent,
): Result<RequestState, RequestRejection> {
  if (state !== null) assertInvariants(state);
  switch (event.kind) {
    case 'accepted':
      return accept(state, event.operation, event.openRevisionsMax);
    case 'revision-succeeded':
      return ok(finishRevision(state, RequestStatus.Success, false));
    case 'revision-failed':
      return ok(finishRevision(state, RequestStatus.Failure, false));
    case 'revision-dead-lettered':
      return ok(finishRevision(state, RequestStatus.Failure, true));
    case 'reopened':
      return reopen(state);
    case 'dead-letter-dropped':
      if (state === null) return fail({ reason: 'absent' });
      return state.deadLettered
        ? ok({ ...state, deadLettered: false })
        : fail({ reason: 'not-dead-lettered' });
    default:
      return unreachable(event);
  }
}

function accept(
  state: RequestState | null,
  operation: Operation,
  openRevisionsMax: number,
): Result<RequestState, RequestRejection> {
  assert(openRevisionsMax >= 1, 'openRevisionsMax must be at least 1');
  if (state === null) {
    return operationProperties[operation].isCreation
      ? ok(opened(RequestType.Create, 1))
      : fail({ reason: 'absent' });
  }
  if (operation === Operation.Create) return fail({ reason: 'exists' });
  if (operation === Operation.Replay && !state.deadLettered) {
    return fail({ reason: 'not-dead-lettered' });
  }
  if (isDeleted(state)) return fail({ reason: 'deleting' });
  if (state.openRevisions >= openRevisionsMax) {
    return fail({ reason: 'queue-full', limit: openRevisionsMax });
  }
  return ok(opened(operationType(operation, state.type), state.openRevisions + 1));
}

/** Also true while the deletion is in progress. After a failed one, the deployment still exists. */
export function isDeleted({ type, status }: Pick<RequestState, 'type' | 'status'>): boolean {
  return type === RequestType.Delete && status !== RequestStatus.Failure;
}

function reopen(state: RequestState | null): Result<RequestState, RequestRejection> {
  if (state === null) return fail({ reason: 'absent' });
  switch (state.status) {
    case RequestStatus.Created:
      return fail({ reason: 'already-open' });
    case RequestStatus.Failure:
      return fail({ reason: 'failed' });
    case RequestStatus.Success:
      return ok(opened(state.type, 1));
    default:
      return unreachable(state.status);
  }
}

function opened(type: RequestType, openRevisions: number): RequestState {
  return { type, status: RequestStatus.Created, deadLettered: false, openRevisions };
}

function finishRevision(
  state: RequestState | null,
  status: RequestStatus,
  deadLettered: boolean,
): RequestState {
  assert(state !== null && state.openRevisions > 0, 'a revision finished while none was open');
  const openRevisions = state.openRevisions - 1;
  return openRevisions === 0
    ? { type: state.type, status, deadLettered, openRevisions }
    : { ...state, openRevisions };
}

function assertInvariants(state: RequestState): void {
  const open = state.status === RequestStatus.Created;
  assert(open === state.openRevisions > 0, 'a request is CREATED exactly while a revision is open');
  assert(
    !state.deadLettered || state.status === RequestStatus.Failure,
    'only a FAILURE is dead-lettered',
  );
}

/**
 * The type of a request after an operation. All changes of the spec are an UPDATE. A replay keeps the
 * previous type.
 */
export function operationType(operation: Operation, previousType: RequestType): RequestType {
  if (operation === Operation.Replay) return previousType;
  const { isCreation, isRemoval } = operationProperties[operation];
  if (isCreation) return RequestType.Create;
  return isRemoval ? RequestType.Delete : RequestType.Update;
}
