/** Makes the reads that the planner asks for, until it has a plan. Nothing here decides or writes. */

import { AssertionError, type Clock, fail, ok, type Result, unreachable } from '@windlass/base';
import {
  type CheckInput,
  type Failure,
  type LogSource,
  type Plan,
  planCheck,
  type Read,
  toReadKey,
} from '@windlass/database-model/planner';
import type { DatabaseStore } from '@windlass/database-store';
import { findNamespace, findObject, isDenied, KubeError, logBytesMax } from '@windlass/kube';
import type { Cluster } from '../cluster.ts';
import { isNamespaceDeleted } from '../deleted-namespaces.ts';
import { sendDryRun, toFailure } from './execute-plan.ts';

export type ReadDeps = Cluster & {
  readonly store: Pick<DatabaseStore, 'getOperation' | 'readResourceOwners'>;
  readonly clock: Clock;
};

/** Only a bug reaches this. A `grow` needs the most rounds: about ten, and one for each volume claim. */
const roundsMax = 200;

/** A node that doesn't respond must not use up the lease of the database. */
const logDeadlineMs = 5_000;

export async function makePlan(deps: ReadDeps, input: CheckInput): Promise<Plan> {
  const snapshot = new Map<string, Result<unknown, Failure>>();
  for (let round = 1; round <= roundsMax; round += 1) {
    const planned = planCheck(input, snapshot);
    if (planned.ok) return planned.value;
    const reading = planned.error.map(async (read) => {
      snapshot.set(toReadKey(read), await attemptRead(deps, input.database.namespace, read));
    });
    await Promise.all(reading);
  }
  throw new AssertionError(`the planner has asked for more reads ${roundsMax} times`);
}

/** The planner decides what a failure of Kubernetes means. A failure of PostgreSQL is thrown. */
async function attemptRead(
  deps: ReadDeps,
  namespace: string,
  read: Read,
): Promise<Result<unknown, Failure>> {
  try {
    return ok(await sendRead(deps, namespace, read));
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    return fail(toFailure(error));
  }
}

async function sendRead(deps: ReadDeps, namespace: string, read: Read): Promise<unknown> {
  const { kube, signal, store } = deps;
  switch (read.verb) {
    case 'get':
      return findObject(kube, read.kind, { namespace, name: read.name, signal });
    case 'list':
    case 'list-metadata': {
      const { verb, kind, ...selector } = read;
      const options = { ...selector, namespace: kind.namespaced ? namespace : null, signal };
      if (verb === 'list-metadata') return kube.listMetadata(kind, options);
      return (await kube.listAll(kind, options)).items;
    }
    case 'serves':
      return kube.serves(read.kind, read.scope === 'cluster' ? { signal } : { namespace, signal });
    case 'log':
      return readLog(deps, namespace, read.source);
    case 'dry-run':
      return sendDryRun(deps, read.write);
    case 'get-namespace':
      return findNamespace(kube, { namespace, signal });
    case 'is-namespace-deleted':
      return isNamespaceDeleted(kube, { namespace, signal });
    case 'get-operation':
      return store.getOperation({ userId: null }, read.id);
    case 'list-recorded':
      return [...(await store.readResourceOwners(namespace, read.resourceNames)).keys()];
    default:
      return unreachable(read);
  }
}

async function readLog(
  { clock, kube, signal }: ReadDeps,
  namespace: string,
  source: LogSource,
): Promise<string> {
  const { container, pod } = source;
  const lines =
    'since' in source
      ? { sinceSeconds: toSeconds(clock.nowMs() - source.since.getTime()) + 1, keepsStart: true }
      : { tailLines: source.tailLines };
  const limits = { ...lines, limitBytes: logBytesMax, deadlineMs: logDeadlineMs };
  try {
    const name = pod.metadata.name ?? '';
    return (await kube.podLogs({ namespace, name, container, ...limits, signal })).text;
  } catch (error) {
    // The pod is starting or gone, or its node is unreachable. An empty log confirms nothing.
    if (error instanceof KubeError && !isDenied(error)) return '';
    throw error;
  }
}

/** Rounded up, and at least 1. */
function toSeconds(ms: number): number {
  return Math.max(1, Math.ceil(ms / 1_000));
}
