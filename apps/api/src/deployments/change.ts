/**
 * All changes of existing requests go through here: PATCH, DELETE, and the operations on a
 * deployment. Each one adds a revision to the same request.
 */
import type { Result } from '@windlass/base';
import {
  type Adopted,
  type DeploymentSpec,
  type Operation,
  type SecretUser,
  type SpecChange,
  secretNames,
  selectorLabelProblems,
} from '@windlass/deployment-model';
import type { ChangeInput, CurrentRequest, PutOutcome } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import type { Scope } from '@windlass/postgres';
import { currentTraceparent } from '@windlass/telemetry';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { buildNamespaceContext } from '../auth/namespaces.ts';
import { requireKube } from '../cluster/connection.ts';
import { type Caller, toActor, toScope } from '../http/caller.ts';
import { parseIfMatch } from '../http/entity-tag.ts';
import { parseIdempotencyKey } from '../http/idempotency-key.ts';
import { payloadHash } from '../http/payload-hash.ts';
import { invalidChange } from './apply-patch.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { dryRunChange, noChange, toRejectedDryRun } from './dry-run.ts';
import { toRejectionError } from './errors.ts';
import { findRequest } from './find.ts';
import { classifyOwners } from './policy.ts';
import { respondWithRequest, sendDryRun } from './routes/respond.ts';
import type { DryRun } from './schemas/dry-run.ts';
import type { ChangeQuery } from './schemas/parameters.ts';

/** A change of an existing request, before it is made. */
export type Change = {
  readonly target: ChangeInput['target'];
  readonly operation: Operation;
  /** The body that the client sent. Part of the payload hash, which detects retries. */
  readonly body: unknown;
  /** The revision for ROLLBACK; null: what worked last (see `rollbackTarget`). */
  readonly rollbackTo: number | null;
  /** For ADOPT: the object that replaces the adopted one. */
  readonly adopted?: Adopted;
  /** The part of the change that can name Secrets and accounts. */
  readonly secretsIn?: (rollbackSpec: DeploymentSpec | null) => SecretUser;
  /**
   * Returns the new spec, or an error. Must be pure: it is called while the row is locked.
   *
   * @param admit checks the change against the rules and the policy; null if it is accepted
   */
  readonly plan: (
    current: CurrentRequest,
    rollbackSpec: DeploymentSpec | null,
    admit: (change: SpecChange) => WindlassError | null,
  ) => Result<SpecChange, WindlassError>;
};

/** Doesn't match any row. */
export const noVersion = -1;

export async function carryOutChange(
  deps: DeploymentDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  query: ChangeQuery,
  change: Change,
): Promise<FastifyReply> {
  const input: ChangeInput = {
    ...(await buildChangeInput(deps, request, change.target)),
    payloadHash: payloadHash(formatAction(change), change.body),
    operation: change.operation,
    rollbackTo: change.rollbackTo,
    ...(change.adopted && { adopted: change.adopted }),
    readOwners: (transaction, rollbackSpec, { isDeployed, spec }) => {
      const checked = [change.secretsIn?.(rollbackSpec) ?? {}, isDeployed ? {} : spec];
      return deps.readDatabaseOwners(checked.flatMap(secretNames), transaction);
    },
    plan: (current, rollbackSpec, owners) =>
      change.plan(current, rollbackSpec, (planned) =>
        admitChange(deps, request.caller, current, planned, owners),
      ),
  };
  if (query.dryRun !== undefined) return sendDryRun(reply, await tryChange(deps, input));
  return respondWithRequest(deps, request, reply, query, async () => {
    const outcome = await deps.requests.changeRequest(input);
    if (!('request' in outcome)) throw toRejectionError(outcome, change.target);
    const record = outcome.request;
    if (outcome.kind === 'accepted') deps.onCommitted(record.identifier);
    return { status: outcome.kind === 'accepted' ? 202 : 200, record };
  });
}

/** What all changes take from the call and from the settings. */
export async function buildChangeInput(
  deps: DeploymentDeps,
  request: FastifyRequest,
  target: ChangeInput['target'],
): Promise<Omit<ChangeInput, 'payloadHash' | 'operation' | 'plan'>> {
  const scope = toScope(request.caller);
  return {
    target,
    scope,
    actor: toActor(request.caller),
    key: parseIdempotencyKey(request.headers),
    ifVersion: await desiredVersion(deps, request, scope, target),
    quota: deps.quota,
    openRevisionsMax: deps.openRevisionsMax,
    traceparent: currentTraceparent(),
  };
}

/** Checks a change against the rules and the policy. Null if it is accepted. */
export function admitChange(
  deps: DeploymentDeps,
  caller: Caller,
  current: CurrentRequest,
  { spec, patch }: SpecChange,
  owners: ReadonlyMap<string, readonly string[]>,
): WindlassError | null {
  const { adopted } = current;
  const fixed = adopted === null ? [] : selectorLabelProblems(adopted, spec);
  if (fixed.length > 0) return invalidChange(fixed);
  return deps.admission(spec, current.identifier, {
    ...buildNamespaceContext(caller, current.namespace),
    databaseOwners: classifyOwners(current.userId, owners),
    present: findPresent(current, patch),
  });
}

/**
 * What stays allowed, because the deployment has it. The spec alone doesn't prove that: it may never
 * have been applied, and a change that sets a field restores what somebody has removed with kubectl.
 */
function findPresent(
  { spec, running, isDeployed }: CurrentRequest,
  patch: SpecChange['patch'],
): readonly Partial<DeploymentSpec>[] {
  if (!isDeployed) return [];
  // The pods haven't been read yet.
  if (running.image === undefined) return [spec];
  const unchanged = Object.entries(spec).filter(
    ([field]) =>
      field === 'service' || field === 'ingress' || (patch !== null && !(field in patch)),
  );
  return [Object.fromEntries(unchanged), running];
}

async function tryChange(deps: DeploymentDeps, input: ChangeInput): Promise<DryRun> {
  // A dry run always needs a cluster, so check this first.
  requireKube(deps.kube);
  const outcome = await deps.requests.changeRequest({ ...input, key: null, dryRun: true });
  return dryRunOutcome(deps, input, outcome);
}

/** Completes a dry run of the store with one in the cluster. */
export async function dryRunOutcome(
  deps: DeploymentDeps,
  { operation, target, adopted }: Pick<ChangeInput, 'operation' | 'target' | 'adopted'>,
  outcome: PutOutcome,
): Promise<DryRun> {
  if (outcome.kind === 'planned') return dryRunChange(deps, operation, outcome, adopted);
  if ('request' in outcome) return noChange;
  const error = toRejectionError(outcome, target);
  if (['refused', 'quota-exceeded', 'address-taken'].includes(outcome.kind))
    return toRejectedDryRun(error);
  throw error;
}

/**
 * The version that If-Match requires; null: any. If it lists several, this is the one that the
 * request has now. If the request changes before the update, that version no longer matches.
 */
async function desiredVersion(
  deps: Pick<DeploymentDeps, 'requests'>,
  request: FastifyRequest,
  scope: Scope,
  target: ChangeInput['target'],
): Promise<number | null> {
  const desired = parseIfMatch(request.headers['if-match']);
  switch (desired.kind) {
    case 'any':
      return null;
    case 'malformed':
      throw new WindlassError('validation-failed', 'If-Match must be a list of ETags.', {
        fields: [{ field: 'header.if-match', message: 'must be * or quoted tags such as "7"' }],
      });
    case 'versions': {
      const [only] = desired.versions;
      if (only === undefined) return noVersion;
      if (desired.versions.length === 1) return only;
      const current = await findRequest(deps.requests, scope, target);
      return current !== null && desired.versions.includes(current.version)
        ? current.version
        : noVersion;
    }
    default:
      return desired satisfies never;
  }
}

/** The same body for another operation or target is a different payload. */
function formatAction(change: Change): string {
  const target = 'request' in change.target ? change.target.request : change.target.identifier;
  return `${change.operation} ${target}`;
}
