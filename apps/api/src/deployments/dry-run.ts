/** Dry runs: the checks of a real change, then a dry run in the cluster. Nothing is queued. */
import { newUuid } from '@windlass/base';
import {
  type Adopted,
  countReplicasMax,
  type DeploymentSpec,
  diffSpecs,
  Operation,
  RequestStatus,
  RequestType,
  readRestored,
  type SpecChange,
} from '@windlass/deployment-model';
import { listExceededQuotas, type RequestRecord } from '@windlass/deployment-store';
import type { WindlassError } from '@windlass/errors';
import { type Transaction } from '@windlass/postgres';
import { type QuotaHolder, toQuotaHolder } from '@windlass/team-model';
import { requireKube } from '../common/cluster/connection.ts';
import { type Caller, toScope } from '../common/http/caller.ts';
import { toDryRunProblems } from '../common/http/dry-run.ts';
import type { Command } from '../common/use-cases/command.ts';
import { type DryRunProblem, limitedDryRun } from './cluster-dry-run.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { addressTaken, type Outcome, objectTaken, quotaExceeded, toError } from './errors.ts';
import type { DryRun } from './schemas/dry-run.ts';

export type Creation = {
  readonly identifier: string;
  readonly namespace: string;
  readonly spec: DeploymentSpec;
  /** Only for an adoption. */
  readonly adopted?: Adopted;
  /** Only for a takeover: the previous owner. The pods already run, so no quota applies. */
  readonly ownerId?: string;
  readonly acceptedRisk?: string | undefined;
  /** Null if the rules and the policy allow it. */
  readonly rejection: WindlassError | null;
  /** The rules that need the request's transaction. */
  readonly check?: (tx: Transaction) => Promise<WindlassError | null>;
};

/** Sends the planned change of an existing deployment to the cluster as a dry run. */
export async function dryRunChange(
  deps: DeploymentDeps,
  { caller, turn }: Command,
  outcome: Outcome,
): Promise<DryRun> {
  if (!('request' in outcome)) {
    // A dry run lists this as a problem. Other rejections are still errors.
    if (outcome.kind === 'rejected') return toRejectedDryRun(outcome.error);
    throw toError(outcome);
  }
  const { request } = outcome;
  const isUnchanged = outcome.kind === 'unchanged' && request.status === RequestStatus.Success;
  if (outcome.kind !== 'planned' && !isUnchanged) return noChange;
  const present = { input: null, change: { spec: request.spec, patch: {} }, applied: request };
  const { input, change, applied } = outcome.kind === 'planned' ? outcome : present;
  const shortages = outcome.kind === 'planned' ? outcome.shortages : [];
  const { identifier, namespace, userId, id: requestId, revision } = request;
  const [installation, seen, adopted] = await Promise.all([
    deps.installation(),
    deps.requests.getDeployment({ userId: null }, identifier),
    deps.requests.getAdopted(identifier),
  ]);
  const result = await limitedDryRun(requireKube(deps.kube), deps.dryRuns, caller, {
    identity: {
      identifier,
      namespace,
      userId,
      requestId,
      installation,
      adopted: input?.adopted ?? adopted,
      revision: revision + 1,
    },
    ...change,
    applied,
    uid: seen?.uid ?? null,
    operation: input?.operation ?? Operation.Update,
    acceptedRisk: input?.acceptedRisk ?? null,
    sources: toSources(deps, caller),
    turn,
    isUnchanged,
    isAddressTaken: shortages.some(({ kind }) => kind === 'address-taken'),
    settings: deps.manifestSettings,
    isTeam: caller.teams.findTeam(namespace) !== null,
  });
  if (input === null)
    return { ...noChange, ...(result.warnings?.[0] && { warnings: result.warnings }) };
  // An adoption only records what already runs.
  const isAdoption = input.operation === Operation.Adopt;
  const changes = isAdoption ? [] : [...diffSpecs(request.spec, change.spec)];
  const rollbackTarget = await findRollbackTarget(deps, request, change);
  const problems = [...shortages.map(toError).flatMap(toDryRunProblems), ...result.problems];
  const valid = problems.length === 0;
  return { ...result, changes, valid, problems, ...(rollbackTarget && { rollbackTarget }) };
}

/** Like the worker, the check sees all databases. It only reports on those that the spec has. */
function toSources(deps: DeploymentDeps, { teams }: Caller) {
  const { findDatabase, backupSecret, ignoreIngressAddress, requests } = deps;
  return {
    backupSecret,
    ignoreIngressAddress,
    findDatabase,
    listTeamNamespaces: async () => teams.all.flatMap((each) => teams.find(each) ?? []),
    findHealthySpec: requests.findHealthySpec,
    findNeighbors: requests.findNeighbors,
    readLastingWarnings: requests.readLastingWarnings,
  };
}

/** Null for other operations, and for a version that was made with kubectl. */
async function findRollbackTarget(
  { requests }: DeploymentDeps,
  request: RequestRecord,
  { patch }: SpecChange,
) {
  const { revision = 0, isNamed = false } = readRestored(patch) ?? {};
  if (revision === 0) return null;
  // Without a name, a rollback only chooses among the versions that have worked.
  const target = isNamed ? await requests.getAwaited(request, revision) : null;
  if (target === null || target.healthy) return { revision, warning: null };
  const result = target.wasHealthy ? 'crashed soon after its rollout' : 'never became healthy';
  return { revision, warning: `Revision ${revision} ${result}.` };
}

export async function dryRunCreation(
  deps: DeploymentDeps,
  command: Command,
  { identifier, namespace, spec, ownerId, rejection, check, ...creation }: Creation,
): Promise<DryRun> {
  requireKube(deps.kube);
  const { requests } = deps;
  const { caller } = command;
  const error = rejection ?? (check && (await requests.transaction(check)));
  if (error) return toRejectedDryRun(error);
  const { userId } = caller;
  const scope = toScope(caller);
  const id = newUuid();
  const adopted = creation.adopted ?? null;
  const managing = await requests.findManaging(scope, namespace, { identifier, adopted });
  if (managing !== null && managing.identifier !== identifier)
    return toRejectedDryRun(objectTaken(managing));
  const quotaHolder = toQuotaHolder({ teamNamespaces: caller.teams.all }, { namespace, userId });
  const [holders, usedAddress, overQuota] = await Promise.all([
    requests.listRequests({ userId: null }, { identifier }, { limit: 1, after: null }),
    requests.checkAddresses(scope, id, spec),
    ownerId === undefined ? listQuotaProblems(deps, quotaHolder, spec) : [],
  ]);
  const [holder] = holders.items;
  const isFree =
    holder === undefined ||
    (holder.type === RequestType.Delete && holder.status === RequestStatus.Success);
  const taken = { code: 'identifier-taken', field: 'identifier', message: 'is taken' };
  const result = await dryRunNew(
    deps,
    command,
    { id, identifier, namespace, spec, adopted },
    usedAddress !== null,
  );
  const problems = [
    ...(isFree ? [] : [taken]),
    ...(usedAddress === null ? [] : toDryRunProblems(addressTaken(usedAddress))),
    ...overQuota,
    ...result.problems,
  ];
  return { ...result, valid: problems.length === 0, problems };
}

type NewRequest = Pick<RequestRecord, 'id' | 'identifier' | 'namespace' | 'spec'> & {
  readonly adopted: Adopted | null;
};

/** The part of a creation's dry run that needs the cluster. */
export async function dryRunNew(
  deps: DeploymentDeps,
  { caller, turn, acceptedRisk }: Command,
  { id: requestId, identifier, namespace, spec, adopted }: NewRequest,
  isAddressTaken = false,
): Promise<DryRun> {
  const { userId } = caller;
  const installation = await deps.installation();
  const result = await limitedDryRun(requireKube(deps.kube), deps.dryRuns, caller, {
    identity: { identifier, namespace, userId, requestId, installation, adopted, revision: 1 },
    spec,
    patch: null,
    applied: null,
    uid: null,
    sources: toSources(deps, caller),
    turn,
    isAddressTaken,
    settings: deps.manifestSettings,
    isTeam: caller.teams.findTeam(namespace) !== null,
    operation: adopted === null ? Operation.Create : Operation.Adopt,
    acceptedRisk: acceptedRisk ?? null,
  });
  const changes = adopted === null ? [...diffSpecs(null, spec)] : [];
  return { ...result, changes, valid: result.problems.length === 0 };
}

export function toRejectedDryRun(error: WindlassError): DryRun {
  return { ...noChange, valid: false, problems: toDryRunProblems(error) };
}

const noChange: DryRun = {
  valid: true,
  problems: [],
  changes: [],
  manifest: null,
  service: null,
  ingress: null,
  diff: [],
};

async function listQuotaProblems(
  { quota, requests }: DeploymentDeps,
  holder: QuotaHolder,
  spec: DeploymentSpec,
): Promise<readonly DryRunProblem[]> {
  const used = await requests.countUsage(holder.id);
  const more = { deployments: 1, replicas: countReplicasMax(spec) };
  const exceeded = listExceededQuotas(holder, { quota }, used, more);
  return exceeded.flatMap((each) => toDryRunProblems(quotaExceeded(each, spec)));
}
