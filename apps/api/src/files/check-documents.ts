/**
 * Step 4 of apply-file.ts: the dry run of each rehearsed change in the cluster. The dry runs overlap.
 * Only their planning takes turns in each namespace, because it builds on the earlier documents.
 */
import { mapConcurrently } from '@windlass/base';
import { findReadOnlySecrets, getDriver, OperationType } from '@windlass/database-model';
import { createClusterReader } from '@windlass/deployment-cluster';
import { type Effects, listAddresses, toLongName } from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import type { KubeClient } from '@windlass/kube';
import { findQuotaShortage, maxAmounts, sumAmounts } from '@windlass/kube-model';
import { clusterDeadlineMs, fromCluster, requireKube } from '../common/cluster/connection.ts';
import { toDryRunProblems } from '../common/http/dry-run.ts';
import type { Command } from '../common/use-cases/command.ts';
import {
  type FileTurn,
  type NamespaceEffects,
  noEffects,
  type OwnEffects,
} from '../common/use-cases/file-turn.ts';
import { dryRunPut } from '../databases/put.ts';
import type { DatabaseDryRun } from '../databases/schemas/put.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import { dryRunChange, dryRunNew } from '../deployments/dry-run.ts';
import type { DryRun } from '../deployments/schemas/dry-run.ts';
import type { FileDeps } from './dependencies.ts';
import { fileLimits } from './limits.ts';
import { type Problem, toDocumentError } from './rejections.ts';
import type { FileRequest, Pass, Prepared, Written } from './types.ts';

type CheckedDocument = {
  readonly result: DryRun | DatabaseDryRun | null;
  readonly problems: readonly Problem[];
  /** Such as `ServiceAccount/web`. */
  readonly creates: readonly string[];
};

export type Check = {
  /** By the document's index. */
  readonly documents: ReadonlyMap<number, CheckedDocument>;
  /** The namespaces whose rollouts must take turns. */
  readonly tightNamespaces: readonly string[];
};

type Added = { readonly earlier: NamespaceEffects; readonly own: OwnEffects };

/** @throws WindlassError `unavailable` if the cluster is, or once the signal aborts */
export async function checkDocuments(
  deps: FileDeps,
  file: FileRequest,
  prepared: Prepared,
  pass: Pass,
  signal: AbortSignal,
): Promise<Check> {
  const cachedKube = requireKube(prepared.deployments.kube);
  const requests = { ...deps.deployments.requests, findNeighbors: toNeighborFinder(deps, pass) };
  const deployments = { ...deps.deployments, requests, findDatabase: toDatabaseFinder(deps, pass) };
  const takeTurn = createTurns(cachedKube, pass);
  await mapConcurrently(
    pass.deletions,
    fileLimits.documentsAtOnceMax,
    async ({ permit, planned }) => {
      requireTime(signal);
      const command = { ...file.command, caller: permit.caller };
      const { result } = await takeTurn(planned.request.namespace, false, (turn) =>
        dryRunChange(deployments, { ...command, turn }, planned),
      );
      requireDeletable(planned.request.identifier, result);
    },
  );
  const checked = await mapConcurrently(
    pass.written,
    fileLimits.documentsAtOnceMax,
    async (each) => {
      requireTime(signal);
      const command = { ...file.command, caller: each.document.caller };
      const { result, added } = await takeTurn(
        each.document.namespace,
        takesAddress(each, pass),
        (turn) =>
          dryRunDocument({ ...deps, deployments }, { ...command, turn }, each).catch(
            toDocumentError,
          ),
      );
      return { document: each.document, added, ...toFindings(result) };
    },
  );
  const byNamespace = Map.groupBy(checked, ({ document }) => document.namespace);
  const tightNamespaces: string[] = [];
  for (const [namespace, group] of byNamespace) {
    const all = group.map(({ added }) => added);
    if (await isQuotaTight(cachedKube, namespace, all)) tightNamespaces.push(namespace);
  }
  const documents = checked.map(
    ({ document, added, result, problems }) =>
      [document.index, { result, problems, creates: listCreated(added) }] as const,
  );
  return { documents: new Map(documents), tightNamespaces };
}

export function requireTime(signal: AbortSignal): void {
  if (!signal.aborted) return;
  const detail = `The cluster could not check the file within ${fileLimits.checkDeadlineMs / 1_000} s.`;
  throw new WindlassError('unavailable', detail);
}

/** The returned function must be called in the order of the documents. */
function createTurns(cachedKube: KubeClient, { written }: Pass) {
  const emptyDatabases = written.filter(startsEmpty).map(({ document }) => toLongName(document));
  const last = new Map<string, Promise<NamespaceEffects>>();
  return async <Result>(
    namespace: string,
    isTaking: boolean,
    run: (turn: FileTurn) => Promise<Result>,
  ) => {
    const earlier = last.get(namespace) ?? Promise.resolve(noEffects);
    const { promise: own, resolve: pass } = Promise.withResolvers<OwnEffects>();
    const add = async (): Promise<Added> => ({ earlier: await earlier, own: await own });
    const added = add();
    last.set(namespace, added.then(sumEffects));
    const turn = { earlier, pass, cachedKube, emptyDatabases, takesAddress: isTaking };
    const result = await run(turn).finally(() => pass({}));
    return { result, added: await added };
  };
}

function sumEffects({ earlier, own }: Added): NamespaceEffects {
  const { objects, quotaIncreases: more = {}, isDatabase } = own;
  return {
    ...earlier,
    ...objects,
    quotaIncreases: sumAmounts([earlier.quotaIncreases, more]),
    databaseIncreases: sumAmounts([
      earlier.databaseIncreases,
      isDatabase ? maxAmounts([more]) : more,
    ]),
  };
}

async function dryRunDocument(
  deps: FileDeps,
  command: Command & { readonly turn: FileTurn },
  written: Written,
): Promise<DryRun | DatabaseDryRun | null> {
  const { database } = written.document;
  if (written.kind === 'database' && database !== null)
    return dryRunPut(deps.databases, command, database, written.put);
  if (written.kind !== 'deployment') return null;
  const { action, request, planned } = written;
  if (planned !== null) return dryRunChange(deps.deployments, command, planned);
  if (action === 'created')
    return dryRunNew(deps.deployments, command, { ...request, adopted: null });
  // It writes nothing, so it can use the objects that the search for drift has read.
  const cached = { ...deps.deployments, kube: command.turn.cachedKube };
  command.turn.pass({});
  return dryRunChange(cached, command, { kind: 'unchanged', request });
}

function toFindings(result: DryRun | DatabaseDryRun | WindlassError | null) {
  if (result instanceof WindlassError) return { result: null, problems: toDryRunProblems(result) };
  return { result, problems: result?.problems ?? [] };
}

function requireDeletable(identifier: string, { problems }: DryRun): void {
  const problem = problems.find(({ code }) => code !== 'permission-missing');
  if (problem === undefined) return;
  throw new WindlassError(
    'conflict',
    `The deployment ${identifier} can't be deleted: ${problem.message}`,
  );
}

function startsEmpty(written: Written): boolean {
  if (written.kind !== 'database') return false;
  const isCreated = written.put.added[0]?.type === OperationType.Create;
  return isCreated && written.document.database?.restore === undefined;
}

/** Whether an earlier document, or a deployment that counts as deleted, still has its address. */
function takesAddress(written: Written, { deletions }: Pass): boolean {
  if (written.kind !== 'deployment') return false;
  const freed = deletions.flatMap(({ planned }) => listAddresses(planned.request.spec.ingress));
  const isFreed = listAddresses(written.request.spec.ingress).some(({ address }) =>
    freed.some((each) => each.address === address),
  );
  return isFreed || written.takesHostsFrom.length > 0;
}

/** The rehearsal is rolled back, so the store doesn't know what the file does to its databases. */
function toDatabaseFinder(
  { deployments }: FileDeps,
  { written }: Pass,
): DeploymentDeps['findDatabase'] {
  const present = new Set<string>();
  for (const each of written) {
    if (each.kind !== 'database' || each.projected.operator === null) continue;
    const { projected } = each;
    const { host, ...owner } = getDriver(projected.engine, each.projected.operator).connection(
      projected,
    );
    const logins = [owner, findReadOnlySecrets(projected)].filter((login) => login !== null);
    const names = logins.flatMap(({ secret, urlSecret }) => [secret.name, urlSecret.name]);
    for (const source of [host, ...names.map((name) => `${name}.${projected.namespace}`)])
      present.add(source);
  }
  return async (source, namespace) => {
    const isOfFile = present.has(source) || present.has(`${source}.${namespace}`);
    return isOfFile ? { status: 'present' } : deployments.findDatabase(source, namespace);
  };
}

/** Nor does it know the new specs, which may stop or start calling a Service. */
function toNeighborFinder(
  { deployments }: FileDeps,
  { written, deletions }: Pass,
): DeploymentDeps['requests']['findNeighbors'] {
  const ofFile = written.flatMap((each) => (each.kind === 'deployment' ? each.request : []));
  const replaced = [...ofFile, ...deletions.map(({ planned }) => planned.request)];
  return async (query) => {
    const stored = await deployments.requests.findNeighbors(query);
    return [
      ...stored.filter(
        (each) => !replaced.some(({ identifier }) => identifier === each.identifier),
      ),
      ...ofFile.filter(({ namespace }) => namespace === query.namespace),
    ];
  };
}

function listCreated({ earlier, own: { objects } }: Added): string[] {
  if (objects === undefined) return [];
  const before = listNew(earlier);
  return listNew(objects).filter((name) => !before.includes(name));
}

function listNew({ claims, serviceAccounts }: Effects): string[] {
  return [
    ...claims.filter(({ isNew }) => isNew).map(({ name }) => `PersistentVolumeClaim/${name}`),
    ...serviceAccounts.map((name) => `ServiceAccount/${name}`),
  ];
}

/**
 * Whether taking turns helps: the documents don't fit if all have their extra pods at the same
 * time, and none has freed any room yet.
 */
async function isQuotaTight(kube: KubeClient, namespace: string, all: readonly Added[]) {
  const increases = all.map(({ own }) => own.quotaIncreases ?? {});
  const surges = all.map(({ own }) => own.quotaSurge ?? {});
  const hasSurge = surges.flatMap((each) => Object.values(each)).some((amount) => amount > 0n);
  const freesRoom = increases.flatMap((each) => Object.values(each)).some((amount) => amount < 0n);
  if (all.length < 2 || !(hasSurge || freesRoom)) return false;
  const peak = sumAmounts([...increases.map((each) => maxAmounts([each])), ...surges]);
  const cluster = createClusterReader(kube, { namespace, deadlineMs: clusterDeadlineMs });
  return findQuotaShortage((await fromCluster(cluster.listQuotas())) ?? [], peak) !== null;
}
