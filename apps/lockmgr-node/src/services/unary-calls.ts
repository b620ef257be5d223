/**
 * The unary calls of LockService, one function for each. The leader serves them (see
 * group/lock-calls.ts), and other nodes forward them (see forwarding.ts).
 */
import { create } from '@bufbuild/protobuf';
import type { UnaryContext } from '@windlass/grpc';
import type { FromClient } from '@windlass/lock-replica';
import { close, LockCode, type Operation, release } from '@windlass/lock-wire';
import {
  type AcquireRequest,
  AcquireResponseSchema,
  AcquireSchema,
  type CampaignRequest,
  CampaignResponseSchema,
  type CloseSessionRequest,
  CloseSessionResponseSchema,
  type ForceReleaseRequest,
  ForceReleaseResponseSchema,
  type GetRequest,
  GetResponseSchema,
  type OpenSessionRequest,
  OpenSessionResponseSchema,
  type ProclaimRequest,
  ProclaimResponseSchema,
  type ReleaseRequest,
  ReleaseResponseSchema,
  ReleaseSchema,
  type RenewSessionRequest,
  RenewSessionResponseSchema,
  type ResignRequest,
  ResignResponseSchema,
  type TryAcquireRequest,
  TryAcquireResponseSchema,
  type ValidateRequest,
  ValidateResponseSchema,
} from '@windlass/proto/lock/v1';
import { invalidArgument, LockFailure } from '../base/lock-failure.ts';
import {
  type CallContext,
  type LockCalls,
  toLockFailure,
  uncancellable,
} from '../group/lock-calls.ts';
import type { Caller } from './callers.ts';
import type { ClientAddressResolver } from './client-address.ts';
import {
  parseScope,
  toAcquireOperation,
  toGrant,
  toLockMessage,
  toMetadataOperation,
  toReleaseOperation,
  toSafeInteger,
  unwrapResult,
} from './lock-messages.ts';
import type { RequestChecks } from './request-checks.ts';
import type { SessionQuota } from './session-quota.ts';
import type { TokenAges } from './token-ages.ts';
import type { EventHistory } from './watches/event-history.ts';

/** The reason for a force-release is written to the audit log. */
const reasonBytesMax = 1_024;

/** A call whose client is known. */
type ClientContext = CallContext & Pick<UnaryContext, 'metadata' | 'peer'>;

type UsedSession = FromClient & { readonly sessionId: number };

type UnaryLockCallsDeps = {
  readonly ages: TokenAges;
  readonly calls: LockCalls;
  readonly checks: RequestChecks;
  readonly getClientAddress: ClientAddressResolver;
  readonly history: EventHistory;
  readonly quota: SessionQuota;
};

export type UnaryLockCalls = ReturnType<typeof createUnaryLockCalls>;

export function createUnaryLockCalls(deps: UnaryLockCallsDeps) {
  const { ages, calls, checks, getClientAddress, history, quota } = deps;

  function useSession(
    request: { readonly sessionId: bigint },
    context: ClientContext,
    caller?: Caller,
  ): UsedSession {
    if (request.sessionId === 0n) throw invalidArgument('session_id: is missing');
    const id = toSafeInteger('session_id', request.sessionId);
    checks.requireSession(id);
    quota.use(id, () => getClientAddress(context.metadata, context.peer()));
    return { sessionId: id, owner: caller?.owner };
  }

  async function operate(session: UsedSession, operation: Operation, context: CallContext) {
    requireValid(operation);
    const request = { kind: 'operation', ...session, operation } as const;
    return unwrapResult(await calls.submit(request, context));
  }

  function requireValid(operation: Operation): void {
    const problem = checks.operation(operation);
    if (problem !== null) throw new LockFailure(problem.code, problem.message);
  }

  /** Keys and scopes have the same rules in all calls, so those of a release apply. */
  function requireValidKey({ key, scope }: { readonly key: string; readonly scope: number }): void {
    requireValid(release({ sequence: 0, key, token: 0, scope: parseScope(scope) }));
  }

  return {
    openSession: async (request: OpenSessionRequest, context: ClientContext, caller?: Caller) => {
      const { clientName, scope, ttlMs } = request;
      checks.requireScope(parseScope(scope));
      const problem = checks.hello({ ttlMs, clientName });
      if (problem !== null) throw invalidArgument(problem);
      const owner = caller?.owner;
      const opened = quota.open(getClientAddress(context.metadata, context.peer()), owner);
      let sessionId: number | null = null;
      try {
        const response = await calls.submit(
          { kind: 'open', ttlMs: checks.chooseTtlMs(request), clientName, owner },
          uncancellable,
        );
        if (response.kind !== 'opened') throw toLockFailure(response);
        sessionId = response.sessionId;
        return create(OpenSessionResponseSchema, {
          sessionId: BigInt(sessionId),
          ttlMs: response.ttlMs,
          clusterId: BigInt(calls.runner().clusterId),
        });
      } finally {
        opened(sessionId);
      }
    },

    renewSession: async (request: RenewSessionRequest, context: ClientContext, caller?: Caller) => {
      const session = useSession(request, context, caller);
      const response = await calls.submit({ kind: 'renew', ...session }, context);
      if (response.kind !== 'renewed') throw toLockFailure(response);
      return create(RenewSessionResponseSchema, { ttlMs: response.ttlMs });
    },

    closeSession: async (request: CloseSessionRequest, context: ClientContext, caller?: Caller) => {
      const closed = operate(useSession(request, context, caller), close({ sequence: 0 }), context);
      // If this is a retry after a lost response, the session is already gone.
      await ignoreCode(LockCode.SessionExpired, closed);
      return create(CloseSessionResponseSchema);
    },

    acquire: async (request: AcquireRequest, context: ClientContext, caller?: Caller) => {
      const operation = toAcquireOperation(request.sequence, request.acquire);
      const result = await operate(useSession(request, context, caller), operation, context);
      return create(AcquireResponseSchema, { grant: toGrant(operation, result) });
    },

    tryAcquire: async (request: TryAcquireRequest, context: ClientContext, caller?: Caller) => {
      const operation = toAcquireOperation(request.sequence, request.acquire, 0);
      const session = useSession(request, context, caller);
      const result = await ignoreCode(LockCode.Held, operate(session, operation, context));
      if (result === null) return create(TryAcquireResponseSchema, { acquired: false });
      const grant = toGrant(operation, result);
      return create(TryAcquireResponseSchema, { acquired: true, grant });
    },

    release: async (request: ReleaseRequest, context: ClientContext, caller?: Caller) => {
      const operation = toReleaseOperation(request.release);
      await operate(useSession(request, context, caller), operation, context);
      return create(ReleaseResponseSchema);
    },

    validate: async (request: ValidateRequest, context: CallContext) => {
      requireValidKey(request);
      const token = toSafeInteger('token', request.token);
      const response = await calls.submit({ kind: 'validate', key: request.key, token }, context);
      if (response.kind !== 'validity') throw toLockFailure(response);
      const lastExclusiveToken = BigInt(response.lastExclusiveToken);
      return create(ValidateResponseSchema, { valid: response.valid, lastExclusiveToken });
    },

    /** @param showsSessions false: session IDs are 0 */
    get: async (request: GetRequest, context: CallContext, showsSessions = false) => {
      requireValidKey(request);
      const response = await calls.submit({ kind: 'get', key: request.key }, context);
      if (response.kind !== 'lock') throw toLockFailure(response);
      const lock = toLockMessage(request.key, response.lock, showsSessions, ages);
      return create(GetResponseSchema, { lock, index: BigInt(response.index) });
    },

    /** @param actor the operator, for the audit log; already checked by access.ts */
    forceRelease: async (request: ForceReleaseRequest, context: CallContext, actor: string) => {
      requireValidKey(request);
      const { key, reason } = request;
      if (reason === '' || Buffer.byteLength(reason) > reasonBytesMax) {
        throw invalidArgument(`reason: must have 1 to ${reasonBytesMax} bytes`);
      }
      const token = toSafeInteger('token', request.token);
      const call = { kind: 'force-release', key, token, actor, reason } as const;
      const response = await calls.submit(call, context);
      if (response.kind !== 'force-released') throw toLockFailure(response);
      const { released } = response;
      if (released > 0) return create(ForceReleaseResponseSchema, { released });
      // A retry after a lost response gets the same result, because a token identifies one hold.
      const isRepeated = token !== 0 && history.wasForceReleased(key, token);
      if (isRepeated) return create(ForceReleaseResponseSchema, { released: 1 });
      const how = token === 0 ? '' : ' with this token';
      throw new LockFailure(LockCode.NotFound, `the lock isn't held${how}`);
    },

    campaign: async (request: CampaignRequest, context: ClientContext, caller?: Caller) => {
      const { election: key, scope, sequence, value: metadata, waitMs } = request;
      const acquire = create(AcquireSchema, { key, waitMs, metadata, scope });
      const operation = toAcquireOperation(sequence, acquire);
      const { token } = await operate(useSession(request, context, caller), operation, context);
      return create(CampaignResponseSchema, { term: BigInt(token) });
    },

    proclaim: async (request: ProclaimRequest, context: ClientContext, caller?: Caller) => {
      const { election, sequence, term, value } = request;
      const operation = toMetadataOperation(sequence, election, term, value);
      await operate(useSession(request, context, caller), operation, context);
      return create(ProclaimResponseSchema);
    },

    resign: async (request: ResignRequest, context: ClientContext, caller?: Caller) => {
      const { election, scope, term } = request;
      const session = useSession(request, context, caller);
      const hold = create(ReleaseSchema, { key: election, token: term, scope });
      await operate(session, toReleaseOperation(hold), context);
      return create(ResignResponseSchema);
    },
  };
}

/** Returns null if the work fails with this code. */
async function ignoreCode<Value>(code: LockCode, work: Promise<Value>): Promise<Value | null> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof LockFailure && error.code === code) return null;
    throw error;
  }
}
