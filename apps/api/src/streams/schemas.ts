/** The response of GET /streams. */
import { type Static, Type } from 'typebox';
import {
  nullableInteger,
  nullableText,
  nullableTimestamp,
  oneOf,
  reference,
  timestamp,
} from '../http/schemas/primitives.ts';
import { type Diagnosis, diagnosisSchemas } from '../overview/diagnosis.ts';
import { workerStates } from './application.ts';

const shardFields = {
  id: Type.String({ description: 'Such as `shardId-000000000017`.' }),
  name: Type.String({ description: 'Such as `shard 17`.' }),
};

const lagFields = {
  lagSeconds: Type.Integer({
    description: 'How far it is behind. It keeps growing if the shard is stuck.',
  }),
  lagBeforeSeconds: nullableInteger('The same, 5 minutes ago; null: it has moved since then.'),
};

const workerSchema = Type.Object({
  name: Type.String(),
  state: oneOf(
    "unable: it runs, but can't read. failed: it ended with an error. silent: no message for 12 s.",
    workerStates,
  ),
  summary: Type.String({ description: 'Such as `silent for 12 s: its 10 shards are taken over`.' }),
  heardAt: timestamp('When its last message arrived.'),
  shards: Type.Array(
    Type.Object({
      ...shardFields,
      ...lagFields,
      lag: oneOf('seconds: up to 1 minute. minutes: up to 30. long: more.', [
        'seconds',
        'minutes',
        'long',
      ]),
    }),
    { description: 'Sorted by ID. Each shard has only one worker.' },
  ),
});

const behindSchema = Type.Object({
  ...shardFields,
  ...lagFields,
  worker: Type.String(),
  lostInSeconds: nullableInteger(
    'Until records expire, if no more are read; null: the retention is unknown.',
  ),
  error: nullableText('Why the last attempt to read or store it failed.'),
  summary: Type.String({
    description: 'Such as `shard 17 is 41 min behind and growing; records will be lost in 23 h`.',
  }),
});

const moveSchema = Type.Object({
  ...shardFields,
  at: timestamp('When it moved.'),
  from: nullableText('Null: it had no owner.'),
  to: nullableText('Null: it was released or lost.'),
  reason: Type.String({ description: 'Such as `balance`, `expired` or `not renewed in time`.' }),
});

const applicationSchema = Type.Object(
  {
    name: Type.String(),
    stream: Type.String({ description: 'The Kinesis stream that it reads.' }),
    summary: Type.String({ description: 'Such as `30 shards, 3 workers, at most 10 each`.' }),
    diagnosis: reference<Diagnosis>('Diagnosis'),
    shardCount: nullableInteger('Shards that can be read now; null: no worker knows yet.'),
    workerCount: Type.Integer({ description: 'Workers that send messages.' }),
    shardsPerWorkerMax: nullableInteger('The maximum that the workers have agreed on.'),
    retentionSeconds: nullableInteger('How long the stream keeps its records; null: unknown.'),
    workers: Type.Array(workerSchema, { description: 'Sorted by name.' }),
    otherWorkers: Type.Array(Type.String(), {
      description: "Workers that have leases, but that the API hasn't heard of, such as KCL's.",
    }),
    unread: Type.Array(Type.Object({ ...shardFields, since: timestamp('At least since then.') }), {
      description: 'Shards that nobody reads, sorted by ID.',
    }),
    behindCount: Type.Integer({ description: 'Shards that are more than a minute behind.' }),
    behind: Type.Array(behindSchema, { description: 'The worst 20 of them, the worst first.' }),
    moves: Type.Array(moveSchema, { description: 'The last 20, newest first.' }),
  },
  { $id: 'StreamApplication', description: 'The workers that read one stream together.' },
);
export type StreamApplication = Static<typeof applicationSchema>;

const streamsSchema = Type.Object(
  {
    state: oneOf(
      'starting: the API has only listened for some seconds, so workers can be missing. stale: it has no connection to NATS.',
      ['current', 'starting', 'stale'],
    ),
    summary: Type.String({ description: 'Such as `30 shards on 3 workers, 1 behind`.' }),
    asOf: nullableTimestamp('The time that all this describes; null: NATS was never reached.'),
    applications: Type.Array(reference<StreamApplication>('StreamApplication'), {
      description: 'Sorted by name.',
    }),
  },
  { $id: 'Streams', description: 'What the lease consumers of this region report.' },
);
export type Streams = Static<typeof streamsSchema>;

export const streamSchemas = [...diagnosisSchemas, applicationSchema, streamsSchema];
