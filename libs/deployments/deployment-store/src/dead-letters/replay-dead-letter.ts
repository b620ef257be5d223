/** The two steps of a replay. The API calls them in one transaction, and checks the policy in between. */
import { isUuid, required } from '@windlass/base';
import {
  nextRequestState,
  Operation,
  type RequestType,
  rebaseSpec,
  type SpecChange,
} from '@windlass/deployment-model';
import { type Model, type Queryable } from '@windlass/postgres/sql';
import type { Actor, Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';
import { type LockedRequest, lockRequest } from '../requests/locked-request.ts';
import { openRevision, replayOperation } from '../requests/open-revision.ts';
import type { RequestRecord } from '../requests/requests.ts';
import { lettersWithNamespace } from './dead-letter-record.ts';

export type Replay = {
  readonly kind: 'replayable';
  /** ID of the dead letter. */
  readonly id: string;
  readonly locked: LockedRequest;
  readonly type: RequestType;
  readonly change: SpecChange;
};

/** `superseded`: the request has a newer revision. `closed`: it was already replayed or dropped. */
type NoReplay = { readonly kind: 'not-found' | 'superseded' | 'closed' };

export type ReplayOutcome =
  { readonly kind: 'replayed'; readonly request: RequestRecord } | NoReplay;

/**
 * Locks the dead letter and then its request, and returns the change that a replay would make. The
 * first lock ensures that a dead letter is replayed or dropped only once. The second one ensures
 * that no newer revision is accepted before the replay.
 */
export async function lockDeadLetter(
  tx: Queryable,
  scope: Scope,
  id: string,
): Promise<Replay | NoReplay> {
  if (!isUuid(id)) return { kind: 'not-found' };
  const [letter] = await tx.$queryRaw<LetterRow[]>`
    SELECT l.request_id AS "requestId", l.revision,
           l.replayed_revision IS NULL AND l.dropped_at IS NULL AS waiting, r.operation, r.patch
      FROM dead_letters l
      JOIN ${lettersWithNamespace} s ON s.id = l.id
      JOIN revisions r ON r.identifier = l.identifier AND r.revision = l.revision
     WHERE l.id = ${id} AND ${inScope('s', scope)}
       FOR NO KEY UPDATE OF l`;
  if (letter === undefined) return { kind: 'not-found' };
  if (!letter.waiting) return { kind: 'closed' };
  const locked = await lockRequest(tx, scope, { request: letter.requestId });
  if (locked === null) return { kind: 'not-found' };
  const { record, current, state } = locked;
  if (record.revision !== Number(letter.revision)) return { kind: 'superseded' };
  const event = { kind: 'accepted', operation: Operation.Replay, openRevisionsMax: 1 } as const;
  const next = nextRequestState(state, event);
  if (!next.ok) return { kind: 'superseded' };
  const { patch } = letter;
  const spec = rebaseSpec(current.spec, letter.operation, { spec: record.spec, patch });
  return { kind: 'replayable', id, locked, type: next.value.type, change: { spec, patch } };
}

/** Adds the revision, and closes the dead letter. */
export async function addReplay(
  tx: Queryable,
  { id, locked: { record }, type, change }: Replay,
  actor: Actor,
): Promise<ReplayOutcome> {
  const opened = await openRevision(tx, {
    request: record,
    type,
    operation: replayOperation(record),
    ...change,
    actor,
    action: 'dead-letter.replay',
    outcome: 'accepted',
    key: null,
    traceparent: null,
  });
  const request = required(opened, 'the identifier of a request that failed');
  // The replay continues the release, and doesn't start another one.
  const { identifier, revision } = request;
  const { release } = await tx.revision.findFirstOrThrow({
    where: { identifier, revision: record.revision },
  });
  if (release) await tx.revision.updateMany({ where: { identifier, revision }, data: { release } });
  await tx.deadLetter.update({ where: { id }, data: { replayedRevision: request.revision } });
  return { kind: 'replayed', request };
}

type LetterRow = Pick<Model.DeadLetter, 'requestId' | 'revision'> & {
  readonly operation: Operation;
  readonly waiting: boolean;
  readonly patch: object | null;
};
