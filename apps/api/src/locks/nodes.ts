/**
 * The connections to the nodes of this region's lock manager. LOCKS_ADDRESS is only the seed: each
 * status lists all nodes. So the API can use another node if one hangs, and can report which nodes
 * are up if there is no leader.
 */
import { systemClock } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { type CallOptions, type GrpcClientOptions, GrpcError, grpcClient } from '@windlass/grpc';
import { isConclusive, type NodeStatus, type ScopeName } from '@windlass/lock-status';
import { LockService } from '@windlass/proto/lock/v1';
import { ClusterService, MemberRole, type StatusResponse } from '@windlass/proto/lock/v1/cluster';

/** A node waits for up to 1 s for its leader's status. */
const statusDeadlineMs = 2_000;
/** A node that the leader can't reach may still respond here, and report why. */
const lostNodeWaitMs = 200;
/** A node waits for up to 3 s for an election. */
const callDeadlineMs = 4_000;
/** If the second node fails too, the cause is the cluster. */
const attemptsMax = 2;

const metadataByScope = { REGIONAL: {}, GLOBAL: { 'windlass-group': 'regions' } };

type Node = ReturnType<typeof connect>;

export class LockNodes {
  readonly #configured: readonly string[];
  readonly #options: GrpcClientOptions;
  readonly #getToken: () => string | null;
  readonly #nodes = new Map<string, Node>();
  /** Addresses of the members, from the newest status that had any. */
  #members: readonly string[] = [];
  #isClosed = false;

  /** @param getToken called for each call, because the token's file can change */
  constructor(
    configured: readonly string[],
    options: GrpcClientOptions,
    getToken: () => string | null,
  ) {
    this.#configured = configured;
    this.#options = options;
    this.#getToken = getToken;
  }

  /**
   * Queries all nodes in parallel. Resolves as soon as one response is conclusive, so a node that
   * hangs only causes a long delay if there is no leader.
   *
   * @returns at least one status; rejects with `unavailable` otherwise
   */
  statuses(scope: ScopeName): Promise<readonly NodeStatus[]> {
    const { promise, resolve, reject } = Promise.withResolvers<readonly NodeStatus[]>();
    const requested = new Set<string>();
    const responses: NodeStatus[] = [];
    const failures: unknown[] = [];
    const requestFromNewNodes = () => {
      for (const address of this.#addresses())
        if (!requested.has(address)) void requestStatus(address);
    };
    const requestStatus = async (address: string) => {
      requested.add(address);
      try {
        const status = await this.#status(address, scope);
        responses.push(status);
        const hasLostNode = (status.leader ?? status).members.some(
          ({ active }) => active === false,
        );
        const finish = () => resolve([...responses]);
        if (isConclusive(scope, status)) setTimeout(finish, hasLostNode ? lostNodeWaitMs : 0);
        requestFromNewNodes();
      } catch (error) {
        failures.push(error);
      }
      if (responses.length + failures.length < requested.size) return;
      if (responses.length > 0) resolve(responses);
      else reject(toUnreachableError(this.#configured, failures[0]));
    };
    this.#forgetOldMembers();
    requestFromNewNodes();
    return promise;
  }

  /**
   * Calls the node that responded last, which forwards the call to the leader. Call `statuses`
   * first. The call must be safe to repeat.
   */
  async call<Value>(
    work: (calls: Node['locks']['calls'], options: CallOptions) => Promise<Value>,
  ): Promise<Value> {
    const nodes = [...this.#nodes.values()]
      .toSorted((left, right) => right.respondedMs - left.respondedMs)
      .slice(0, attemptsMax);
    let failure: unknown = toUnreachableError(this.#configured, null);
    for (const node of nodes) {
      try {
        return await work(node.locks.calls, this.#toCallOptions(callDeadlineMs));
      } catch (error) {
        if (!isTransient(error)) throw error;
        failure = error;
      }
    }
    throw failure;
  }

  close(): void {
    this.#isClosed = true;
    for (const node of this.#nodes.values()) node.close();
    this.#nodes.clear();
  }

  #toCallOptions(deadlineMs: number, metadata: CallOptions['metadata'] = {}): CallOptions {
    const token = this.#getToken();
    return {
      deadlineMs,
      metadata: { ...metadata, ...(token && { authorization: `Bearer ${token}` }) },
    };
  }

  #addresses(): readonly string[] {
    return [...this.#configured, ...this.#members];
  }

  async #status(address: string, scope: ScopeName): Promise<NodeStatus> {
    if (this.#isClosed) throw new WindlassError('unavailable', 'The server is shutting down.');
    const node = this.#nodes.getOrInsertComputed(address, () => connect(address, this.#options));
    const options = this.#toCallOptions(statusDeadlineMs, metadataByScope[scope]);
    const status = await node.cluster.calls.status({ withLeader: true }, options);
    node.respondedMs = systemClock.monotonicMs();
    const { members } = status.leader ?? status;
    // The members of the group for GLOBAL locks have no addresses.
    if (scope === 'REGIONAL' && members.length > 0) {
      this.#members = members.map((member) => member.address);
    }
    return toNodeStatus(status);
  }

  #forgetOldMembers(): void {
    const addresses = this.#addresses();
    for (const [address, node] of this.#nodes) {
      if (addresses.includes(address)) continue;
      node.close();
      this.#nodes.delete(address);
    }
  }
}

export function toNodeStatus(status: StatusResponse): NodeStatus {
  const members = status.members.map((each) => ({
    ...each,
    isVoter: each.role === MemberRole.VOTER,
  }));
  return { ...status, members, leader: status.leader && toNodeStatus(status.leader) };
}

/** True if the node or its leader is unavailable. The call may still have taken effect. */
export function isTransient(error: unknown): error is GrpcError {
  const codes = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'CANCELLED'];
  return error instanceof GrpcError && codes.includes(error.codeName);
}

function connect(address: string, options: GrpcClientOptions) {
  const locks = grpcClient(LockService, address, options);
  const cluster = grpcClient(ClusterService, address, options);
  const close = () => {
    locks.close();
    cluster.close();
  };
  return { locks, cluster, close, respondedMs: 0 };
}

function toUnreachableError(addresses: readonly string[], cause: unknown): WindlassError {
  // grpc-js only passes on the text of a failed handshake.
  const isTls = cause instanceof GrpcError && /certificate|TLS|SSL routines/.test(cause.message);
  const hint = isTls
    ? ' The TLS handshake failed. Check LOCKS_CA_FILE, and for mutual TLS, LOCKS_CERT_FILE and LOCKS_KEY_FILE.'
    : '';
  const detail = `The lock manager is unreachable at ${addresses.join(', ')}.${hint}`;
  return new WindlassError('unavailable', detail, { cause });
}
