/** Creates a new revision from a dead letter. */
import { isUuid, required } from '@windlass/base';
import { nextRequestState, Operation, rebasedSpec } from '@windlass/deployment-model';
import type { Actor, Postgres, Scope } from '@windlass/postgres';
import {
  inScope,
  type Model,
  type Queryable,
  queryOne,
  retryRaces,
  scopeValues,
} from '@windlass/postgres/sql';
import { lockRequest, toCurrentRequest } from '../requests/locked-request.ts';
import { openRevision, replayOperation } from '../requests/open-revision.ts';
import { lettersWithNamespace } from './dead-letter-record.ts';
import type { AdmitReplay, ReplayOutcome } from './dead-letters.ts';

export async function replayDeadLetter(
  { prisma }: Postgres,
  scope: Scope,
  id: string,
  actor: Actor,
  admit: AdmitReplay,
): Promise<ReplayOutcome> {
  if (!isUuid(id)) return { kind: 'not-found' };
  return retryRaces(() => prisma.$transaction((client) => replay(client, scope, id, actor, admit)));
}

async function replay(
  client: Queryable,
  scope: Scope,
  id: string,
  actor: Actor,
  admit: AdmitReplay,
): Promise<ReplayOutcome> {
  const letter = await queryOne<LetterRow>(client, lockLetterStatement, ...scopeValues(scope), id);
  if (letter === null) return { kind: 'not-found' };
  if (!letter.waiting) return { kind: 'already-ended' };
  if (letter.requestId === null) return { kind: 'not-replayable' };
  const locked = await lockRequest(client, scope, { request: letter.requestId });
  if (locked === null) return { kind: 'not-found' };
  if (locked.record.revision !== Number(letter.revision)) return { kind: 'superseded' };
  const moved = nextRequestState(locked.state, {
    kind: 'accepted',
    operation: Operation.Replay,
    openRevisionsMax: 1,
  });
  if (!moved.ok) return { kind: 'superseded' };
  const { patch } = letter;
  const spec = rebasedSpec(locked.base, letter.operation, { spec: locked.record.spec, patch });
  const error = await admit(toCurrentRequest(locked), { spec, patch }, client);
  if (error !== null) return { kind: 'rejected', error };
  const opened = await openRevision(client, {
    request: locked.record,
    type: moved.value.type,
    operation: replayOperation(locked.record),
    spec,
    patch,
    actor,
    action: 'dead-letter.replay',
    outcome: 'accepted',
    key: null,
    traceparent: null,
  });
  const request = required(opened, 'the identifier of a request that failed');
  await client.deadLetter.update({ where: { id }, data: { replayedRevision: request.revision } });
  return { kind: 'replayed', request };
}

type LetterRow = Pick<Model.DeadLetter, 'requestId' | 'revision'> &
  Pick<Model.Revision, 'operation'> & { readonly waiting: boolean; readonly patch: object | null };

const lockLetterStatement = `
SELECT l.request_id AS "requestId", l.revision,
       l.replayed_revision IS NULL AND l.dropped_at IS NULL AS waiting, r.operation, r.patch
  FROM dead_letters l
  JOIN ${lettersWithNamespace} s ON s.id = l.id
  LEFT JOIN revisions r ON r.identifier = l.identifier AND r.revision = l.revision
 WHERE l.id = $4 AND ${inScope('s')}
   FOR NO KEY UPDATE OF l`;
