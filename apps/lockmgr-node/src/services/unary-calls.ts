/**
 * The unary calls of LockService, one method for each. The leader serves them (see
 * group/lock-calls.ts), and other nodes forward them (see forwarding.ts).
 */
import { create } from '@bufbuild/protobuf';
import type { UnaryContext } from '@windlass/grpc';
import {
  close,
  LockCode,
  type Operation,
  OperationKind,
  type OperationResult,
  release,
} from '@windlass/lock-wire';
import {
  type AcquireRequest,
  type AcquireResponse,
  AcquireResponseSchema,
  type CampaignRequest,
  type CampaignResponse,
  CampaignResponseSchema,
  type CloseSessionRequest,
  type CloseSessionResponse,
  CloseSessionResponseSchema,
  type ForceReleaseRequest,
  type ForceReleaseResponse,
  ForceReleaseResponseSchema,
  type GetRequest,
  type GetResponse,
  GetResponseSchema,
  type OpenSessionRequest,
  type OpenSessionResponse,
  OpenSessionResponseSchema,
  type ProclaimRequest,
  type ProclaimResponse,
  ProclaimResponseSchema,
  type ReleaseRequest,
  type ReleaseResponse,
  ReleaseResponseSchema,
  type RenewSessionRequest,
  type RenewSessionResponse,
  RenewSessionResponseSchema,
  type ResignRequest,
  type ResignResponse,
  ResignResponseSchema,
  type TryAcquireRequest,
  type TryAcquireResponse,
  TryAcquireResponseSchema,
  type ValidateRequest,
  type ValidateResponse,
  ValidateResponseSchema,
} from '@windlass/proto/lock/v1';
import { LockFailure } from '../base/lock-failure.ts';
import {
  type CallContext,
  type LockCalls,
  toLockFailure,
  uncancellable,
} from '../group/lock-calls.ts';
import type { ClientAddressResolver } from './client-address.ts';
import type { EventHistory } from './event-history.ts';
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
import { OrphanedGrants } from './orphaned-grants.ts';
import type { RequestChecks } from './request-checks.ts';
import type { SessionQuota } from './session-quota.ts';
import type { TokenAges } from './token-ages.ts';

/** The reason for a force-release is written to the audit log. */
const reasonBytesMax = 1_024;

/** A call whose client is known. */
type ClientContext = CallContext & Pick<UnaryContext, 'metadata' | 'peer'>;

type UnaryLockCallsDeps = {
  readonly ages: TokenAges;
  readonly calls: LockCalls;
  readonly checks: RequestChecks;
  readonly getClientAddress: ClientAddressResolver;
  readonly history: EventHistory;
  readonly quota: SessionQuota;
};

export class UnaryLockCalls {
  readonly #deps: UnaryLockCallsDeps;
  readonly #orphanedGrants: OrphanedGrants;

  constructor(deps: UnaryLockCallsDeps) {
    this.#deps = deps;
    this.#orphanedGrants = new OrphanedGrants(deps.calls);
  }

  async openSession(
    request: OpenSessionRequest,
    context: ClientContext,
  ): Promise<OpenSessionResponse> {
    const { clientName, scope, ttlMs } = request;
    this.#deps.checks.requireScope(parseScope(scope));
    const problem = this.#deps.checks.hello({ ttlMs, clientName });
    if (problem !== null) throw new LockFailure(LockCode.Invalid, problem);
    const opened = this.#deps.quota.open(
      this.#deps.getClientAddress(context.metadata, context.peer()),
    );
    let sessionId: number | null = null;
    try {
      const response = await this.#deps.calls.submit(
        { kind: 'open', ttlMs, clientName },
        uncancellable,
      );
      if (response.kind !== 'opened') throw toLockFailure(response);
      sessionId = response.sessionId;
      return create(OpenSessionResponseSchema, {
        sessionId: BigInt(sessionId),
        ttlMs: response.ttlMs,
        clusterId: BigInt(this.#deps.calls.runner().clusterId),
      });
    } finally {
      opened(sessionId);
    }
  }

  async renewSession(
    request: RenewSessionRequest,
    context: ClientContext,
  ): Promise<RenewSessionResponse> {
    const sessionId = this.#session(request.sessionId, context);
    const response = await this.#deps.calls.submit({ kind: 'renew', sessionId }, context);
    if (response.kind !== 'renewed') throw toLockFailure(response);
    return create(RenewSessionResponseSchema, { ttlMs: response.ttlMs });
  }

  async closeSession(
    request: CloseSessionRequest,
    context: ClientContext,
  ): Promise<CloseSessionResponse> {
    const sessionId = this.#session(request.sessionId, context);
    // If this is a retry after a lost response, the session is already gone.
    await ignoreCode(
      LockCode.SessionExpired,
      this.#operate(sessionId, close({ sequence: 0 }), context),
    );
    return create(CloseSessionResponseSchema);
  }

  async acquire(request: AcquireRequest, context: ClientContext): Promise<AcquireResponse> {
    const operation = toAcquireOperation(request.sequence, request.acquire);
    const sessionId = this.#session(request.sessionId, context);
    const result = await this.#operate(sessionId, operation, context);
    return create(AcquireResponseSchema, { grant: toGrant(operation, result) });
  }

  async tryAcquire(
    request: TryAcquireRequest,
    context: ClientContext,
  ): Promise<TryAcquireResponse> {
    const operation = toAcquireOperation(request.sequence, request.acquire, 0);
    try {
      const sessionId = this.#session(request.sessionId, context);
      const result = await this.#operate(sessionId, operation, context);
      const grant = toGrant(operation, result);
      return create(TryAcquireResponseSchema, { acquired: true, grant });
    } catch (error) {
      if (!(error instanceof LockFailure) || error.code !== LockCode.Held) throw error;
      return create(TryAcquireResponseSchema, { acquired: false });
    }
  }

  async release(request: ReleaseRequest, context: ClientContext): Promise<ReleaseResponse> {
    const operation = toReleaseOperation(request.sequence, request.release);
    const sessionId = this.#session(request.sessionId, context);
    const { holdCount } = await this.#operate(sessionId, operation, context);
    return create(ReleaseResponseSchema, { holdCount });
  }

  async validate(request: ValidateRequest, context: CallContext): Promise<ValidateResponse> {
    const { key } = request;
    this.#checkRead(key, request.scope);
    const token = toSafeInteger('token', request.token);
    const response = await this.#deps.calls.submit({ kind: 'validate', key, token }, context);
    if (response.kind !== 'validity') throw toLockFailure(response);
    const lastExclusiveToken = BigInt(response.lastExclusiveToken);
    return create(ValidateResponseSchema, { valid: response.valid, lastExclusiveToken });
  }

  /** @param showsSessions false: session IDs are 0 */
  async get(
    request: GetRequest,
    context: CallContext,
    showsSessions = false,
  ): Promise<GetResponse> {
    const { key } = request;
    this.#checkRead(key, request.scope);
    const response = await this.#deps.calls.submit({ kind: 'get', key }, context);
    if (response.kind !== 'lock') throw toLockFailure(response);
    return create(GetResponseSchema, {
      lock: toLockMessage(key, response.lock, showsSessions, this.#deps.ages),
      index: BigInt(response.index),
    });
  }

  /** @param actor the operator, for the audit log; already checked by access.ts */
  async forceRelease(
    request: ForceReleaseRequest,
    context: CallContext,
    actor: string,
  ): Promise<ForceReleaseResponse> {
    const { key, reason } = request;
    this.#checkRead(key, request.scope);
    if (reason === '' || Buffer.byteLength(reason) > reasonBytesMax) {
      const message = `reason: must have 1 to ${reasonBytesMax} bytes`;
      throw new LockFailure(LockCode.Invalid, message);
    }
    const token = toSafeInteger('token', request.token);
    const response = await this.#deps.calls.submit(
      { kind: 'force-release', key, token, actor, reason },
      context,
    );
    if (response.kind !== 'force-released') throw toLockFailure(response);
    const { released } = response;
    if (released > 0) return create(ForceReleaseResponseSchema, { released });
    // A retry after a lost response gets the same result, because a token identifies one hold.
    const isRepeated = token !== 0 && this.#deps.history.wasForceReleased(key, token);
    if (!isRepeated) {
      const how = token === 0 ? '' : ' with this token';
      throw new LockFailure(LockCode.NotFound, `the lock isn't held${how}`);
    }
    return create(ForceReleaseResponseSchema, { released: 1 });
  }

  async campaign(request: CampaignRequest, context: ClientContext): Promise<CampaignResponse> {
    const { election, scope, sequence, value, waitMs } = request;
    const operation = toAcquireOperation(sequence, {
      $typeName: 'windlass.lock.v1.Acquire',
      key: election,
      mode: 0,
      permits: 0,
      limit: 0,
      waitMs,
      metadata: value,
      scope,
    });
    const sessionId = this.#session(request.sessionId, context);
    const result = await this.#operate(sessionId, operation, context);
    const term = BigInt(result.token);
    // The session already leads, so only its value changes, as with Proclaim.
    if (result.holdCount > 1) {
      await this.#operate(sessionId, toMetadataOperation(0n, election, term, value), context);
    }
    return create(CampaignResponseSchema, { term });
  }

  async proclaim(request: ProclaimRequest, context: ClientContext): Promise<ProclaimResponse> {
    const { election, sequence, term, value } = request;
    const operation = toMetadataOperation(sequence, election, term, value);
    await this.#operate(this.#session(request.sessionId, context), operation, context);
    return create(ProclaimResponseSchema);
  }

  async resign(request: ResignRequest, context: ClientContext): Promise<ResignResponse> {
    const { election, scope, sequence, term } = request;
    const sessionId = this.#session(request.sessionId, context);
    const hold = {
      $typeName: 'windlass.lock.v1.Release',
      key: election,
      token: term,
      scope,
    } as const;
    const first = toReleaseOperation(sequence, hold);
    let left: OperationResult | null = await this.#operate(sessionId, first, context);
    // Release once per campaign. On a retry, the first release returns its stored result, although
    // the remaining holds may already be released.
    while (left !== null && left.holdCount > 0) {
      const released = this.#operate(sessionId, toReleaseOperation(0n, hold), context);
      left = await ignoreCode(LockCode.NotHeld, released);
    }
    return create(ResignResponseSchema);
  }

  #session(sessionId: bigint, context: ClientContext): number {
    if (sessionId === 0n) throw new LockFailure(LockCode.Invalid, 'session_id: is missing');
    const id = toSafeInteger('session_id', sessionId);
    this.#deps.checks.requireSession(id);
    this.#deps.quota.use(id, () => this.#deps.getClientAddress(context.metadata, context.peer()));
    return id;
  }

  async #operate(
    sessionId: number,
    operation: Operation,
    context: CallContext,
  ): Promise<OperationResult> {
    const problem = this.#deps.checks.operation(operation);
    if (problem !== null) throw new LockFailure(problem.code, problem.message);
    const request = { kind: 'operation', sessionId, operation } as const;
    const isAcquire = operation.kind === OperationKind.Acquire;
    return unwrapResult(
      await (isAcquire ? this.#orphanedGrants : this.#deps.calls).submit(request, context),
    );
  }

  #checkRead(key: string, scope: number): void {
    const operation = release({ sequence: 0, key, token: 0, scope: parseScope(scope) });
    const problem = this.#deps.checks.operation(operation);
    if (problem !== null) throw new LockFailure(problem.code, problem.message);
  }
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
