/** The requests and responses for locks. No response contains a session ID, which is a secret. */
import type { Diagnosis } from '@windlass/diagnosis';
import {
  holdersShownMax,
  type Lock,
  type LockCluster,
  type ScopeName,
  waitersShownMax,
} from '@windlass/lock-status';
import { type Static, Type } from 'typebox';
import { listQuery } from '../common/http/page.ts';
import { schemaFor } from '../common/http/schemas/diagnosis.ts';
import {
  integer,
  nullableInteger,
  nullableText,
  nullableTimestamp,
  oneOf,
  reference,
  text,
  timestamp,
} from '../common/http/schemas/primitives.ts';

/** The lock manager's limit. */
export const keyBytesMax = 1_024;
/** The lock manager accepts 1,024 bytes, including the user's ID. */
export const reasonBytesMax = 750;
/** A cursor is a key in base64. */
const cursorLengthMax = Math.ceil((keyBytesMax * 4) / 3);

const scopes = ['REGIONAL', 'GLOBAL'] as const;

const scopeSchema = oneOf(
  'REGIONAL: the locks of this region. GLOBAL: those of all regions.',
  scopes,
);
const scopeParameter = Type.Optional(
  Type.Unsafe<ScopeName>({ ...scopeSchema, default: 'REGIONAL' }),
);
const modes = ['exclusive', 'shared', 'semaphore'] as const;
const clientName = Type.String({ description: 'Chosen by the client. Can be empty.' });
const identity = nullableText(
  'Verified by the lock manager, such as `system:serviceaccount:shop:web`. Null: not authenticated.',
);
const readAt = timestamp('When the lock manager responded. Responses are cached for 2 s.');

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
    identity,
    token: Type.Integer({ description: 'The fencing token of this hold. Below 2^53.' }),
    permits: nullableInteger('For a semaphore: the permits that it holds.'),
    since: nullableTimestamp('It has held the lock since then, or longer. Null: unknown.'),
    sinceIsExact: Type.Boolean({ description: 'True if `since` is at most 2 min too late.' }),
    heldFor: nullableText('Such as `4 h 12 min`, `at least 4 h` or `less than 1 min`.'),
    summary: Type.String({ description: 'Such as `billing-7 #8841, 4 h 12 min`.' }),
  },
  { $id: 'LockHolder', description: 'A client that holds a lock.' },
);

const lockSchema = schemaFor<Lock>()(
  Type.Object(
    {
      key: Type.String(),
      mode: oneOf('How it is held.', modes),
      summary: Type.String({
        description: 'Such as `billing-7 #8841, 4 h 12 min`, `shared by 3` or `5 of 5 permits`.',
      }),
      permitsMax: nullableInteger('For a semaphore: the total number of permits.'),
      holderCount: Type.Integer(),
      holders: Type.Array(reference<Static<typeof holderSchema>>('LockHolder'), {
        description: `The ${holdersShownMax} oldest holds.`,
      }),
      waiterCount: Type.Integer(),
      waiters: Type.Array(
        Type.Object({
          clientName,
          identity,
          mode: oneOf('The requested mode.', modes),
          permits: nullableInteger('For a semaphore: the requested permits.'),
        }),
        { description: `The first ${waitersShownMax} of the queue.` },
      ),
    },
    { $id: 'Lock', description: 'A held lock, with its queue.' },
  ),
);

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
      'behind: it lags by 1,000 entries or more. lost: the leader cannot reach it (without a leader: the API). waiting: it is up, but there is no leader. unknown: it is in another region, and no leader has reported on it.',
      ['leading', 'following', 'behind', 'waiting', 'lost', 'unknown'],
    ),
    isVoter: Type.Boolean({ description: 'False while a new node is catching up.' }),
    kubernetesNode: nullableText('The Kubernetes node that it runs on. Null: none, or unknown.'),
    logIndex: nullableInteger(
      'The index of its last log entry. The log does not start at 0. Null: unknown.',
    ),
    entriesBehind: nullableInteger('Committed entries that it lacks; null: unknown.'),
    lastSeenAt: nullableTimestamp('When it was last up. Null: not since the API started.'),
    summary: Type.String({ description: 'Such as `leader` or `4,211 entries behind`.' }),
  },
  { $id: 'LockNode', description: 'A node of the lock manager.' },
);

const regionSchema = Type.Object(
  {
    name: Type.String(),
    state: oneOf('unknown: only a leader knows, and there is none.', [
      'available',
      'lost',
      'unknown',
    ]),
    summary: Type.String({ description: 'Such as `unreachable`.' }),
  },
  { $id: 'LockRegion', description: 'A region that takes part in GLOBAL locks.' },
);

const clusterSchema = schemaFor<LockCluster>()(
  Type.Object(
    {
      scope: scopeSchema,
      region: Type.String({ description: 'The region of the nodes that the API is connected to.' }),
      state: oneOf(
        'Only `working` grants locks. stopped: there are two groups for GLOBAL locks. off: there are no GLOBAL locks, because there are no other regions.',
        ['working', 'no-leader', 'stopped', 'off'],
      ),
      summary: Type.String({
        description: 'Such as `3 of 3 nodes are up. The cluster can tolerate 1 failure.`',
      }),
      tenants: Type.Array(Type.String(), {
        description: 'The namespaces of this region whose teams have these locks. `*` means all.',
      }),
      enforcesTenants: Type.Boolean({
        description: 'True if clients need a token, and keys belong to namespaces.',
      }),
      leader: nullableText('The name of the leader.'),
      mayFail: Type.Integer({
        description:
          'How many more failures it can tolerate. Nodes on the same Kubernetes node fail together. For GLOBAL: region failures, but 0 if a shared Kubernetes node could stop it.',
      }),
      sharedKubernetesNodes: Type.Array(Type.String(), {
        description:
          'Kubernetes nodes with several voters, whose loss would stop all grants. Empty if the lock manager allows this.',
      }),
      term: Type.Integer({ description: 'The Raft term. Each election raises it.' }),
      commitIndex: Type.Integer({ description: 'The newest entry that is known to be committed.' }),
      lockCount: Type.Integer({ description: 'Held locks.' }),
      waiterCount: Type.Integer({ description: 'Requests in all queues.' }),
      nodes: Type.Array(reference<Static<typeof nodeSchema>>('LockNode'), {
        description: 'The leader, then by name.',
      }),
      regions: Type.Array(reference<Static<typeof regionSchema>>('LockRegion'), {
        description: 'Only for GLOBAL.',
      }),
      problems: Type.Array(reference<Diagnosis>('Diagnosis')),
      readAt,
    },
    { $id: 'LockCluster', description: 'The nodes that manage the locks of one scope.' },
  ),
);

const forceReleaseSchema = Type.Object(
  {
    scope: scopeSchema,
    key: text('The key of the lock.', keyBytesMax, 1),
    token: integer('The fencing token of the holder.', 1, Number.MAX_SAFE_INTEGER),
    reason: Type.String({
      description: "The reason. It is written to the audit trail, and to the lock manager's log.",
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
