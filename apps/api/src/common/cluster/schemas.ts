/** Pods and Kubernetes events in responses. */
import { type Static, Type } from 'typebox';
import {
  nullableInteger,
  nullableText,
  nullableTimestamp,
  timestamp,
} from '../http/schemas/primitives.ts';

export const podsQuery = Type.Object(
  { usage: Type.Optional(Type.Boolean({ description: 'Adds the CPU and memory of containers.' })) },
  { additionalProperties: false },
);

const amounts = {
  used: nullableInteger('The latest measurement; null: unknown.'),
  request: nullableInteger('What is reserved; null: not set.'),
  limit: nullableInteger('The most that it may use; null: not set.'),
};

const podSchema = Type.Object(
  {
    name: Type.String(),
    revision: nullableInteger(
      'The last revision of the deployment that this pod belongs to. Null if it is unknown, and for databases.',
    ),
    phase: Type.String({ description: 'Pending, Running, Succeeded, Failed or Unknown.' }),
    ready: Type.Boolean(),
    isPrimary: Type.Optional(
      Type.Boolean({ description: 'Only for databases: the operator has labelled it as primary.' }),
    ),
    restarts: Type.Integer({ description: 'Restarts of all its containers.' }),
    image: Type.String(),
    node: nullableText('The node that it runs on; null until it is scheduled.'),
    podIp: nullableText('The IP address; null until it has one.'),
    reason: nullableText(
      'Why the pod is not running, such as CrashLoopBackOff or NodeNotResponding; null if it is.',
    ),
    message: nullableText('A human-readable description of the reason.'),
    containers: Type.Array(
      Type.Object({
        name: Type.String(),
        ready: Type.Boolean(),
        restarts: Type.Integer(),
        state: Type.String({ description: 'waiting, running, terminated or unknown.' }),
        reason: nullableText('Why it is in that state.'),
        message: nullableText(
          'A human-readable description of the reason. A termination message is only in the log.',
        ),
        exitCode: nullableInteger('Exit code of the last run; null: none.'),
        cpu: Type.Optional(Type.Object(amounts, { description: 'In thousandths of a core.' })),
        memory: Type.Optional(Type.Object(amounts, { description: 'In bytes.' })),
      }),
      { description: 'If the pod waits for an init container, that one comes first.' },
    ),
    initContainers: Type.Optional(
      Type.Array(Type.String(), {
        description: 'The names of all init containers, if it has any.',
      }),
    ),
    createdAt: timestamp('When it was created.'),
    deletedAt: nullableTimestamp('When its deletion was requested.'),
  },
  { $id: 'Pod', description: 'A pod of a deployment or database.' },
);
export type Pod = Static<typeof podSchema>;

const clusterEventSchema = Type.Object(
  {
    object: Type.Object(
      { kind: Type.String(), name: Type.String() },
      { description: 'The object that the event belongs to.' },
    ),
    type: Type.String({ description: 'Normal or Warning.' }),
    reason: Type.String(),
    message: Type.String(),
    count: Type.Integer({ description: 'How often it happened.' }),
    firstSeenAt: nullableTimestamp('When it first happened.'),
    lastSeenAt: nullableTimestamp('When it last happened.'),
  },
  { $id: 'ClusterEvent', description: 'A Kubernetes event related to a deployment or database.' },
);
export type ClusterEvent = Static<typeof clusterEventSchema>;

export const clusterSchemas = [
  podSchema,
  createSinglePageSchema('PodList', 'Pod', {
    note: Type.String({ description: 'Why the usage is unknown.' }),
  }),
  clusterEventSchema,
  createSinglePageSchema('ClusterEventList', 'ClusterEvent'),
];

/** The JSON Schema of an object, to which responses refer by its `$id`. */
type NamedObjectSchema = {
  readonly $id: string;
  readonly type: 'object';
  readonly required: readonly string[];
  readonly properties: Readonly<Record<string, object>>;
};

export function createSinglePageSchema(
  id: string,
  itemName: string,
  optional = {},
): NamedObjectSchema {
  return {
    $id: id,
    type: 'object',
    required: ['items', 'nextCursor'],
    properties: {
      items: { type: 'array', items: { $ref: `${itemName}#` } },
      nextCursor: { type: 'null', description: 'Always null, because there is only one page.' },
      ...optional,
    },
  };
}
