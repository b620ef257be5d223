/** What the endpoints for locks take and return. No answer has the ID of a session: it is a secret. */
import { type Static, Type } from 'typebox';
import { listQuery } from '../http/page.ts';
import {
  integer,
  nullableInteger,
  nullableText,
  nullableTimestamp,
  oneOf,
  reference,
  text,
  timestamp,
} from '../http/schemas/primitives.ts';
import type { Diagnosis } from '../overview/diagnosis.ts';

/** The lock manager's limit. */
export const keyBytesMax = 1_024;
/** The lock manager takes 1,024 bytes, which must also hold the user's ID. */
export const reasonBytesMax = 750;
/** A cursor is a key in base64. */
const cursorLengthMax = Math.ceil((keyBytesMax * 4) / 3);

/** A page of 200 locks stays below a few MB. */
export const holdersShownMax = 100;
export const waitersShownMax = 10;

const scopes = ['REGIONAL', 'GLOBAL'] as const;
export type ScopeName = (typeof scopes)[number];

const scopeSchema = oneOf(
  'REGIONAL: the locks of this region. GLOBAL: those of all regions.',
  scopes,
);
const scopeParameter = Type.Optional(
  Type.Unsafe<ScopeName>({ ...scopeSchema, default: 'REGIONAL' }),
);
const modes = ['exclusive', 'shared', 'semaphore'] as const;
const clientName = Type.String({ description: 'Chosen by the client. Can be empty.' });
const readAt = timestamp('When the lock manager answered. Answers are reused for 2 s.');

const { limit, cursor } = listQuery({}).properties;

export const locksQuery = Type.Object(
  {
    scope: scopeParameter,
    prefix: Type.Optional(text('Only keys that begin with this.', keyBytesMax)),
    waited: Type.Optional(Type.Boolean({ description: 'true: only locks with a queue.' })),
    limit,
    cursor: Type.Optional(Type.Unsafe<string>({ ...cursor, maxLength: cursorLengthMax })),
  },
  { additionalProperties: false },
);

export const clusterQuery = Type.Object({ scope: scopeParameter }, { additionalProperties: false });

const holderSchema = Type.Object(
  {
    clientName,
    token: Type.Integer({ description: 'The fencing token of this hold. Below 2^53.' }),
    permits: nullableInteger('For a semaphore: the permits that it holds.'),
    since: nullableTimestamp('It has held the lock since then, or longer. Null: unknown.'),
    sinceIsExact: Type.Boolean({ description: 'True if `since` is at most 2 min too late.' }),
    heldFor: nullableText('Such as `4 h 12 min`, `at least 4 h` or `less than 1 min`.'),
    summary: Type.String({ description: 'Such as `billing-7 #8841, 4 h 12 min`.' }),
  },
  { $id: 'LockHolder', description: 'A client that holds a lock.' },
);
export type LockHolder = Static<typeof holderSchema>;

const lockSchema = Type.Object(
  {
    key: Type.String(),
    mode: oneOf('How it is held.', modes),
    summary: Type.String({
      description: 'Such as `billing-7 #8841, 4 h 12 min`, `shared by 3` or `5 of 5 permits`.',
    }),
    permitsMax: nullableInteger('For a semaphore: all its permits.'),
    holderCount: Type.Integer(),
    holders: Type.Array(reference<LockHolder>('LockHolder'), {
      description: `The ${holdersShownMax} oldest holds.`,
    }),
    waiterCount: Type.Integer(),
    waiters: Type.Array(
      Type.Object({
        clientName,
        mode: oneOf('How it wants to hold the lock.', modes),
        permits: nullableInteger('For a semaphore: the permits that it asks for.'),
      }),
      { description: `The first ${waitersShownMax} of the queue.` },
    ),
  },
  { $id: 'Lock', description: 'A held lock, with its queue.' },
);
export type Lock = Static<typeof lockSchema>;

const lockListSchema = Type.Object(
  {
    items: Type.Array(reference<Lock>('Lock'), { description: 'Sorted by key.' }),
    nextCursor: nullableText(
      'To get the next page, send this as `cursor`, with the same filters. Null on the last page; earlier pages can be short or empty.',
    ),
    readAt,
  },
  { $id: 'LockList' },
);
export type LockList = Static<typeof lockListSchema>;

const nodeSchema = Type.Object(
  {
    name: Type.String({ description: 'Such as `lockmgr-0`; for GLOBAL, `us-east/lockmgr-0`.' }),
    state: oneOf(
      'behind: it lacks 1,000 entries or more. lost: it does not answer the leader, or without a leader, the API. waiting: it answers, but there is no leader. unknown: it is in another region, and no leader has told about it.',
      ['leading', 'following', 'behind', 'waiting', 'lost', 'unknown'],
    ),
    isVoter: Type.Boolean({ description: 'False while a new node gets the data.' }),
    logIndex: nullableInteger(
      'Up to which entry it has the log, which does not start at 0. Null: unknown.',
    ),
    entriesBehind: nullableInteger('Committed entries that it lacks; null: unknown.'),
    summary: Type.String({ description: 'Such as `leads` or `4,211 entries behind`.' }),
  },
  { $id: 'LockNode', description: 'A node of the lock manager.' },
);
export type LockNode = Static<typeof nodeSchema>;

const regionSchema = Type.Object(
  {
    name: Type.String(),
    state: oneOf('unknown: only a leader knows, and there is none.', [
      'available',
      'lost',
      'unknown',
    ]),
    summary: Type.String({ description: 'Such as `no answer: no other region may fail`.' }),
  },
  { $id: 'LockRegion', description: 'A region that takes part in GLOBAL locks.' },
);
export type LockRegion = Static<typeof regionSchema>;

const clusterSchema = Type.Object(
  {
    scope: scopeSchema,
    region: Type.String({ description: 'The region of the nodes that the API asks.' }),
    state: oneOf(
      'Only `working` grants locks. stopped: there are two groups for GLOBAL locks. off: there are no GLOBAL locks, because there are no other regions.',
      ['working', 'no-leader', 'stopped', 'off'],
    ),
    summary: Type.String({
      description: 'Such as `3 of 3 answer, 1 may fail`; for GLOBAL, `any region may fail`.',
    }),
    leader: nullableText('The name of the node that leads.'),
    mayFail: Type.Integer({ description: 'How many more nodes may fail; for GLOBAL, regions.' }),
    commitIndex: Type.Integer({ description: 'The newest entry that is known to be committed.' }),
    lockCount: Type.Integer({ description: 'Held locks.' }),
    waiterCount: Type.Integer({ description: 'Requests in all queues.' }),
    nodes: Type.Array(reference<LockNode>('LockNode'), {
      description: 'The leader, then by name.',
    }),
    regions: Type.Array(reference<LockRegion>('LockRegion'), { description: 'Only for GLOBAL.' }),
    problems: Type.Array(reference<Diagnosis>('Diagnosis')),
    readAt,
  },
  { $id: 'LockCluster', description: 'The nodes that keep the locks of one scope.' },
);
export type LockCluster = Static<typeof clusterSchema>;

const forceReleaseSchema = Type.Object(
  {
    scope: scopeSchema,
    key: text('The key of the lock.', keyBytesMax, 1),
    token: integer('The token of the hold to end.', 1, Number.MAX_SAFE_INTEGER),
    reason: Type.String({
      description: "Why. It is written to the audit trail, and to the lock manager's log.",
      maxLength: reasonBytesMax,
      pattern: '\\S',
      'x-form': 'a few words, such as billing-7 hangs',
    }),
  },
  {
    $id: 'ForceRelease',
    additionalProperties: false,
    examples: [{ scope: 'REGIONAL', key: 'invoice-42', token: 8841, reason: 'billing-7 hangs' }],
  },
);
export type ForceRelease = Static<typeof forceReleaseSchema>;

const forceReleasedSchema = Type.Object(
  { summary: Type.String({ description: 'Such as `Released invoice-42 #8841.`' }) },
  { $id: 'ForceReleased' },
);

export const lockSchemas = [
  holderSchema,
  lockSchema,
  lockListSchema,
  nodeSchema,
  regionSchema,
  clusterSchema,
  forceReleaseSchema,
  forceReleasedSchema,
];
