/** Dead letters in responses, and the result of a replay. */

import { getReplayRole } from '@windlass/deployment-model';
import type { DeadLetterRecord } from '@windlass/deployment-store';
import { teamRoles } from '@windlass/team-model';
import { type Static, Type } from 'typebox';
import type { CallerTeams } from '../../common/http/caller.ts';
import { pageSchema } from '../../common/http/page.ts';
import {
  nullableInteger,
  nullableText,
  nullableTimestamp,
  oneOf,
  timestamp,
} from '../../common/http/schemas/primitives.ts';

const deadLetterSchema = Type.Object(
  {
    id: Type.String(),
    userId: Type.String({ description: 'The user who created the deployment.' }),
    namespace: Type.String({ description: 'The namespace of the deployment.' }),
    team: nullableText('The team of the deployment; null: none.'),
    identifier: Type.String({ description: 'The deployment.' }),
    requestId: Type.String({ description: 'The ID of the request.' }),
    revision: Type.Integer({ description: 'The revision that failed.' }),
    reason: Type.String({ description: 'Why it failed.' }),
    attempts: Type.Integer({ description: 'The number of attempts.' }),
    createdAt: timestamp('When it became a dead letter.'),
    replayable: Type.Boolean({ description: 'Whether it can be replayed now.' }),
    replayMessage: Type.String({
      description: 'The same as text, with the reason, such as `a newer revision exists`.',
    }),
    replayRole: oneOf('The role that a replay needs: that of the original change.', teamRoles),
    replayedRevision: nullableInteger('The revision that a replay has created.'),
    droppedAt: nullableTimestamp('When it was dropped.'),
  },
  { $id: 'DeadLetter', description: 'Work that failed after all retries.' },
);
type DeadLetter = Static<typeof deadLetterSchema>;

const deadLetterListSchema = pageSchema<DeadLetter>('DeadLetterList', 'DeadLetter');

export function presentDeadLetter(record: DeadLetterRecord, teams: CallerTeams): DeadLetter {
  return {
    id: record.id,
    userId: record.userId,
    namespace: record.namespace,
    team: teams.findTeam(record.namespace),
    identifier: record.identifier,
    requestId: record.request,
    revision: record.revision,
    reason: record.reason,
    attempts: record.attempts,
    createdAt: record.createdAt.toISOString(),
    replayable: record.isReplayable,
    replayMessage: describeReplay(record),
    replayRole: getReplayRole(record.operation),
    replayedRevision: record.replayedRevision,
    droppedAt: record.droppedAt?.toISOString() ?? null,
  };
}

function describeReplay(record: DeadLetterRecord): string {
  if (record.replayedRevision !== null) return `replayed as revision ${record.replayedRevision}`;
  if (record.droppedAt !== null) return 'dropped';
  return record.isReplayable ? 'can be replayed' : 'a newer revision exists';
}

const replayAllSchema = Type.Object(
  {
    replayed: Type.Integer({
      description: 'Dead letters that were replayed. Their requests are CREATED again.',
    }),
    superseded: Type.Integer({ description: 'Not replayed, because there is a newer revision.' }),
    ended: Type.Integer({
      description: 'Not replayed, because they were already replayed or dropped.',
    }),
    rejected: Type.Integer({
      description:
        'Not replayed, because they are no longer allowed, or need a higher role. Replay one individually to see why.',
    }),
    notFound: Type.Integer({ description: 'IDs for which the caller has no dead letter.' }),
    more: Type.Boolean({ description: 'True if there may be more. Call it again for the rest.' }),
  },
  { $id: 'ReplayCounts', description: 'The results of a replay, by number of dead letters.' },
);
export type ReplayCounts = Static<typeof replayAllSchema>;

export const deadLetterSchemas = [deadLetterSchema, deadLetterListSchema, replayAllSchema];
