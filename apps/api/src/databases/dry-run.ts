/**
 * The part of a dry run that needs the cluster. It runs after the request's transaction was rolled
 * back, so no row is locked while the cluster responds. `planDryRun` decides, and this file reads.
 */
import { AssertionError, fail, ok, type Result } from '@windlass/base';
import { parseSecretReference } from '@windlass/database-model';
import {
  type ClusterWrite,
  type DryRunInput,
  type DryRunVerdict,
  type Failure,
  planDryRun,
  type Read,
  toReadKey,
} from '@windlass/database-model/planner';
import { type AcceptedPut, hasBeenCreated } from '@windlass/database-store';
import {
  type CallOptions,
  classifyKubeError,
  fieldManager,
  findNamespace,
  findObject,
  isDenied,
  type KubeClient,
  KubeError,
  toUserLabel,
} from '@windlass/kube';
import { clusterDeadlineMs } from '../common/cluster/connection.ts';
import { takeDryRunSlot } from '../common/http/dry-run.ts';
import type { Command } from '../common/use-cases/command.ts';
import type { DatabaseDeps } from './dependencies.ts';
import type { DatabaseDryRun } from './schemas/put.ts';

type ClusterDryRun = Pick<DatabaseDryRun, 'valid' | 'problems' | 'warnings'>;

type Reader = {
  readonly kube: KubeClient;
  readonly namespace: string;
  readonly options: CallOptions;
};

/** Only a bug reaches this. A `grow` needs a round for each volume claim. */
const roundsMax = 200;

/** For all reads together. With the API's earlier reads, it stays below the clients' 30 s. */
const dryRunDeadlineMs = 20_000;

/** The API has fewer permissions than the worker, and makes only some of its reads. */
const hidden = fail<Failure>({ kind: 'hidden', message: "The API can't read this." });

/**
 * An outage only causes a warning, because the real request would be accepted.
 *
 * @throws WindlassError `rate-limited` if the caller has no free slot
 */
export async function dryRunInCluster(
  { backupSecret, databases, dryRuns, kube }: DatabaseDeps,
  command: Command,
  { database, earlier, added }: AcceptedPut,
): Promise<ClusterDryRun> {
  const { caller, turn } = command;
  const passed = { valid: true, problems: [] };
  if (kube === null || added.length === 0) return passed;
  const wasCreated = await databases.transaction((tx) => hasBeenCreated(tx, database));
  const userLabel = toUserLabel(database.userId);
  const input = {
    database,
    earlier,
    added,
    wasCreated,
    userLabel,
    backupSecret: parseSecretReference(backupSecret),
    // Operations don't wait for other databases, so they can't count on room that those free.
    quotaIncreases: (await turn?.earlier)?.databaseIncreases ?? {},
    now: new Date(),
  };
  const release = turn ? null : takeDryRunSlot(dryRuns, caller, database.namespace);
  try {
    const { rejection, quotaChange } = await judge(kube, input);
    turn?.pass({ quotaIncreases: quotaChange, isDatabase: true });
    if (rejection === null) return passed;
    const { code, operation, reason: message } = rejection;
    return { valid: false, problems: [{ code, operation, field: null, message }] };
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    const message = `The cluster could not check this change, and may still reject it: ${error.message}`;
    return { ...passed, warnings: [{ code: 'not-checked', message }] };
  } finally {
    release?.();
  }
}

/** @throws KubeError if the cluster, or one of its webhooks, is unavailable */
async function judge(kube: KubeClient, input: DryRunInput): Promise<DryRunVerdict> {
  const options = { deadlineMs: clusterDeadlineMs, signal: AbortSignal.timeout(dryRunDeadlineMs) };
  const reader = { kube, namespace: input.database.namespace, options };
  const snapshot = new Map<string, Result<unknown, Failure>>();
  for (let round = 1; round <= roundsMax; round += 1) {
    const planned = planDryRun(input, snapshot);
    if (planned.ok) return planned.value;
    for (const read of planned.error)
      snapshot.set(toReadKey(read), await sendRead(reader, read).catch(toFailedRead));
  }
  throw new AssertionError(`the planner has asked for more reads ${roundsMax} times`);
}

async function sendRead(reader: Reader, read: Read): Promise<Result<unknown, Failure>> {
  const { kube, namespace, options } = reader;
  switch (read.verb) {
    case 'get':
      return ok(await findObject(kube, read.kind, { ...options, namespace, name: read.name }));
    case 'list':
    case 'list-metadata': {
      const { verb, kind, ...selector } = read;
      const scope = { ...options, ...selector, namespace: kind.namespaced ? namespace : null };
      if (verb === 'list-metadata') return ok(await kube.listMetadata(kind, scope));
      return ok((await kube.listAll(kind, scope)).items);
    }
    case 'serves': {
      const scope = read.scope === 'cluster' ? options : { ...options, namespace };
      return ok(await kube.serves(read.kind, scope));
    }
    case 'get-namespace':
      return ok(await findNamespace(kube, { ...options, namespace }));
    case 'dry-run':
      return sendDryRun(reader, read.write);
    default:
      return hidden;
  }
}

async function sendDryRun(
  { kube, namespace, options }: Reader,
  write: ClusterWrite,
): Promise<Result<unknown, Failure>> {
  const dryRun = { ...options, fieldManager, dryRun: true };
  if (write.verb === 'create') return ok(await kube.create(write.kind, write.manifest, dryRun));
  const key = { namespace, name: write.object?.metadata.name ?? '' };
  if (write.verb === 'merge-patch')
    return ok(await kube.mergePatch(write.kind, key, write.patch, dryRun));
  if (write.verb === 'json-patch')
    return ok(await kube.jsonPatch(write.kind, key, write.operations, dryRun));
  return hidden;
}

function toFailedRead(error: unknown): Result<never, Failure> {
  if (!(error instanceof KubeError)) throw error;
  const { message, status } = error;
  const kind = classifyKubeError(error);
  if (kind === 'transient' && status !== 404) throw error;
  if (kind === 'transient') return fail({ kind: 'unserved', message });
  return kind === 'permanent' && !isDenied(error) ? fail({ kind: 'rejected', message }) : hidden;
}
