/**
 * Plans the changes that make a stream match its definition. Pure.
 *
 * Limits only increase. A higher limit on the server stays, because lowering it would delete
 * messages, and an older version of an app must still be able to start. If a change would lose
 * messages or change the nature of the stream, it is a conflict that an admin must resolve.
 */
import { formatCount } from '@windlass/base';
import { DiscardPolicy, nanos, RetentionPolicy, StorageType, type StreamConfig } from 'nats';
import type { StreamDefinition } from './definitions.ts';

export type StreamPlan =
  | { readonly kind: 'unchanged'; readonly kept: readonly string[] }
  | {
      readonly kind: 'update';
      readonly config: StreamConfig;
      /** Fields that change, sorted. */
      readonly changes: readonly string[];
      /** Fields where the server's value is higher than requested, sorted. */
      readonly kept: readonly string[];
    }
  | { readonly kind: 'conflict'; readonly problems: readonly string[] };

/** For administrators, if a limit of NATS is too low. */
export function describeRequirements(definitions: readonly StreamDefinition[]): string {
  const sizes = definitions.map(({ maxBytes }) => Math.ceil(maxBytes / 2 ** 20));
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const replicas = Math.max(...definitions.map((each) => each.replicas));
  const streams = `${formatCount(sizes.length, 'stream')} of up to ${Math.max(...sizes)} MiB`;
  return `Windlass needs ${streams}, and ${total} MiB on each of ${formatCount(replicas, 'server')} (NATS_STREAM_REPLICAS)`;
}

/** Converts a definition to JetStream's format. */
export function toStreamConfig(definition: StreamDefinition): Partial<StreamConfig> {
  return {
    name: definition.name,
    description: definition.description,
    subjects: [...definition.subjects],
    retention: toRetentionPolicy(definition),
    discard: toDiscardPolicy(definition),
    storage: StorageType.File,
    max_age: nanos(definition.maxAgeMs),
    max_bytes: definition.maxBytes,
    max_msg_size: definition.maxMessageBytes,
    max_msgs: -1,
    max_msgs_per_subject: definition.messagesPerSubjectMax ?? -1,
    duplicate_window: nanos(definition.duplicateWindowMs),
    num_replicas: definition.replicas,
    ...(definition.atomicBatches === true ? atomicBatches : {}),
  };
}

/** The client library's types don't have this field yet. */
const atomicBatches: object = { allow_atomic: true };

/** Reads `allow_atomic` (NATS 2.12), which the client's types lack. */
export function allowsAtomicBatches(config: StreamConfig): boolean {
  return Reflect.get(config, 'allow_atomic') === true;
}

/** Compares the current configuration with the definition. */
export function planStream(definition: StreamDefinition, current: StreamConfig): StreamPlan {
  const problems = findConflicts(definition, current);
  if (problems.length > 0) return { kind: 'conflict', problems };
  const changes: Partial<StreamConfig> = {};
  const kept: string[] = [];
  const missing = definition.subjects.filter((subject) => !current.subjects.includes(subject));
  if (missing.length > 0) changes.subjects = [...current.subjects, ...missing];
  if (current.subjects.length + missing.length > definition.subjects.length) kept.push('subjects');
  if (current.description !== definition.description) changes.description = definition.description;
  if (definition.atomicBatches === true && !allowsAtomicBatches(current)) {
    Object.assign(changes, atomicBatches);
  }
  for (const { field, desired, unlimited } of listBounds(definition)) {
    const present = current[field];
    const isEnough = present === unlimited || (desired !== unlimited && present >= desired);
    // Batches are fenced, so a longer window would only delay a replay.
    const isExact = field === 'duplicate_window' && definition.atomicBatches === true;
    if (isExact ? present !== desired : !isEnough) changes[field] = desired;
    else if (present !== desired) kept.push(field);
  }
  const names = Object.keys(changes).sort();
  if (names.length === 0) return { kind: 'unchanged', kept: kept.sort() };
  return { kind: 'update', config: { ...current, ...changes }, changes: names, kept: kept.sort() };
}

type Bound = {
  readonly field:
    | 'duplicate_window'
    | 'max_age'
    | 'max_bytes'
    | 'max_msg_size'
    | 'max_msgs'
    | 'num_replicas';
  readonly desired: number;
  /** The value that means "no limit". Null if there is none. */
  readonly unlimited: number | null;
};

function listBounds(definition: StreamDefinition): readonly Bound[] {
  return [
    { field: 'max_age', desired: nanos(definition.maxAgeMs), unlimited: 0 },
    { field: 'max_bytes', desired: definition.maxBytes, unlimited: -1 },
    { field: 'max_msg_size', desired: definition.maxMessageBytes, unlimited: -1 },
    { field: 'max_msgs', desired: -1, unlimited: -1 },
    { field: 'duplicate_window', desired: nanos(definition.duplicateWindowMs), unlimited: null },
    { field: 'num_replicas', desired: definition.replicas, unlimited: null },
  ];
}

function findConflicts(definition: StreamDefinition, current: StreamConfig): readonly string[] {
  const pairs: readonly (readonly [string, unknown, unknown])[] = [
    ['retention', current.retention, toRetentionPolicy(definition)],
    ['storage', current.storage, StorageType.File],
    ['discard', current.discard, toDiscardPolicy(definition)],
    ['max_msgs_per_subject', current.max_msgs_per_subject, definition.messagesPerSubjectMax ?? -1],
  ];
  return pairs
    .filter(([, present, desired]) => present !== desired)
    .map(([field, present, desired]) => `${field} is ${String(present)}, not ${String(desired)}`);
}

function toRetentionPolicy(definition: StreamDefinition): RetentionPolicy {
  return definition.retention === 'limits' ? RetentionPolicy.Limits : RetentionPolicy.Workqueue;
}

function toDiscardPolicy(definition: StreamDefinition): DiscardPolicy {
  return definition.discard === 'old' ? DiscardPolicy.Old : DiscardPolicy.New;
}
