/** RaftService, for the other nodes: Raft messages, snapshots, and the calls of bootstrap/. */

import {
  create,
  type DescMessage,
  type DescMethodUnary,
  fromBinary,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { systemClock } from '@windlass/base';
import {
  getPeerIdentity,
  type ServedService,
  serve,
  toCallStatus,
  type UnaryContext,
} from '@windlass/grpc';
import type { LockReplica } from '@windlass/lock-replica';
import { LockCode, LockScope } from '@windlass/lock-wire';
import {
  FormResponseSchema,
  type JoinRequest,
  JoinResponseSchema,
  type ProbeRequest,
  type ProbeResponse,
  ProbeResponseSchema,
  RaftService,
  type RegionDescription,
} from '@windlass/proto/lock/internal/v1/raft';
import type { Log } from '@windlass/telemetry';
import { invalidArgument, LockFailure } from '../base/lock-failure.ts';
import { machineVersionMax, versionTooOldError } from '../base/machine-versions.ts';
import { type CallContext, toLockFailure } from '../group/lock-calls.ts';
import type { RaftGroup } from '../group/raft-group.ts';
import { startHeartbeat } from '../peers/heartbeat.ts';
import { isReachableAt } from '../peers/peer-calls.ts';
import { bufferedBytesMax, heartbeatFrame, linkHeartbeat } from '../peers/peer-link.ts';
import { PendingBytes } from '../peers/pending-bytes.ts';
import { receiveSnapshot } from '../peers/snapshot-transfer.ts';

/** The peer replaces a dead stream itself. Between regions, a full frame can take seconds. */
const inboundHeartbeat = { ...linkHeartbeat, timeoutMs: 15_000 };

type RaftServiceDeps = {
  readonly group: RaftGroup;
  readonly log: Log;
  /** Only for the global group; otherwise null. */
  readonly describeRegion: (() => RegionDescription) | null;
  /** Called when the process can't continue. */
  readonly fail: (error: unknown) => void;
};

export function createRaftService(deps: RaftServiceDeps): ServedService {
  const { group } = deps;
  const { guard } = group.network;
  const { method } = RaftService;
  return serve(
    RaftService,
    {
      exchange: (stream) => {
        guard.require(stream.metadata, getPeerIdentity(stream));
        return exchange(group, stream);
      },
      installSnapshot: (stream) => {
        guard.require(stream.metadata, getPeerIdentity(stream));
        return receiveSnapshot(group.runner, stream, deps);
      },
      probe: guarded(group, method.probe, (request) => probe(deps, request)),
      form: guarded(group, method.form, async (request) =>
        create(FormResponseSchema, { accepted: await group.form(request) }),
      ),
      join: guarded(group, method.join, async (request, context) => {
        await join(deps, request, context);
        return create(JoinResponseSchema);
      }),
    },
    // Raw bytes, so that nothing is decoded before the caller is authenticated.
    { raw: ['exchange', 'installSnapshot', 'probe', 'form', 'join'] },
  );
}

/** Serves a peer's stream of Raft messages, until it ends, is silent, or this node shuts down. */
function exchange(group: RaftGroup, stream: ServerDuplexStream<Buffer, Uint8Array>): void {
  const pending = new PendingBytes();
  let isOpen = true;
  const release = () => {
    isOpen = false;
    heartbeat.stop();
    group.transport?.removeInbound(send);
  };
  const end = () => {
    release();
    stream.end();
  };
  const send = (frame: Uint8Array): boolean => {
    if (pending.total > bufferedBytesMax) return false;
    pending.add(frame.length);
    stream.write(frame, pending.sent);
    return true;
  };
  const heartbeat = startHeartbeat(inboundHeartbeat, () => send(heartbeatFrame), end);
  send(heartbeatFrame);
  const forget = group.calls.onInterrupt(end);
  stream.on('data', (frame: Buffer) => {
    heartbeat.received();
    if (frame.length === 0 || stream.writableEnded) return;
    try {
      const sender = group.receive(frame);
      if (sender !== 0 && isOpen) group.transport?.setInbound(sender, send);
    } catch (error) {
      stream.emit('error', toCallStatus(error));
    }
  });
  stream.on('end', end);
  stream.on('error', release);
  stream.once('cancelled', () => {
    forget();
    release();
  });
}

function guarded<Method extends DescMethodUnary>(
  { network }: RaftGroup,
  { input, output }: Method,
  handle: (
    request: MessageShape<Method['input']>,
    context: UnaryContext,
  ) => MessageShape<Method['output']> | Promise<MessageShape<Method['output']>>,
): (bytes: Buffer, context: UnaryContext) => Promise<Uint8Array> {
  return async (bytes, context) => {
    network.guard.require(context.metadata, context.peer());
    return toBinary(output, await handle(decode<Method['input']>(input, bytes), context));
  };
}

function decode<Schema extends DescMessage>(schema: Schema, bytes: Buffer): MessageShape<Schema> {
  try {
    return fromBinary(schema, bytes);
  } catch (cause) {
    throw invalidArgument(`${schema.name}: can't be read: ${String(cause)}`);
  }
}

function probe({ describeRegion, group }: RaftServiceDeps, request: ProbeRequest): ProbeResponse {
  const { deps, runner, scope, self } = group;
  // In the global group, the name is the address.
  const advertised = scope === LockScope.Regional ? deps.settings.advertisedAddress : null;
  const common = {
    clusterId: BigInt(group.clusterId ?? 0),
    memberId: BigInt(self.id),
    name: self.name,
    machineVersionMax,
    advertisedAddress: advertised ?? '',
    tokenFloor: BigInt(deps.settings.tokenFloor),
    nowMs: BigInt(systemClock.nowMs()),
    kubernetesNode: deps.settings.kubernetesNode ?? '',
    ...(describeRegion === null ? {} : { region: describeRegion() }),
  };
  if (runner === null) return create(ProbeResponseSchema, common);
  const { replica } = runner;
  const { configuration, raft } = replica;
  const { leader, term } = raft.status();
  const callerId = Number(request.memberId);
  const known = replica.members.find(({ id }) => id === callerId);
  if (request.address !== '' && known !== undefined && known.address !== request.address) {
    void updateAddress(group, replica, callerId, request.address);
  }
  return create(ProbeResponseSchema, {
    ...common,
    leaderId: BigInt(leader),
    leaderAddress: replica.leaderAddress,
    term: BigInt(term),
    // Only committed members. If another leader undid the change, the caller would wait forever.
    listsAsker: configuration.members.some(({ id }) => id === callerId),
  });
}

/** A member has a new address. It is only used if the member responds there. */
async function updateAddress(group: RaftGroup, replica: LockReplica, id: number, address: string) {
  if (!(await isReachableAt(group.network.peerCalls, address, id))) return;
  replica.setMemberAddress(id, address);
  group.transport?.setMembers(replica.members);
}

/** Without an operator, a node can only join as the replacement of a member with the same name. */
async function join(
  { group, log }: RaftServiceDeps,
  request: JoinRequest,
  context: CallContext,
): Promise<void> {
  const { clusterId, replica } = group.requireRunner();
  if (Number(request.clusterId) !== clusterId) {
    throw invalidArgument(`cluster_id: this node belongs to cluster ${clusterId}`);
  }
  if (request.member === undefined) throw invalidArgument('member: is missing');
  const supported = request.machineVersionMax;
  const { address, name } = request.member;
  const id = Number(request.member.id);
  const { configuration } = replica;
  // Checked before the name, so that a node that hasn't been added yet learns that it is too old.
  const { version } = replica.machine.counts();
  if (supported < version) throw versionTooOldError(name, supported, version);
  if (configuration.members.some((member) => member.id === id)) return;
  if (!configuration.members.some((member) => member.name === name)) {
    const message = `name: ${name} isn't a member; an operator must add it first (AddMember)`;
    throw new LockFailure(LockCode.PermissionDenied, message);
  }
  if (id === group.self.id) return;
  if (!(await isReachableAt(group.network.peerCalls, address, id))) {
    throw invalidArgument(`member.address: ${name} is unreachable at ${address}`);
  }
  const member = { id, name, address };
  const addition = { kind: 'add-member', member, machineVersionMax: supported } as const;
  const response = await group.calls.submit(addition, context);
  if (response.kind === 'binary-too-old') {
    throw versionTooOldError(name, supported, response.machineVersion);
  }
  if (response.kind !== 'members') throw toLockFailure(response);
  log.info('member_rejoined', { name, address, id });
}
