/**
 * Runs the release command of a revision, such as a migration, as a Job. It observes the release,
 * lets `nextReleaseCommandStep` choose a step, carries that out, and repeats. The worker doesn't
 * wait for the Job: it ends the attempt as `waiting`, and a later attempt continues. See ADR 0068.
 */

import { hash } from 'node:crypto';
import { readJobs } from '@windlass/deployment-cluster';
import {
  nextReleaseCommandStep,
  type ReleaseCommandStep,
  toReleaseCommandName,
} from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { fieldManager, jobs } from '@windlass/kube';
import { type AttemptOutcome, nothingToDo } from './outcome.ts';
import { deleteUnchanged, type ReleaseCommandDeps } from './release-jobs.ts';
import type { SendDeps } from './send-call.ts';
import { type ObservedRelease, type Prepare, startRelease } from './start-release.ts';

/** A release needs fewer steps than this until it has to wait for its Job. */
const stepsMax = 6;

/**
 * @returns null once the release has succeeded, and otherwise the outcome of the attempt
 * @throws KubeError
 */
export async function runReleaseCommand(
  deps: ReleaseCommandDeps & SendDeps,
  lease: LeasedRevision,
  prepare: Prepare,
): Promise<AttemptOutcome | null> {
  for (let steps = 0; steps < stepsMax; steps += 1) {
    const release = await observeRelease(deps, lease);
    const step = nextReleaseCommandStep(release.state, release.found);
    if (step.kind === 'done') return null;
    const outcome = await carryOutStep(deps, lease, step, release, prepare);
    if (outcome !== null) return outcome;
  }
  return { kind: 'waiting' };
}

/** Reads the release's record from PostgreSQL, and then its Job from the cluster. */
async function observeRelease(
  { kube, revisions, signal }: ReleaseCommandDeps,
  lease: LeasedRevision,
): Promise<ObservedRelease> {
  const state = await revisions.readReleaseCommand(lease);
  const jobName = state.record?.job ?? chooseJobName(lease);
  const query = { namespace: lease.namespace, requestId: lease.request, name: jobName };
  const [found] = await readJobs(kube, query, state.nowMs, { signal });
  return { state, jobName, found };
}

/** Every attempt of a revision chooses the same name. */
function chooseJobName(lease: LeasedRevision): string {
  // After a restore of PostgreSQL, another change can get the same revision, but not the same time.
  const suffix = hash('sha256', `${lease.request} ${lease.createdAt.getTime()}`).slice(0, 8);
  return toReleaseCommandName(lease, suffix);
}

/** @returns null if the next step can follow immediately */
async function carryOutStep(
  deps: ReleaseCommandDeps & SendDeps,
  lease: LeasedRevision,
  step: Exclude<ReleaseCommandStep, { readonly kind: 'done' }>,
  release: ObservedRelease,
  prepare: Prepare,
): Promise<AttemptOutcome | null> {
  const { kube, revisions, signal } = deps;
  const jobKey = { namespace: lease.namespace, name: release.jobName };
  const patchJob = (patch: object) =>
    kube.mergePatch(jobs, jobKey, patch, { fieldManager, signal });
  switch (step.kind) {
    case 'start':
      return startRelease(deps, lease, release, prepare);
    case 'wait':
      if (step.patch !== undefined) await patchJob(step.patch);
      return { kind: 'waiting' };
    case 'record': {
      const holdsLease = await revisions.recordReleaseCommand(lease, step.record);
      if (!holdsLease) return nothingToDo;
      if (step.patch !== undefined) await patchJob(step.patch);
      return null;
    }
    case 'delete':
      await deleteUnchanged(deps, jobs, step.job.metadata);
      return null;
    case 'fail':
      return { kind: 'permanent', error: step.error };
    default:
      return step satisfies never;
  }
}
