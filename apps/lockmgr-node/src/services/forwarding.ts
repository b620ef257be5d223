/**
 * Forwards unary calls to the leader, once, so that simple clients work behind a load balancer.
 *
 * With an operator's call, the node sends the operator's name. The leader trusts it if the node is
 * authenticated. Without peer authentication, the leader checks the operator's own token.
 */

import { type DescMethodUnary, fromBinary, type MessageShape, toBinary } from '@bufbuild/protobuf';
import { type Client, type Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { pause } from '@windlass/base';
import {
  asBuffer,
  callMetadata,
  fromCallStatus,
  GrpcError,
  getMethodPath,
  type UnaryContext,
} from '@windlass/grpc';
import { LockCode } from '@windlass/lock-wire';
import { ClusterService } from '@windlass/proto/lock/v1/cluster';
import { LockFailure } from '../base/lock-failure.ts';
import { cancelledError, type LockCalls } from '../group/lock-calls.ts';
import {
  isUnsent,
  type LeaderConnections,
  waitForLeaderConnection,
} from '../peers/leader-connections.ts';
import type { PeerGuard } from '../peers/peer-guard.ts';
import { type CallHeaders, type FindRoute } from '../peers/routes.ts';
import { type AccessRules, forwardedKey, operatorKey, operatorTokenKey } from './access.ts';
import { type Caller, uncheckedCaller } from './callers.ts';
import { type ClientAddressResolver, clientKey } from './client-address.ts';

/** How long to retry if the leader can't be reached: several elections. */
const leaderWaitMs = 3_000;
const retryMs = 50;

/** Statuses that gRPC itself sets when a connection breaks during a call. */
const connectionLostStatuses = new Set<number>([status.UNAVAILABLE, status.CANCELLED]);
const streamResetMessage = 'Received RST_STREAM';

type ForwardingOptions = {
  readonly calls: LockCalls;
  readonly connections: LeaderConnections;
  readonly access: AccessRules;
  readonly getClientAddress: ClientAddressResolver;
  readonly guard: PeerGuard;
  readonly findRoute: FindRoute;
};

/** `operators`: the response depends on whether the caller is an operator. */
export type Callers = 'anyone' | 'operators';

/** @param caller only for LockService */
export type UnaryHandler<Method extends DescMethodUnary> = (
  request: MessageShape<Method['input']>,
  context: UnaryContext,
  caller?: Caller,
) => Promise<MessageShape<Method['output']>>;

/** Calls `fail` if a forwarded call should be given up. Returns a function that stops this. */
type WatchCall = (fail: (failure: LockFailure) => void) => () => void;

export type Forwarding = ReturnType<typeof createForwarding>;

export function createForwarding(options: ForwardingOptions) {
  const { calls, connections } = options;

  /** A transfer or a removal can itself replace the leader, which still responds afterwards. */
  function watchCall(method: DescMethodUnary, address: string): WatchCall {
    if (method.parent === ClusterService) return (fail) => calls.onInterrupt(fail);
    return (fail) => {
      const forgetInterrupt = calls.onInterrupt(fail);
      const forgetLeader = calls.onLeaderReplaced(address, fail);
      return () => {
        forgetInterrupt();
        forgetLeader();
      };
    };
  }

  /** Handles the call on this node, or forwards the call to the leader. */
  function unary<Method extends DescMethodUnary>(
    method: Method,
    handle: UnaryHandler<Method>,
    callers: Callers = 'anyone',
  ): UnaryHandler<Method> {
    const forwardToLeader: UnaryHandler<Method> = async (
      request,
      context,
      caller = uncheckedCaller,
    ) => {
      const bytes = toBinary(method.input, request);
      const untilMs = performance.now() + leaderWaitMs;
      for (;;) {
        const address = await calls.leaderAddress(context);
        if (address === '') return handle(request, context, caller);
        const { headers, target } = options.findRoute(address);
        const metadata = buildMetadata(options, context, callers, {
          ...headers,
          ...caller.headers,
        });
        try {
          const response = await connections.use(target, async (client) => {
            await waitForLeaderConnection(client, target, calls);
            if (context.signal.aborted) throw cancelledError();
            const watch = watchCall(method, address);
            return forward(client, getMethodPath(method), bytes, metadata, context, watch);
          });
          return fromBinary<Method['output']>(method.output, response);
        } catch (error) {
          // Followers still name a crashed leader for one election timeout. The call is then never
          // sent, so it is safe to retry.
          if (!isUnsent(error) || performance.now() > untilMs) {
            throw isConnectionLost(error, context) ? toLostLeaderFailure(error) : error;
          }
          await pause(retryMs, context.signal);
        }
      }
    };
    return async (request, context, caller) => {
      try {
        return await handle(request, context, caller);
      } catch (error) {
        if (!(error instanceof LockFailure) || error.code !== LockCode.NotLeader) throw error;
        if (context.metadata.get(forwardedKey).length > 0) throw error;
      }
      return forwardToLeader(request, context, caller);
    };
  }

  return { unary };
}

/** True for transport errors. Errors from the leader itself have details. */
function isConnectionLost(error: unknown, { signal }: UnaryContext): error is GrpcError {
  if (isUnsent(error)) return true;
  if (!(error instanceof GrpcError) || error.details.length > 0 || signal.aborted) return false;
  return connectionLostStatuses.has(error.code) || error.message.startsWith(streamResetMessage);
}

function toLostLeaderFailure(error: GrpcError): LockFailure {
  const message = `the connection to the leader was lost before it responded (${error.message}); retry the call unchanged`;
  return new LockFailure(LockCode.Unavailable, message);
}

function buildMetadata(
  { access, getClientAddress, guard }: ForwardingOptions,
  context: UnaryContext,
  callers: Callers,
  headers: CallHeaders,
): Metadata {
  const client = getClientAddress(context.metadata, context.peer());
  // Otherwise, an acquire would wait at the leader after its client has disconnected.
  if (client === null || context.signal.aborted) throw cancelledError();
  const metadata = callMetadata({ [forwardedKey]: '1', [clientKey]: client, ...headers }, null);
  for (const value of context.metadata.get('traceparent')) metadata.add('traceparent', value);
  if (callers === 'anyone') return metadata;
  const operator = access.findOperator(context.metadata, context.peer());
  if (operator === null) return metadata;
  if (guard.isGuarded) metadata.set(operatorKey, Buffer.from(operator));
  else {
    for (const value of context.metadata.get('authorization'))
      metadata.set(operatorTokenKey, value);
  }
  return metadata;
}

function forward(
  client: Client,
  path: string,
  request: Uint8Array,
  metadata: Metadata,
  context: UnaryContext,
  watch: WatchCall,
): Promise<Buffer> {
  // Without a deadline, a call can wait as long as its session lives. If the leader crashes,
  // the health checks of the connection end the call.
  const deadline = Date.now() + (context.remainingMs() ?? Number.POSITIVE_INFINITY);
  return new Promise((resolve, reject) => {
    const call = client.makeUnaryRequest<Uint8Array, Buffer>(
      path,
      asBuffer,
      (bytes) => bytes,
      request,
      metadata,
      { deadline },
      (error: ServiceError | null, response?: Buffer) => {
        forget();
        context.signal.removeEventListener('abort', cancel);
        if (error !== null) reject(fromCallStatus(error, error));
        else if (response === undefined) reject(new Error('the leader sent no response'));
        else resolve(response);
      },
    );
    const cancel = () => call.cancel();
    const forget = watch((failure) => {
      call.cancel();
      reject(failure);
    });
    context.signal.addEventListener('abort', cancel, { once: true });
  });
}
