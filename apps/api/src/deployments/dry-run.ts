/** Dry runs: the checks of a real change, then a dry run in the cluster. Nothing is queued. */
import {
  type Adopted,
  type DeploymentSpec,
  Operation,
  RequestStatus,
  RequestType,
  specDifferences,
} from '@windlass/deployment-model';
import type { ChangeOutcome, Quota } from '@windlass/deployment-store';
import type { WindlassError } from '@windlass/errors';
import type { Scope } from '@windlass/postgres';
import { requireKube } from '../cluster/connection.ts';
import { toDryRunProblems } from '../http/dry-run.ts';
import { type DryRunProblem, limitedDryRun } from './cluster-dry-run.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { addressTaken, objectTaken, quotaExceeded } from './errors.ts';
import type { DryRun } from './schemas/dry-run.ts';

/** Tries the planned change in the cluster. */
export async function dryRunChange(
  deps: DeploymentDeps,
  operation: Operation,
  planned: Extract<ChangeOutcome, { readonly kind: 'planned' }>,
  readopted?: Adopted,
): Promise<DryRun> {
  const { identifier, namespace, userId, id: requestId, revision } = planned.request;
  const [installation, seen, adopted] = await Promise.all([
    deps.installation(),
    deps.requests.getDeployment({ userId: null }, identifier),
    deps.requests.getAdopted(identifier),
  ]);
  const shown = await limitedDryRun(requireKube(deps.kube), deps.dryRuns, {
    identity: {
      identifier,
      namespace,
      userId,
      requestId,
      installation,
      adopted: readopted ?? adopted,
      revision: revision + 1,
    },
    ...planned.change,
    applied: planned.applied,
    uid: seen?.uid ?? null,
    operation,
  });
  const changes = [...specDifferences(planned.request.spec, planned.change.spec)];
  return { ...shown, changes, valid: shown.problems.length === 0 };
}

export async function dryRunCreate(
  deps: DeploymentDeps,
  input: {
    readonly userId: string;
    readonly scope: Scope;
    readonly identifier: string;
    readonly namespace: string;
    readonly requestId: string;
    readonly spec: DeploymentSpec;
    readonly adopted?: Adopted;
    readonly rejection: WindlassError | null;
  },
): Promise<DryRun> {
  const { userId, identifier, namespace, requestId, spec, adopted = null } = input;
  const kube = requireKube(deps.kube);
  if (input.rejection !== null) return toRejectedDryRun(input.rejection);
  const { requests } = deps;
  const managing = await requests.findManaging(input.scope, namespace, adopted?.name ?? identifier);
  if (managing !== null && managing.identifier !== identifier)
    return toRejectedDryRun(objectTaken(managing));
  const [holders, usedAddress, used, installation] = await Promise.all([
    requests.listRequests({ userId: null }, { identifier }, { limit: 1, after: null }),
    requests.checkAddress(input.scope, requestId, spec),
    requests.countUsage(userId),
    deps.installation(),
  ]);
  const [holder] = holders.items;
  const isFree =
    holder === undefined ||
    (holder.type === RequestType.Delete && holder.status === RequestStatus.Success);
  const taken = { code: 'identifier-taken', field: 'identifier', message: 'is taken' };
  const shown = await limitedDryRun(kube, deps.dryRuns, {
    identity: { identifier, namespace, userId, requestId, installation, adopted, revision: 1 },
    spec,
    patch: null,
    applied: null,
    uid: null,
    operation: adopted === null ? Operation.Create : Operation.Adopt,
  });
  const problems = [
    ...(isFree ? [] : [taken]),
    ...(usedAddress === null ? [] : toDryRunProblems(addressTaken(usedAddress))),
    ...quotaProblems(deps.quota, used, spec),
    ...shown.problems,
  ];
  return {
    ...shown,
    changes: [...specDifferences(null, spec)],
    valid: problems.length === 0,
    problems,
  };
}

/** 0 means no limit. */
function isOver(max: number, requested: number): boolean {
  return max > 0 && requested > max;
}

/** Converts an error into the problems of a dry run. */
export function toRejectedDryRun(error: WindlassError): DryRun {
  const problems = toDryRunProblems(error);
  return { ...noChange, valid: false, problems };
}

export const noChange: DryRun = {
  valid: true,
  problems: [],
  changes: [],
  manifest: null,
  service: null,
  ingress: null,
  diff: [],
};

function quotaProblems(
  { deploymentsMax, replicasMax }: Quota,
  used: { readonly deployments: number; readonly replicas: number },
  { replicas }: DeploymentSpec,
): readonly DryRunProblem[] {
  return [
    ...(isOver(deploymentsMax, used.deployments + 1)
      ? [quotaExceeded('deploymentsMax', deploymentsMax)]
      : []),
    ...(replicas > 0 && isOver(replicasMax, used.replicas + replicas)
      ? [quotaExceeded('replicasMax', replicasMax)]
      : []),
  ].flatMap(toDryRunProblems);
}
