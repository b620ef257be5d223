/**
 * This node's membership in one Raft group: its log, its identity, its connections to the other
 * nodes and, once it is a member, its replica. Every node is in its regional group. With several
 * regions, it is also in the global group (regions/).
 *
 * open() reads the log. Then start() makes the node a member, in one of three ways:
 *
 * - #resume(): the log has data, so the node continues in its cluster.
 * - form(): all nodes are empty, and create a new cluster together.
 * - #startEmpty(): the node is empty, but its peers have a cluster, which sends it all data.
 *
 * Each of them ends in #run(), which starts the replica.
 *
 * Read next: replica/replica-runner.ts (the main loop), bootstrap/bootstrap.ts (empty nodes).
 */
import { join } from 'node:path';
import { systemClock } from '@windlass/base';
import { LockCode, LockScope } from '@windlass/lock-wire';
import type { FormRequest } from '@windlass/proto/lock/internal/v1/raft';
import { type Member, type NodeId, RaftRole } from '@windlass/raft';
import { type Identity, type OpenedWal, openWal, type WalStart } from '@windlass/wal';
import type { LockmgrDeps } from '../base/deps.ts';
import { newSessionId, randomId } from '../base/ids.ts';
import { LockFailure } from '../base/lock-failure.ts';
import { machineVersionMax } from '../base/machine-versions.ts';
import { type PeerAddress, parsePeers } from '../base/settings.ts';
import { becomeMember, toConfiguration } from '../bootstrap/bootstrap.ts';
import { deleteCandidateId, loadCandidateId } from '../bootstrap/candidate-id.ts';
import {
  computeTokenFloor,
  createInitialState,
  streamSnapshot,
} from '../bootstrap/initial-state.ts';
import { openPeerNetwork, type PeerNetwork } from '../peers/network.ts';
import type { CallHeaders, FindRoute } from '../peers/routes.ts';
import { RaftTransport, receiveFrame } from '../peers/transport.ts';
import { openReplica, toReplicaSettings } from '../replica/open-replica.ts';
import { ReplicaRunner } from '../replica/replica-runner.ts';
import { LockCalls } from './lock-calls.ts';
import { reportLeader, reportReplica, reportWrites } from './metrics.ts';
import { announceAddress, followsSettings, getStoredAddress } from './own-address.ts';
import { Placement } from './placement.ts';

/** What a peer reports only changes when it restarts, which takes longer than this. */
const peerPollMs = 5_000;

type GroupOptions = {
  /** Scope of the group's locks. */
  readonly scope: LockScope;
  /** Name and address of this node in the group. */
  readonly self: PeerAddress;
  readonly routes: (headers: CallHeaders) => FindRoute;
};

export class RaftGroup {
  /** The node's settings, with the group's own folder and timeouts. */
  readonly deps: LockmgrDeps;
  readonly scope: LockScope;
  readonly self: Member;
  readonly network: PeerNetwork;
  readonly calls: LockCalls;
  readonly placement: Placement;
  /** True once this process has applied a leader's log. Only services/startup.ts sets it. */
  hasCaughtUp = false;
  readonly #disk: OpenedWal;
  #runner: ReplicaRunner | null = null;
  #transport: RaftTransport | null = null;
  #suspension: LockFailure | null = null;
  #foundLeader = '';
  readonly #running = Promise.withResolvers<ReplicaRunner>();
  readonly #stopTimers: (() => void)[] = [];
  /** The newest attempt to become a member. Only one runs at a time. */
  #transition: Promise<unknown> = Promise.resolve();

  /** Opens the log. Throws if it is damaged. */
  static async open(deps: LockmgrDeps, options: GroupOptions): Promise<RaftGroup> {
    const { log, metrics, lifetime, settings } = deps;
    const opened = await openWal(join(settings.dataFolder, 'log'), {
      observer: { synced: reportWrites(metrics, options.scope), failed: lifetime.fail },
    });
    if (!opened.ok) {
      const { advice, file, message, offset } = opened.error;
      throw new Error(`${file}, byte ${offset}: ${message}. ${advice}`);
    }
    const { identity, tornBytes, wal, warnings } = opened.value;
    lifetime.onStop('log', () => wal.close());
    for (const warning of warnings) log.warn('log_damage_bypassed', { ...warning });
    if (tornBytes > 0) log.warn('log_tail_cut', { bytes: tornBytes });

    if (identity !== null) await deleteCandidateId(settings.dataFolder);
    const id = identity?.nodeId ?? (await loadCandidateId(settings.dataFolder, randomId));
    const group = new RaftGroup(deps, options, id, opened.value);
    lifetime.onStop('connections', group.network.close);
    reportLeader(metrics, options.scope, () => group.runner);
    return group;
  }

  private constructor(deps: LockmgrDeps, options: GroupOptions, id: NodeId, disk: OpenedWal) {
    this.deps = deps;
    this.scope = options.scope;
    this.self = { ...options.self, id };
    this.network = openPeerNetwork(deps, options.routes);
    this.calls = new LockCalls(this);
    this.placement = new Placement(deps.settings.allowsSharedKubernetesNode);
    this.placement.nodes.set(id, deps.settings.kubernetesNode ?? '');
    this.#disk = disk;
  }

  /**
   * Null while this node is empty. After a restart, it is known before the data is loaded.
   * Otherwise, nodes that have lost their disks would assume that this one is empty too, and create
   * a second cluster.
   */
  get clusterId(): number | null {
    return this.#runner?.clusterId ?? this.#storedIdentity()?.clusterId ?? null;
  }

  /** Null until this node is a member. */
  get runner(): ReplicaRunner | null {
    return this.#runner;
  }

  /** Null until this node is a member. */
  get transport(): RaftTransport | null {
    return this.#transport;
  }

  /** Resolves once this node is a member, before the first turn of its replica. */
  get running(): Promise<ReplicaRunner> {
    return this.#running.promise;
  }

  get isSuspended(): boolean {
    return this.#suspension !== null;
  }

  /** While this node isn't a member: the leader's address according to its peers. Otherwise ''. */
  get foundLeader(): string {
    return this.#runner === null ? this.#foundLeader : '';
  }

  /** Returns the runner, to serve a request. Throws UNAVAILABLE if this node can't serve any. */
  requireRunner(): ReplicaRunner {
    if (this.#suspension !== null) throw this.#suspension;
    if (this.#runner !== null) return this.#runner;
    // A new pod gets clients before an operator adds it. They are redirected or forwarded.
    if (this.#foundLeader !== '') {
      throw new LockFailure(LockCode.NotLeader, "this node isn't a member yet", this.#foundLeader);
    }
    const message =
      this.scope === LockScope.Global
        ? "the global group hasn't formed yet; see region_not_ready in the node logs"
        : "this node isn't part of a cluster yet";
    throw new LockFailure(LockCode.Unavailable, message);
  }

  /** Handles a frame of Raft messages, and returns its sender. See receiveFrame(). */
  readonly receive = (frame: Uint8Array): NodeId =>
    receiveFrame(this.#suspension === null ? this.#runner : null, frame);

  /**
   * Ignores the peers, and fails all requests for this reason (regions/other-groups.ts).
   *
   * @param reason null ends the suspension
   */
  suspend(reason: LockFailure | null): void {
    this.#suspension = reason;
    if (reason !== null) this.calls.interrupt(reason);
  }

  /**
   * Continues as a member, or starts to become one in the background.
   *
   * @param others all other nodes of a new cluster; an address is '' while it is unknown
   */
  async start(others: () => Promise<readonly PeerAddress[]>): Promise<void> {
    const { log, lifetime, settings } = this.deps;
    const stored = this.#storedIdentity();
    if (stored !== null) {
      await this.#resume(stored, this.#disk.start);
      return;
    }
    const bootstrap = becomeMember({
      self: this.self,
      machineVersionMax,
      others,
      calls: this.network.peerCalls,
      log,
      signal: lifetime.signal,
      nowMs: systemClock.nowMs,
      tokenFloor: settings.tokenFloor,
      newClusterId: randomId,
      isMember: () => this.#runner !== null,
      hasState: () => (this.#runner?.replica.members.length ?? 0) > 0,
      form: (request) => this.form(request),
      startEmpty: (clusterId) => this.#startEmpty(clusterId),
      onLeader: (address) => {
        this.#foundLeader = address;
      },
    }).catch(lifetime.fail);
    lifetime.onStop('formation', () => bootstrap);
  }

  /** Becomes a member of a new cluster. False if it is in another one, or not in the request. */
  form(request: FormRequest): Promise<boolean> {
    return this.#exclusively(async () => {
      const clusterId = Number(request.clusterId);
      if (this.clusterId !== null) return this.clusterId === clusterId;
      const configuration = toConfiguration(request);
      if (!configuration.voters.includes(this.self.id)) return false;
      const first = createInitialState(configuration, Number(request.tokenFloor));
      const start = { snapshot: first.description, hardState: first.hardState, entries: [] };
      await this.#saveIdentity(clusterId);
      await this.#disk.wal.receiveSnapshot(start.snapshot, streamSnapshot(first.machine));
      await this.#disk.wal.installSnapshot(start);
      await this.#run(clusterId, start);
      this.deps.log.info('cluster_formed', { clusterId, members: configuration.members.length });
      return true;
    });
  }

  /** Call this after the gRPC server has stopped. */
  async stop(): Promise<void> {
    await this.#transition;
    for (const stopTimer of this.#stopTimers) stopTimer();
    await this.#runner?.stop();
    this.#transport?.close();
  }

  /** Becomes a member of an existing cluster, whose leader sends all data. */
  #startEmpty(clusterId: number): Promise<void> {
    return this.#exclusively(async () => {
      if (this.#runner !== null) return;
      await this.#saveIdentity(clusterId);
      const hardState = { term: 0, votedFor: 0, commit: 0 };
      await this.#run(clusterId, { hardState, snapshot: null, entries: [] });
      this.deps.log.info('cluster_joined', { clusterId });
    });
  }

  /** Continues as a member after a restart, maybe with a new address. */
  #resume(identity: Identity, start: WalStart): Promise<void> {
    return this.#exclusively(async () => {
      const { attributes, clusterId } = identity;
      const address = getStoredAddress(attributes['address'], this.self.address);
      if (address !== attributes['address']) {
        await this.#disk.wal.setIdentity({ ...identity, attributes: { ...attributes, address } });
      }
      const { replica } = await this.#run(clusterId, start);
      this.#checkTokenFloor(replica.machine.counts().lastToken);
      if (!followsSettings(address)) return;
      const configured = parsePeers(this.deps.settings.peers);
      const calls = this.network.peerCalls;
      this.#stopTimers.push(announceAddress({ self: this.self, replica, configured, calls }));
    });
  }

  #checkTokenFloor(lastToken: number): void {
    const { log, settings } = this.deps;
    const floor = settings.tokenFloor;
    // The floor was set too late: only the creation of a cluster uses it.
    if (lastToken < floor) log.warn('token_floor_ignored', { floor });
    // The floor was removed too early, or the clock has gone back.
    const wouldRepeatTokens = computeTokenFloor(systemClock.nowMs(), floor) < lastToken;
    if (wouldRepeatTokens) log.warn('token_floor_needed', { floor, lastToken });
  }

  /** Restores the replica from the disk, connects it to its peers, and starts its loop. */
  async #run(clusterId: number, start: WalStart): Promise<ReplicaRunner> {
    const { log, metrics, lifetime, settings } = this.deps;
    const { network, receive, scope, self } = this;
    const { wal } = this.#disk;
    const ids = { clusterId, nodeId: self.id };
    const own = toReplicaSettings(settings, ids, randomId, () => newSessionId(scope));
    const replica = await openReplica(own, wal, start);
    const deps = { replica, wal, startEntries: start.entries, log, fail: lifetime.fail };
    const runner = new ReplicaRunner({ ...ids, ...deps });
    const transport = new RaftTransport({ runner, network, log, receive });
    transport.setMembers(replica.raft.status().configuration.members);
    runner.onNotice(({ kind }) => {
      if (kind === 'configuration-changed') transport.setMembers(replica.members);
    });
    runner.start(transport.send);
    reportReplica(metrics, scope, runner, this.placement);
    this.#stopTimers.push(pollPeers(this, runner));
    this.#runner = runner;
    this.#transport = transport;
    this.#running.resolve(runner);
    return runner;
  }

  /**
   * Null if the log was empty at the start. That includes a node that crashed while it became a
   * member: it hasn't voted or acknowledged anything, and could wait forever for a cluster that was
   * never created.
   */
  #storedIdentity(): Identity | null {
    const { entries, hardState, snapshot } = this.#disk.start;
    const isEmpty = snapshot === null && entries.length === 0 && hardState.term === 0;
    return isEmpty ? null : this.#disk.identity;
  }

  async #saveIdentity(clusterId: number): Promise<void> {
    const { dataFolder, regionId } = this.deps.settings;
    const { address, id: nodeId, name } = this.self;
    const attributes = { region: regionId, address };
    await this.#disk.wal.setIdentity({ clusterId, nodeId, name, attributes });
    await deleteCandidateId(dataFolder);
  }

  #exclusively<Value>(work: () => Promise<Value>): Promise<Value> {
    const done = this.#transition.then(work);
    this.#transition = done.catch(() => undefined);
    return done;
  }
}

/**
 * While this node is the leader, polls the members for their Kubernetes nodes, and for their
 * versions, so that the replica can enable new behaviour once all of them support it. Returns a
 * function that stops the polling.
 */
function pollPeers({ network, placement, self }: RaftGroup, runner: ReplicaRunner): () => void {
  const { replica } = runner;
  const request = { name: self.name, memberId: BigInt(self.id) };
  const probe = async ({ address, id }: Member) => {
    const probed = await network.peerCalls.probe(address, request, peerPollMs);
    if (!probed.ok || Number(probed.value.memberId) !== id) return;
    replica.setPeerVersion(id, probed.value.machineVersionMax);
    placement.nodes.set(id, probed.value.kubernetesNode);
  };
  const poll = () => {
    if (replica.raft.role !== RaftRole.Leader) return;
    for (const member of replica.members) if (member.id !== self.id) void probe(member);
  };
  const timer = setInterval(poll, peerPollMs);
  // Otherwise, the status would overstate the tolerance until the next poll.
  const stopListening = runner.onNotice(({ kind }) => {
    if (kind === 'leadership-acquired' || kind === 'configuration-changed') poll();
  });
  return () => {
    clearInterval(timer);
    stopListening();
  };
}
