/** The service for operators: status of the cluster, and changes of its members. */

import { create, type DescMethodUnary } from '@bufbuild/protobuf';
import { pause } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { type ServedService, serve, type UnaryContext } from '@windlass/grpc';
import type { CallRequest } from '@windlass/lock-replica';
import { LockCode, LockScope } from '@windlass/lock-wire';
import {
  type AddMemberRequest,
  type AddMemberResponse,
  AddMemberResponseSchema,
  ClusterService,
  type Member as MemberMessage,
  MemberRole,
  MemberSchema,
  RegionSchema,
  type RemoveMemberRequest,
  type RemoveMemberResponse,
  RemoveMemberResponseSchema,
  type StatusRequest,
  StatusRequestSchema,
  type StatusResponse,
  StatusResponseSchema,
  type TransferLeadershipRequest,
  type TransferLeadershipResponse,
  TransferLeadershipResponseSchema,
} from '@windlass/proto/lock/v1/cluster';
import type { Configuration, NodeId, RaftStatus } from '@windlass/raft';
import type { Log } from '@windlass/telemetry';
import { invalidArgument, LockFailure } from '../base/lock-failure.ts';
import { versionTooOldError } from '../base/machine-versions.ts';
import { isAddress, type PeerAddress } from '../base/settings.ts';
import { type CallContext, type LockCalls, toLockFailure } from '../group/lock-calls.ts';
import type { RaftGroup } from '../group/raft-group.ts';
import { computeRegionViews } from '../group/region-views.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import { isForRegions } from '../peers/routes.ts';
import type { AccessRules } from './access.ts';
import type { Forwarding, UnaryHandler } from './forwarding.ts';
import { toSafeInteger } from './lock-messages.ts';
import type { RequestChecks } from './request-checks.ts';

/** A new node is already running, and responds immediately. */
const probeDeadlineMs = 2_000;

/** Timeout for the leader's status. The leader may be on another continent. */
const leaderStatusDeadlineMs = 1_000;

/** Names of regions have up to 63 characters, those of nodes up to 253. */
const regionMemberPattern = /^[^/\s]{1,63}\/[^/\s]{1,253}$/;

/** Enough for two round trips to a quorum, or for the promotion of a learner. */
const pendingChangeMsMax = 3_000;
const pendingChangePollMs = 20;

type ClusterServiceDeps = {
  readonly access: AccessRules;
  readonly calls: LockCalls;
  readonly checks: Pick<RequestChecks, 'requireScope'>;
  readonly forwarding: Forwarding;
  readonly group: Pick<
    RaftGroup,
    'foundLeader' | 'hasCaughtUp' | 'isSuspended' | 'placement' | 'runner' | 'scope' | 'self'
  >;
  readonly peerCalls: PeerCalls;
  /** The nodes in LOCKMGR_PEERS. */
  readonly peers: readonly PeerAddress[];
  readonly log: Log;
  readonly region: string;
  readonly buildVersion: string;
  readonly enforcesTenants: boolean;
  readonly tenants: string[];
};

/** Shortens an unchecked name for the log, because it can have several MiB. Valid names fit. */
function truncateName(name: string): string {
  return name.slice(0, 256);
}

/** The handlers for the members of one group. They forward to its leader. */
export type MemberCalls = {
  readonly addMember: UnaryHandler<typeof ClusterService.method.addMember>;
  readonly removeMember: UnaryHandler<typeof ClusterService.method.removeMember>;
  readonly status: UnaryHandler<typeof ClusterService.method.status>;
};

export function createMemberCalls(deps: ClusterServiceDeps): MemberCalls {
  return {
    status: (request, context) => fetchStatusWithLeader(deps, request, context),
    addMember: serveAtLeader(deps, ClusterService.method.addMember, addMember),
    removeMember: serveAtLeader(deps, ClusterService.method.removeMember, removeMember),
  };
}

export function createClusterService(
  deps: ClusterServiceDeps,
  members: MemberCalls,
): ServedService {
  const { method } = ClusterService;
  return serve(ClusterService, {
    ...members,
    transferLeadership: serveAtLeader(deps, method.transferLeadership, transferLeadership),
  });
}

function serveAtLeader<Method extends DescMethodUnary>(
  deps: ClusterServiceDeps,
  method: Method,
  handle: (
    deps: ClusterServiceDeps,
    ...call: Parameters<UnaryHandler<Method>>
  ) => ReturnType<UnaryHandler<Method>>,
): UnaryHandler<Method> {
  return deps.forwarding.unary(method, (...call) => handle(deps, ...call), 'operators');
}

function requireOperator(
  { access, checks }: ClusterServiceDeps,
  context: Pick<UnaryContext, 'metadata' | 'peer'>,
) {
  // Otherwise, a node without GLOBAL locks would change its regional group.
  if (isForRegions(context)) checks.requireScope(LockScope.Global);
  return access.requireOperator(context.metadata, context.peer());
}

/** Only the leader knows which nodes and regions are active. */
async function fetchStatusWithLeader(
  deps: ClusterServiceDeps,
  { withLeader }: StatusRequest,
  context: UnaryContext,
): Promise<StatusResponse> {
  const own = buildStatus(deps);
  const needsLeader = withLeader || deps.group.scope === LockScope.Global;
  if (!needsLeader || own.role === 'leader' || own.leaderAddress === '') return own;
  const atLeader = deps.forwarding.unary(ClusterService.method.status, () =>
    Promise.reject(new LockFailure(LockCode.NotLeader, "this node isn't the leader")),
  );
  const response = await Promise.race([
    atLeader(create(StatusRequestSchema), context).catch(() => null),
    pause(leaderStatusDeadlineMs, context.signal).then(() => null),
  ]);
  // There may have been an election in the meantime.
  if (response?.role !== 'leader') return buildStatus(deps);
  return { ...own, regions: response.regions, ...(withLeader ? { leader: response } : {}) };
}

function buildStatus(deps: ClusterServiceDeps): StatusResponse {
  const { buildVersion, enforcesTenants, group, region, tenants } = deps;
  const { foundLeader, isSuspended, placement, runner, self } = group;
  const common = {
    memberId: BigInt(self.id),
    name: self.name,
    region,
    buildVersion,
    enforcesTenants,
    tenants,
  };
  if (runner === null) {
    return create(StatusResponseSchema, { ...common, role: 'forming', leaderAddress: foundLeader });
  }
  const { replica } = runner;
  const status = replica.raft.status();
  const counts = replica.machine.counts();
  const isLearner = status.configuration.learners.includes(self.id);
  return create(StatusResponseSchema, {
    ...common,
    clusterId: BigInt(runner.clusterId),
    role: isLearner ? 'learner' : status.role,
    term: BigInt(status.term),
    // The only member of a suspended group stays its own leader, but serves no requests.
    leaderId: isSuspended ? 0n : BigInt(status.leader),
    leaderAddress: isSuspended ? '' : replica.leaderAddress,
    commitIndex: BigInt(status.commit),
    appliedIndex: BigInt(replica.machine.appliedIndex),
    lastIndex: BigInt(status.lastIndex),
    snapshotIndex: BigInt(runner.wal.stats().snapshotIndex),
    members: toMemberMessages(status.configuration, status.progress, placement.nodes),
    machineVersion: counts.version,
    sessionCount: BigInt(counts.sessions),
    lockCount: BigInt(counts.locks),
    waiterCount: BigInt(counts.waiters),
    regions: computeRegionViews(status).map((view) => create(RegionSchema, view)),
    suspended: isSuspended,
    caughtUp: group.hasCaughtUp,
    sharedKubernetesNodes: placement.findShared(status),
    allowsSharedKubernetesNode: placement.allowsShared,
  });
}

function toMemberMessages(
  configuration: Configuration,
  progress: RaftStatus['progress'],
  kubernetesNodes?: ReadonlyMap<NodeId, string>,
): MemberMessage[] {
  return configuration.members.map(({ address, id, name }) => {
    const view = progress.find((each) => each.id === id);
    return create(MemberSchema, {
      id: BigInt(id),
      name,
      address,
      role: configuration.learners.includes(id) ? MemberRole.LEARNER : MemberRole.VOTER,
      matchIndex: BigInt(view?.match ?? 0),
      ...(view && { active: view.recentlyActive, kubernetesNode: kubernetesNodes?.get(id) ?? '' }),
    });
  });
}

/** The progress according to this node, which was the leader until now. */
function getProgress(calls: LockCalls): RaftStatus['progress'] {
  return calls.runner().replica.raft.status().progress;
}

/** Only the leader knows for certain who is a member. Other nodes throw, and forward the call. */
async function readConfiguration(calls: LockCalls, context: CallContext): Promise<Configuration> {
  const leads = await calls.submit({ kind: 'barrier' }, context);
  if (leads.kind !== 'barrier') throw toLockFailure(leads);
  return calls.runner().replica.raft.status().configuration;
}

async function addMember(
  deps: ClusterServiceDeps,
  request: AddMemberRequest,
  context: UnaryContext,
): Promise<AddMemberResponse> {
  const { calls, group, log, peerCalls, peers } = deps;
  const { name } = request;
  const actor = requireOperator(deps, context);
  log.info('member_add_requested', { actor, name: truncateName(name) });
  if (name === '') throw invalidArgument('name: is missing');
  const isOverRegions = group.scope === LockScope.Global;
  // In the global group, the name is the address.
  const configured = peers.find((peer) => peer.name === name)?.address ?? '';
  const address = isOverRegions ? name : request.address || configured;
  if (isOverRegions && !regionMemberPattern.test(name)) {
    throw invalidArgument('name: must be region/node');
  }
  if (!isOverRegions && !isAddress(address)) {
    const message =
      address === ''
        ? "name: isn't in LOCKMGR_PEERS; add it there, and wait until all nodes have restarted"
        : 'address: must be host:port';
    throw invalidArgument(message);
  }
  const before = await readConfiguration(calls, context);
  const probed = await peerCalls.probe(address, {}, probeDeadlineMs);
  if (!probed.ok) throw invalidArgument(`address: ${probed.error.message}`);
  const member = { id: Number(probed.value.memberId), name, address };
  // The call can be retried, for example to add the node to the other group.
  const isMember = before.members.some(({ id }) => id === member.id);
  if ((probed.value.clusterId !== 0n && !isMember) || probed.value.name !== name) {
    const state = probed.value.clusterId === 0n ? '' : ', which is already in a cluster';
    const message = `address: expected the empty node ${name}, but found ${probed.value.name}${state}`;
    throw invalidArgument(message);
  }
  const { machineVersionMax } = probed.value;
  const addition = { kind: 'add-member', member, machineVersionMax } as const;
  const configuration = isMember ? before : await changeMembers(calls, addition, context);
  const added = toMemberMessages(configuration, getProgress(calls)).find(
    ({ id }) => Number(id) === member.id,
  );
  return create(AddMemberResponseSchema, added === undefined ? {} : { member: added });
}

async function removeMember(
  deps: ClusterServiceDeps,
  request: RemoveMemberRequest,
  context: UnaryContext,
): Promise<RemoveMemberResponse> {
  const { calls, log } = deps;
  const actor = requireOperator(deps, context);
  log.info('member_remove_requested', { actor, name: truncateName(request.name) });
  const before = await readConfiguration(calls, context);
  const requestedId = toSafeInteger('id', request.id);
  const member = before.members.find(({ id, name }) =>
    requestedId === 0 ? name === request.name : id === requestedId,
  );
  if (member === undefined) throw new LockFailure(LockCode.NotFound, 'id, name: no such member');
  const removal = { kind: 'remove-member', id: member.id } as const;
  const configuration = await changeMembers(calls, removal, context);
  const members = toMemberMessages(configuration, getProgress(calls));
  return create(RemoveMemberResponseSchema, { members });
}

async function transferLeadership(
  deps: ClusterServiceDeps,
  request: TransferLeadershipRequest,
  context: UnaryContext,
): Promise<TransferLeadershipResponse> {
  const { calls, log } = deps;
  log.info('transfer_requested', { actor: requireOperator(deps, context) });
  const to = toSafeInteger('id', request.id);
  const { replica } = calls.runner();
  // Only the leader knows the voters for certain. Other nodes forward the call.
  if (replica.isServing && replica.raft.status().configuration.voters.length === 1) {
    throw new WindlassError(
      'conflict',
      'The cluster has only one voter, so no other node can take over.',
    );
  }
  const response = await calls.submit({ kind: 'transfer', to }, context);
  if (response.kind !== 'transferring') throw toLockFailure(response);
  // Another node takes over within an election timeout, or this one stays the leader.
  const leader = await calls.waitForNextLeader(context);
  return create(TransferLeadershipResponseSchema, { leaderId: BigInt(leader) });
}

/** Changes the members. Waits if that isn't possible yet, mostly because of an automatic change. */
async function changeMembers(
  calls: LockCalls,
  request: Extract<CallRequest, { readonly kind: 'add-member' | 'remove-member' }>,
  context: CallContext,
): Promise<Configuration> {
  const untilMs = performance.now() + pendingChangeMsMax;
  for (;;) {
    const response = await calls.submit(request, context);
    if (response.kind === 'members') return response.configuration;
    if (response.kind === 'binary-too-old' && request.kind === 'add-member') {
      const { machineVersionMax, member } = request;
      throw versionTooOldError(member.name, machineVersionMax, response.machineVersion);
    }
    if (response.kind !== 'retry-later' || performance.now() > untilMs)
      throw toLockFailure(response);
    await pause(pendingChangePollMs, context.signal);
  }
}
