/** Plans a single check of a database, from fixed objects. */
import { fail, ok, unreachable } from '@windlass/base';
import { type Failure, type Read, toReadKey } from '../cluster/snapshot.ts';
import { toDatabase } from '../diagnosis/facts.test-support.ts';
import type { CheckInput, LeasedDatabase, LeasedOperation } from '../operations/steps/context.ts';
import {
  type ClusterObject,
  type DatabaseSpec,
  defaultSpec,
  type OperationType,
} from '../spec/index.ts';
import type { DatabaseUpdate, Plan, Write } from './plan.ts';
import { planCheck } from './plan-check.ts';

export const now = new Date('2027-01-04T12:00:00Z');
export const spec: DatabaseSpec = { ...defaultSpec, version: '17.2' };
export const metadata = {
  name: 'orders-x7k2p',
  namespace: 'default',
  uid: '1',
  resourceVersion: '7',
};
export const ready: ClusterObject = {
  metadata,
  spec: { deletionPolicy: 'Halt' },
  status: { phase: 'Ready' },
};

export function databaseWith(change: Partial<LeasedDatabase>): LeasedDatabase {
  const database = toDatabase({ namespace: metadata.namespace, spec, health: 'provisioning' });
  return { ...database, id: '1', driftPolicy: {}, archiveMark: null, ...change };
}

export function buildOperation(
  type: OperationType,
  change: Partial<LeasedOperation> = {},
): LeasedOperation {
  return {
    id: '2',
    type,
    change: {},
    removesData: false,
    origin: 'user',
    status: 'running',
    step: 'starting',
    reason: '',
    isSettled: false,
    isCancelled: false,
    failures: 0,
    createdBy: 'alice',
    createdAt: new Date(0),
    startedAt: null,
    deadline: new Date(now.getTime() + 3_600_000),
    timeLeftMs: null,
    code: null,
    parameters: {},
    lastStep: null,
    endedAt: null,
    ...change,
  };
}

/** By the plural name of their kind. Names and selectors are ignored. */
export type Objects = Readonly<Record<string, readonly ClusterObject[]>>;

type Checked = DatabaseUpdate & {
  /** Without the clock's writes, and the patches of annotations. */
  readonly writes: readonly string[];
  readonly reads: readonly string[];
  readonly created: readonly ClusterObject[];
  /** The last plan. */
  readonly plan: Plan;
};

type Options = Partial<CheckInput> & {
  /** The reads that fail, such as `list pods`. */
  readonly failures?: Readonly<Record<string, Failure['kind']>>;
  /** That of each dry run. */
  readonly rejection?: string;
  /** Of the operation that the resource's annotation names. */
  readonly markedStatus?: string;
};

export function check(
  database: LeasedDatabase,
  operation: LeasedOperation | null,
  objects: Objects,
  more: Options = {},
): Checked {
  const input: CheckInput = {
    database,
    operation,
    later: [],
    wasCreated: true,
    isLastPass: false,
    now,
    jitter: 0,
    newPassword: 'secret',
    userLabel: 'alice',
    backupSecret: { namespace: 'default', name: 'backups' },
    hasOtherInstallations: false,
    ...more,
  };
  const { plan, reads } = makePlan(input, objects, more);
  const early = plan.earlyStart && 'writes' in plan.earlyStart ? plan.earlyStart.writes : [];
  const writes = [...early, ...plan.writes].flatMap(describeWrite);
  const creations = plan.writes.flatMap((write) => (write.verb === 'create' ? [write] : []));
  const created = creations.map(({ manifest }) => manifest);
  if (plan.update !== null) return { ...plan.update, writes, reads, created, plan };
  const added = Object.fromEntries(
    creations.map(({ kind, manifest }) => [kind.plural, [manifest]]),
  );
  const next = check(database, operation, { ...objects, ...added }, more);
  return { ...next, writes: [...writes, ...next.writes], created: [...created, ...next.created] };
}

function makePlan(
  input: CheckInput,
  objects: Objects,
  { failures, markedStatus = 'done', rejection }: Options,
) {
  function toResult(read: Read) {
    if (read.verb === 'dry-run')
      return rejection ? fail({ kind: 'rejected' as const, message: rejection }) : ok(null);
    const kind = failures?.[describeRead(read)];
    return kind === undefined
      ? ok(answer(read, objects, markedStatus))
      : fail({ kind, message: kind });
  }
  const reads: Read[] = [];
  for (;;) {
    const snapshot = new Map(reads.map((read) => [toReadKey(read), toResult(read)]));
    const planned = planCheck(input, snapshot);
    if (planned.ok) return { plan: planned.value, reads: reads.map(describeRead) };
    reads.push(...planned.error);
  }
}

function answer(
  read: Exclude<Read, { verb: 'dry-run' }>,
  objects: Objects,
  markedStatus: string,
): unknown {
  switch (read.verb) {
    case 'get':
      return objects[read.kind.plural]?.[0] ?? null;
    case 'list':
    case 'list-metadata':
      return objects[read.kind.plural] ?? [];
    case 'serves':
      return read.kind.plural in objects;
    case 'log':
      return JSON.stringify({ level: 'error', error: 'no target backup found' });
    case 'get-namespace':
      return objects['namespaces']?.[0] ?? null;
    case 'is-namespace-deleted':
      return false;
    case 'get-operation':
      return { databaseId: '1', status: markedStatus, isSettled: true };
    case 'list-recorded':
      return [];
    default:
      return unreachable(read);
  }
}

function describeRead(read: Read): string {
  return 'kind' in read ? `${read.verb} ${read.kind.plural}` : read.verb;
}

function describeWrite(write: Write): readonly string[] {
  if (write.verb === 'set-clock') return [];
  if (write.verb === 'restart-users') return ['restart users'];
  if (write.verb === 'catch-up') return [write.verb];
  if (write.verb === 'json-patch') return write.operations.map(({ op, path }) => `${op} ${path}`);
  if (write.verb !== 'merge-patch') return [`${write.verb} ${write.kind.plural}`];
  const isClaim = write.kind.plural === 'persistentvolumeclaims';
  return isClaim ? [`patch claim ${write.object.metadata.name}`] : [];
}
