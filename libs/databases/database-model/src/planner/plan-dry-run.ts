/**
 * Predicts whether the worker would reject the operations of a request. Pure.
 *
 * Each operation gets the checks and the first step that the worker would give it, and its write to
 * the operator becomes a server-side dry run. The cluster doesn't show the operations before it yet,
 * so their changes are carried along.
 */
import type { Result } from '@windlass/base';
import type { QuotaAmounts } from '@windlass/kube-model';
import {
  attempt,
  type Cluster,
  decideFrom,
  type Read,
  type Snapshot,
} from '../cluster/snapshot.ts';
import type { ClusterWrite, PatchOperation } from '../cluster/writes.ts';
import { describeRejectedWrite } from '../drivers/index.ts';
import type { Problem } from '../operations/operation-codes.ts';
import { checkBackupRequirements, toWriteProblem } from '../operations/steps/checks.ts';
import type {
  CheckInput,
  DatabaseContext,
  LeasedOperation,
  OperationContext,
} from '../operations/steps/context.ts';
import { readGrowth } from '../operations/steps/quotas.ts';
import { operationRules } from '../operations/types/index.ts';
import {
  applyChange,
  computeQuotaChange,
  isAppliedTo,
  isCreation,
  type OperationType,
} from '../spec/index.ts';
import { chooseOperator } from './choose-operator.ts';

export type DryRunInput = Pick<
  CheckInput,
  'database' | 'wasCreated' | 'now' | 'userLabel' | 'backupSecret'
> & {
  /** The operations that were already open, in order. */
  readonly earlier: readonly LeasedOperation[];
  readonly added: readonly LeasedOperation[];
  /** What the earlier documents of a file would add to the quotas' use. */
  readonly quotaIncreases: QuotaAmounts;
};

export type DryRunVerdict = {
  /** The first added operation that would fail. Null if none is known to. */
  readonly rejection: (Problem & { readonly operation: OperationType }) | null;
  /** What the database would use afterwards, minus what it uses now. Empty after a rejection. */
  readonly quotaChange: QuotaAmounts;
};

/** The database after some of the operations. */
type Projection = DatabaseContext & {
  /** What they would write to the resource. */
  readonly patch: readonly PatchOperation[];
};

const unknown: DryRunVerdict = { rejection: null, quotaChange: {} };

const workerOnly = {
  operation: null,
  later: [],
  isLastPass: false,
  jitter: 0,
  newPassword: '',
  // Skips `checkLostRecord`, because only the worker knows this. The API has a check of its own.
  hasOtherInstallations: true,
} as const;

/** Like `planCheck`. What depends on a read that has failed is skipped. */
export function planDryRun(
  input: DryRunInput,
  snapshot: Snapshot,
): Result<DryRunVerdict, readonly Read[]> {
  return decideFrom(snapshot, (cluster) => orElse(unknown, () => judgeAll(input, cluster)));
}

function judgeAll(input: DryRunInput, cluster: Cluster): DryRunVerdict {
  const { database, earlier, added } = input;
  const chosen = chooseOperator(database, cluster);
  if (!chosen.ok) return unknown;
  const resource = cluster.get(chosen.value.driver.resource, database.resourceName);
  let state: Projection = {
    ...input,
    ...workerOnly,
    ...chosen.value,
    cluster,
    resource,
    patch: [],
  };
  const changing = earlier.filter(({ change }) => Object.keys(change).length > 0);
  for (const operation of [...changing, ...added]) {
    const context = toContext(state, operation);
    const problem = findRejection(context);
    if (problem === null) state = project(state, context);
    else if (added.includes(operation))
      return { rejection: { ...problem, operation: operation.type }, quotaChange: {} };
  }
  const measure = () => computeQuotaChange(readGrowth(state, state.pending ?? {}));
  return { rejection: null, quotaChange: orElse({}, measure) };
}

function toContext(state: Projection, operation: LeasedOperation): OperationContext {
  const context: OperationContext = {
    ...state,
    cluster: withPatch(state.cluster, isSentAlone(operation) ? [] : state.patch),
    operation: { ...operation, step: 'starting' },
  };
  return orElse(context, () => {
    const completed = operationRules[operation.type].steps.complete(context);
    return completed.ok ? completed.value : context;
  });
}

/** CloudNativePG can reject a new image and new parameters in one write, but accepts them in two. */
function isSentAlone({ type }: LeasedOperation): boolean {
  return type === 'update';
}

/** A change may only be valid after an earlier one, such as larger buffers after more memory. */
function withPatch(cluster: Cluster, patch: readonly PatchOperation[]): Cluster {
  const extend = (write: ClusterWrite): ClusterWrite =>
    write.verb === 'json-patch' ? { ...write, operations: [...patch, ...write.operations] } : write;
  return { ...cluster, findRejection: (write) => cluster.findRejection(extend(write)) };
}

function findRejection(context: OperationContext): Problem | null {
  const { checks } = operationRules[context.operation.type];
  for (const check of [...checks, checkBackupRequirements, checkWrite]) {
    const problem = orElse(null, () => check(context));
    if (problem !== null) return problem;
  }
  return null;
}

function checkWrite(context: OperationContext): Problem | null {
  const write = findOperatorWrite(context);
  const rejection = write === null ? null : context.cluster.findRejection(write);
  return rejection === null ? null : toWriteProblem(context, describeRejectedWrite(rejection));
}

/** The first write of the resource, or of a request to the operator. Later ones build on its result. */
function findOperatorWrite(context: OperationContext): ClusterWrite | null {
  const { driver, operation, resource } = context;
  if (resource === null && !isCreation(operation.type)) return null;
  if (resource !== null && isAppliedTo(operation.change, driver.read(resource).spec)) return null;
  const { writes } = operationRules[operation.type].steps.submit(context);
  const kinds = [driver.resource.kind, driver.requests?.kind.kind];
  return writes.find(({ kind }) => kinds.includes(kind.kind)) ?? null;
}

function project(state: Projection, context: OperationContext): Projection {
  const { operation, spec } = context;
  const write = isSentAlone(operation) ? null : orElse(null, () => findOperatorWrite(context));
  return {
    ...state,
    spec: applyChange(spec, operation.change),
    pending: { ...state.pending, ...operation.change },
    patch: [...state.patch, ...(write?.verb === 'json-patch' ? write.operations : [])],
  };
}

function orElse<Value>(fallback: Value, decide: () => Value): Value {
  const decided = attempt(decide);
  return decided.ok ? decided.value : fallback;
}
