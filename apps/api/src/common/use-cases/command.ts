/** What a route passes to a use case, besides the body. Read next: ../http/parse-command.ts. */
import { hash } from 'node:crypto';
import { canonicalJson } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { WriteContext } from '@windlass/team-model';
import { currentTraceparent } from '@windlass/telemetry';
import { type Caller, toActor, toScope } from '../http/caller.ts';
import type { FileTurn } from './file-turn.ts';

export type Command = {
  readonly caller: Caller;
  /** Null if the client sent none, and in a dry run. */
  readonly idempotencyKey: string | null;
  readonly precondition: Precondition;
  readonly isDryRun: boolean;
  /** Only in the dry run of a file's document. The file has taken the slot for it. */
  readonly turn?: FileTurn;
  /** Only for deployments: overrides a refusal of the preflight check. */
  readonly acceptedRisk?: string | undefined;
  /** Null if the client doesn't wait, and in a dry run. */
  readonly wait: Wait | null;
};

export type Precondition =
  | { readonly kind: 'none' | 'exists' | 'absent' }
  /** The resource must have one of these versions. An empty list never matches. */
  | { readonly kind: 'version'; readonly versions: readonly number[] };

export type Wait = {
  /** `applied` and `rollout` are for deployments, and `ended` is for databases. */
  readonly until: 'applied' | 'rollout' | 'ended';
  readonly timeoutSeconds: number;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
  /** The namespace of the request's target, if any. The caller may not be a member. */
  readonly namespace: string | null;
  /** The request doesn't count as in flight until `idle` resolves. Then it waits for its turn. */
  readonly idleDuring: (idle: Promise<void>) => Promise<void>;
};

/**
 * Call this while the resource is locked, and after checking for a retry: the first attempt has
 * already changed the version.
 *
 * @param version null if the resource doesn't exist
 * @throws WindlassError `version-mismatch`
 */
export function checkPrecondition(
  { precondition }: Pick<Command, 'precondition'>,
  resource: 'deployment' | 'database',
  version: number | null,
): void {
  const mismatch = (detail: string) =>
    new WindlassError('version-mismatch', `The ${resource} ${detail}`, {
      extra: version === null ? {} : { version },
    });
  if (precondition.kind === 'none') return;
  if (precondition.kind === 'absent') {
    if (version !== null) throw mismatch('already exists.');
  } else if (version === null) {
    throw mismatch('does not exist. To create it, omit If-Match.');
  } else if (precondition.kind === 'version' && !precondition.versions.includes(version)) {
    throw mismatch(`has changed, and is now at version ${version}. Read it again, then retry.`);
  }
}

/**
 * What the stores need to record who made a change, and to recognize a retry.
 *
 * @param action the operation and its target, such as `SCALE web`. Hashes are stored, so changing
 *   an action breaks retries during an upgrade
 * @param body as the client sent it. The order of its members doesn't affect the hash
 */
export function toWriteContext(
  { caller, idempotencyKey }: Command,
  action: string,
  body: unknown,
): WriteContext {
  return {
    scope: toScope(caller),
    teamNamespaces: caller.teams.all,
    actor: toActor(caller),
    key: idempotencyKey,
    payloadHash: hash('sha256', `${action}\n${canonicalJson(body)}`, 'hex'),
    traceparent: currentTraceparent(),
  };
}
