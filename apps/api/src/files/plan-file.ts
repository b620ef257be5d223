/** Steps 2 to 4 of apply-file.ts. They store nothing, and are all that a dry run does. */
import { mapConcurrently } from '@windlass/base';
import { type Leftover, listLeftovers } from '@windlass/deployment-store';
import { getErrorCode, isTransient, WindlassError } from '@windlass/errors';
import { findObject, secrets } from '@windlass/kube';
import type { Transaction } from '@windlass/postgres';
import { lockedDeadlineMs } from '../common/cluster/connection.ts';
import { toScope } from '../common/http/caller.ts';
import { takeDryRunSlot } from '../common/http/dry-run.ts';
import { preparePut } from '../databases/put.ts';
import { checkDrift } from '../deployments/put.ts';
import { cacheReads } from './cache-reads.ts';
import { type Check, checkDocuments, requireTime } from './check-documents.ts';
import type { FileDeps } from './dependencies.ts';
import { fileLimits } from './limits.ts';
import { toDocumentError } from './rejections.ts';
import type { FileRequest, Pass, Prepared } from './types.ts';
import { lockDocuments, writeDocuments } from './write-documents.ts';

type Rehearsal = Pass & { readonly leftovers: readonly Leftover[] };

export type FilePlan = {
  readonly prepared: Prepared;
  readonly rehearsal: Rehearsal;
  /** Null if the cluster is unavailable. */
  readonly check: Check | null;
};

const { documentsAtOnceMax, checkDeadlineMs, checkRoundsMax } = fileLimits;

/**
 * The check holds no locks. If another request changes a document meanwhile, the cluster can have
 * objects that the rehearsal didn't know. So a problem only counts if nothing has changed.
 *
 * @throws WindlassError `unavailable` if the cluster is, unless the request allows that
 */
export async function planFile(deps: FileDeps, file: FileRequest): Promise<FilePlan> {
  const signal = AbortSignal.timeout(checkDeadlineMs);
  for (let round = 1; ; round += 1) {
    const plan = await planOnce(deps, file, signal);
    const checked = [...(plan.check?.documents.values() ?? [])];
    const hasProblems = checked.some(({ problems }) =>
      problems.some(({ code }) => code !== 'permission-missing'),
    );
    if (!hasProblems || round === checkRoundsMax) return plan;
    const current = await rehearse(deps, file, plan.prepared);
    if (describeBase(current) === describeBase(plan.rehearsal)) return plan;
  }
}

async function planOnce(deps: FileDeps, file: FileRequest, signal: AbortSignal): Promise<FilePlan> {
  const withoutDrift = await prepare(deps, file, signal);
  const first = await rehearse(deps, file, withoutDrift);
  const prepared = { ...withoutDrift, drift: await findDrift(withoutDrift, first, signal) };
  const rehearsal = prepared.drift.size === 0 ? first : await rehearse(deps, file, prepared);
  try {
    const namespace = file.documents[0]?.namespace ?? '';
    const release = takeDryRunSlot(deps.deployments.dryRuns, file.command.caller, namespace);
    const check = await checkDocuments(deps, file, prepared, rehearsal, signal).finally(release);
    return { prepared, rehearsal, check };
  } catch (error) {
    const isUnavailable = isTransient(error) || getErrorCode(error) === 'rate-limited';
    // A rejected document says more than the outage.
    const isRejected = rehearsal.written.some(({ kind }) => kind === 'rejected');
    if (isUnavailable && (file.allowUnchecked || isRejected))
      return { prepared, rehearsal, check: null };
    throw isUnavailable && error instanceof WindlassError ? markUnchecked(error) : error;
  }
}

/** Tells the client that nothing was accepted, and that `allowUnchecked` would help. */
function markUnchecked({ code, detail, retryAfterMs, cause }: WindlassError): WindlassError {
  const retry = retryAfterMs !== null && { retryAfterMs };
  return new WindlassError(code, detail, { cause, ...retry, extra: { checked: false } });
}

/** Reads what needs the cluster, so that no transaction waits for it. */
async function prepare(deps: FileDeps, file: FileRequest, signal: AbortSignal): Promise<Prepared> {
  const kube = deps.deployments.kube && cacheReads(deps.deployments.kube);
  const databases = await mapConcurrently(file.documents, documentsAtOnceMax, async (document) => {
    const { index, caller, namespace, spec, database } = document;
    requireTime(signal);
    const name = spec?.ingress?.tlsSecret;
    // If the rules for the Ingress need it, they get the result from the cache, or else the error.
    if (kube !== null && name !== undefined)
      await Promise.allSettled([
        findObject(kube, secrets, { namespace, name, deadlineMs: lockedDeadlineMs }),
      ]);
    if (database === null) return [];
    const command = { ...file.command, caller, idempotencyKey: null };
    return [
      [index, await preparePut(deps.databases, command, database).catch(toDocumentError)] as const,
    ];
  });
  return {
    deployments: { ...deps.deployments, kube },
    databases: new Map(databases.flat()),
    drift: new Map(),
  };
}

function rehearse(deps: FileDeps, file: FileRequest, prepared: Prepared): Promise<Rehearsal> {
  const run = async (tx: Transaction) => {
    await lockDocuments(tx, file);
    const pass = await writeDocuments(deps, tx, file, prepared);
    return { ...pass, leftovers: await findLeftovers(tx, file) };
  };
  return deps.deployments.requests.transaction(run, { rollBack: true });
}

export function findLeftovers(
  tx: Transaction,
  { command, documents, sources }: FileRequest,
): Promise<Leftover[]> {
  const namespaces = documents.map(({ namespace }) => namespace);
  const kept = documents.flatMap(({ kind, name }) => (kind === 'deployment' ? name : []));
  return listLeftovers(tx, toScope(command.caller), { sources, namespaces, kept });
}

/** Only a document that is otherwise unchanged needs this. */
async function findDrift({ deployments }: Prepared, { written }: Pass, signal: AbortSignal) {
  const drifted = await mapConcurrently(written, documentsAtOnceMax, async (each) => {
    const { index, spec } = each.document;
    if (each.kind !== 'deployment' || each.action !== 'unchanged' || spec === null) return [];
    requireTime(signal);
    const hasDrifted = await checkDrift(deployments, each.request, spec);
    return hasDrifted ? [[index, each.request.revision] as const] : [];
  });
  return new Map(drifted.flat());
}

/** The stored state that a rehearsal has started from. */
function describeBase({ written, deletions }: Pass): string {
  const documents = written.map((each) => {
    if (each.kind === 'database') return each.put.added.map(({ type }) => type);
    return each.kind === 'deployment'
      ? [each.previousRevision, each.action, each.applied]
      : each.kind;
  });
  return JSON.stringify([documents, deletions.length]);
}
