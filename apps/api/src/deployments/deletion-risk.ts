/**
 * The risk of a deletion for the deployments that call its Service. Unlike other risks, the API
 * judges it, because a deployment whose deletion has failed accepts no other change.
 */
import { judgeDeletion, type Verdict } from '@windlass/deployment-model';
import type { RequestTarget } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { shortName } from '@windlass/team-model';
import { toScope } from '../common/http/caller.ts';
import type { Command } from '../common/use-cases/command.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { requireRequest } from './find.ts';
import type { DryRun } from './schemas/dry-run.ts';

const noRisk: Verdict = { refusals: [], warnings: [] };

/** @throws WindlassError `unsafe-change`, unless the risk is accepted, or this is a dry run */
export async function checkDeletion(
  { requests }: DeploymentDeps,
  { caller, acceptedRisk = '', isDryRun }: Command,
  target: RequestTarget,
): Promise<Verdict> {
  // A preview is replaced as a whole, and its pipeline can't accept a risk.
  if (caller.previewId !== undefined) return noRisk;
  const request = await requireRequest(requests, toScope(caller), target);
  const { identifier, namespace, type } = request;
  if (type === 'DELETE') return noRisk;
  const [applied] = await requests.listAppliedSpecs(toScope(caller), [request.id]);
  if (applied?.spec.service === undefined) return noRisk;
  const userId = caller.teams.findTeam(namespace) === null ? request.userId : null;
  const serviceName = shortName(identifier);
  const neighbors = await requests.findNeighbors({ namespace, serviceName, userId });
  const verdict = judgeDeletion({ ...request, spec: applied.spec, acceptedRisk }, neighbors);
  if (isDryRun || verdict.refusals.length === 0) return verdict;
  throw new WindlassError('unsafe-change', verdict.refusals.map((each) => each.message).join(' '));
}

export function addVerdict(dryRun: DryRun, { refusals, warnings }: Verdict): DryRun {
  if (warnings.length === 0) return dryRun;
  return {
    ...dryRun,
    valid: dryRun.valid && refusals.length === 0,
    problems: [...dryRun.problems, ...refusals],
    warnings: [...(dryRun.warnings ?? []), ...warnings],
  };
}
