/** Changes an existing deployment: a patch, an operation or a deletion. Each one adds a revision. */

import { fail, ok, type Result } from '@windlass/base';
import {
  dependencyProblems,
  Operation,
  operationChange,
  operationProperties,
  readRestored,
  type SpecChange,
  settleReplicas,
} from '@windlass/deployment-model';
import { checkRollback, findDataWarning, listRestores } from '@windlass/deployment-model/diagnosis';
import {
  addDataDeletion,
  addRevision,
  type CurrentRequest,
  checkRequestState,
  findChangedSecret,
  findRetry,
  findRollbackSpec,
  lockRequest,
  type RequestTarget,
  readRollbackFacts,
} from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import type { Scope } from '@windlass/team-model';
import { requireKube } from '../common/cluster/connection.ts';
import { type Caller, toReadScope } from '../common/http/caller.ts';
import { type Command, checkPrecondition, toWriteContext } from '../common/use-cases/command.ts';
import type { SpecValidator } from '../common/use-cases/spec-validator.ts';
import { applyPatch, checkReplicas, invalidChange } from './apply-patch.ts';
import { type ChangeResult, completeChange } from './complete.ts';
import { fillVariables } from './database-variables.ts';
import { addVerdict, checkDeletion } from './deletion-risk.ts';
import type { DeploymentDeps } from './dependencies.ts';
import {
  noRollbackTarget,
  notFound,
  notReleased,
  type Outcome,
  oversizedRevision,
} from './errors.ts';
import { planReadoption, type Readoption } from './plan-readoption.ts';
import { admitChange } from './policy.ts';
import { adaptChangeToPreview } from './preview-jobs.ts';
import { checkUnadoption } from './read-adoption.ts';
import type { PatchBody } from './schemas/request.ts';
import { checkUnappliedSpec } from './unapplied-spec.ts';
import { describeVolumeClaims, toDataDeletion } from './volume-claims.ts';

/** `body` is what the client sent. Its hash identifies a retry. */
export type Change =
  | { readonly operation: 'RESTART' | 'PAUSE' | 'RESUME' | 'UNADOPT' }
  | { readonly operation: 'DELETE'; readonly body: 'keep' | 'delete' }
  | { readonly operation: 'SCALE'; readonly body: { readonly replicas: number } }
  | { readonly operation: 'ROLLBACK'; readonly body: { readonly revision?: number } | null }
  | ({ readonly operation: 'ADOPT' } & Readoption)
  | {
      readonly operation: 'UPDATE';
      readonly body: PatchBody;
      readonly validateSpec: SpecValidator;
    };

/** Adds a revision, or only checks it in a dry run. @throws `not-found`, or the rejection */
export async function changeDeployment(
  deps: DeploymentDeps,
  command: Command,
  target: RequestTarget,
  change: Change,
): Promise<ChangeResult> {
  if (command.isDryRun) requireKube(deps.kube);
  const { operation } = change;
  const name = 'request' in target ? target.request : target.identifier;
  const input = {
    ...toWriteContext(command, `${operation} ${name}`, 'body' in change ? change.body : null),
    operation,
    ...(operation === Operation.Adopt && { adopted: change.adoption.adopted }),
    quota: deps.quota,
    openRevisionsMax: deps.openRevisionsMax,
    isDryRun: command.isDryRun,
    acceptedRisk: command.acceptedRisk,
  };
  const deletesData =
    operation === Operation.Delete && change.body === 'delete' && !command.isDryRun;
  const risk = operation === Operation.Delete && (await checkDeletion(deps, command, target));
  using slot = deps.waits.reserve(command);
  const outcome = await deps.requests.transaction(async (tx): Promise<Outcome> => {
    const locked = await lockRequest(tx, input.scope, target);
    if (locked === null) throw notFound(target);
    const retry = await findRetry(tx, locked, input);
    if (retry !== null) return retry;
    checkPrecondition(command, 'deployment', locked.record.version);
    const blocked = checkRequestState(locked, input);
    // The earlier deletion may have kept volume claims.
    if (blocked?.kind === 'replayed' && deletesData)
      return addDataDeletion(tx, locked, input, toDataDeletion(locked.current.spec));
    if (blocked !== null) return blocked;
    const planned = await planChange(deps, tx, command.caller, locked.current, change);
    if (!planned.ok) return { kind: 'rejected', error: planned.error };
    const denial = await checkUnappliedSpec(tx, command.caller, locked.current, planned.value);
    if (denial !== null) throw denial;
    const settled = settleReplicas(locked.current, planned.value);
    if (!operationProperties[operation].appliesSpec) return addRevision(tx, locked, input, settled);
    const place = { caller: command.caller, namespace: locked.record.namespace, tx };
    return addRevision(tx, locked, input, await adaptChangeToPreview(deps, place, settled));
  });
  const dataWarning =
    operation === 'ROLLBACK' && (await warnAboutData(deps, toReadScope(command.caller), outcome));
  const result = await completeChange(deps, command, slot, outcome);
  if (risk && 'valid' in result && 'request' in outcome)
    return { ...addVerdict(result, risk), ...(await describeVolumeClaims(deps, outcome.request)) };
  return dataWarning ? { ...result, dataWarning } : result;
}

async function warnAboutData(
  { requests, readRestoreOptions, nowMs }: DeploymentDeps,
  scope: Scope,
  outcome: Outcome,
) {
  if (!('request' in outcome)) return null;
  const { request } = outcome;
  // An accepted rollback is in the history, with its target.
  const { spec, patch } = outcome.kind === 'planned' ? outcome.change : { ...request, patch: null };
  const target = { ...request, spec, revision: readRestored(patch)?.revision ?? request.revision };
  const warning = findDataWarning(
    await requests.listReleaseCommands(scope, target),
    target,
    nowMs(),
  );
  if (warning === null) return null;
  const names = warning.releases.flatMap(({ databases }) => databases);
  const options = await readRestoreOptions(scope, names, request.namespace);
  return { ...warning, restores: listRestores(warning.releases, options, nowMs()) };
}

/** Computes the new spec, and checks it against the policy where the operation needs that. */
async function planChange(
  deps: DeploymentDeps,
  tx: Transaction,
  caller: Caller,
  current: CurrentRequest,
  change: Change,
): Promise<Result<SpecChange, WindlassError>> {
  const { spec, isDeployed } = current;
  const admit = async (planned: SpecChange) => {
    const error = await admitChange(deps, tx, caller, current, planned);
    return error === null ? ok(planned) : fail(error);
  };
  // If the Deployment doesn't exist, any change creates it.
  const admitIfAbsent = (planned: SpecChange) => (isDeployed ? ok(planned) : admit(planned));
  switch (change.operation) {
    case Operation.Update: {
      const { filled, error } = await fillVariables(deps, { caller }, change.body, current, tx);
      if (error !== null) return fail(error);
      const patched = applyPatch(current, filled, change.validateSpec);
      return patched.ok ? admit(patched.value) : patched;
    }
    case Operation.Scale: {
      // Scaling to 0 turns an autoscaler off, and scaling from 0 turns it on again.
      const isSwitch = [change.body.replicas, spec.replicas, current.liveReplicas].includes(0);
      const error = isSwitch ? null : checkReplicas(spec);
      if (error !== null) return fail(error);
      const scaled = operationChange('SCALE', spec, change.body);
      const problems = dependencyProblems(scaled.spec);
      if (problems.length > 0) return fail(invalidChange(problems));
      return admitIfAbsent(scaled);
    }
    case Operation.Restart: {
      const secret = await findChangedSecret(tx, current);
      const cause = secret === null ? {} : { cause: { kind: 'secret', name: secret } as const };
      return admitIfAbsent(operationChange('RESTART', spec, { nowMs: deps.nowMs(), ...cause }));
    }
    case Operation.Pause:
    case Operation.Resume:
      return admitIfAbsent(operationChange(change.operation, spec));
    case Operation.Rollback: {
      const planned = await planRollback(tx, current, change.body?.revision ?? null);
      // The policy may have changed since that revision.
      return planned.ok ? admit(planned.value) : planned;
    }
    case Operation.Delete:
      return ok(change.body === 'delete' ? toDataDeletion(spec) : { spec, patch: {} });
    case Operation.Unadopt: {
      const error = checkUnadoption(deps, caller, current);
      return error === null ? ok({ spec, patch: {} }) : fail(error);
    }
    case Operation.Adopt:
      return planReadoption(caller, current, change);
    default:
      return change satisfies never;
  }
}

/** @param revision null: the last version that worked. @throws `not-found` if there is none */
async function planRollback(
  tx: Transaction,
  current: CurrentRequest,
  revision: number | null,
): Promise<Result<SpecChange, WindlassError>> {
  const target = await findRollbackSpec(tx, current, revision);
  if (target === 'unreleased') return fail(notReleased(revision));
  if (target === 'oversized') return fail(oversizedRevision(revision));
  const facts = revision === null ? await readRollbackFacts(tx, current) : null;
  const objection = facts === null ? null : checkRollback(facts, target);
  if (objection !== null)
    return fail(new WindlassError('conflict', objection.message, { next: objection.next }));
  if (target === null) throw noRollbackTarget(current, revision);
  return ok(operationChange('ROLLBACK', current.spec, target));
}
