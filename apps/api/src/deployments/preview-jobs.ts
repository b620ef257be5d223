/** A cron job can send real mail, so every change in a preview suspends them, unless it has opted out. */
import {
  type DeploymentSpec,
  listActiveJobs,
  type SpecChange,
  suspendJobs,
} from '@windlass/deployment-model';
import { type Transaction } from '@windlass/postgres';
import { areJobsSuspended } from '@windlass/team-store';
import type { Caller } from '../common/http/caller.ts';
import type { DeploymentDeps } from './dependencies.ts';

type Place = {
  readonly caller: Caller;
  readonly namespace: string;
  /** That of the change, if it has begun. */
  readonly tx?: Transaction | undefined;
};

/** Returns the same object if there is nothing to suspend. Outside of pools, that takes no query. */
export async function suspendJobsInPreview<Spec extends Pick<DeploymentSpec, 'jobs'>>(
  { requests }: Pick<DeploymentDeps, 'requests'>,
  { caller, namespace, tx }: Place,
  spec: Spec,
): Promise<Spec> {
  if (listActiveJobs(spec).length === 0 || !caller.teams.find(namespace)?.pool) return spec;
  const read = (client: Transaction) => areJobsSuspended(client, namespace);
  const isSuspended = await (tx === undefined ? requests.transaction(read) : read(tx));
  return isSuspended ? suspendJobs(spec) : spec;
}

/** Like `suspendJobsInPreview`, for a change that is already planned. */
export async function adaptChangeToPreview(
  deps: Pick<DeploymentDeps, 'requests'>,
  place: Place,
  change: SpecChange,
): Promise<SpecChange> {
  const spec = await suspendJobsInPreview(deps, place, change.spec);
  if (spec === change.spec) return change;
  return { spec, patch: change.patch && { ...change.patch, jobs: spec.jobs } };
}
