/**
 * One node of the lock manager, without disk, network and clock. It connects Raft, the lock machine
 * and, while it is the leader, its clients.
 *
 * The caller passes in what happened: frames, calls, messages, time, a durable write. Then it calls
 * turn(), which returns what to do. All input since the last turn usually becomes one log entry
 * (batcher.ts), one message for each peer, one write and one frame for each client. So under load,
 * each request costs less.
 *
 * An acquire is batched by Leader.frame(), and proposed by Leader.flush(). When it is committed,
 * #apply() passes it to the lock machine, and Leader.applied() sends the result to its client.
 */
import { assert } from '@windlass/base';
import type { LockMachine, MachineSnapshot } from '@windlass/lock-machine';
import {
  type Command,
  decodeCommands,
  LockCode,
  type SessionOwner,
  type SessionRequestFrame,
} from '@windlass/lock-wire';
import {
  type Configuration,
  decodeConfiguration,
  type Entry,
  EntryKind,
  type Member,
  type Message,
  MessageKind,
  type NodeId,
  type PersistBatch,
  Raft,
  RaftRole,
  type RaftStart,
  type Ready,
  type SnapshotDescription,
} from '@windlass/raft';
import { AwakeClock } from './awake-clock.ts';
import { Leader } from './leader.ts';
import { MemberReports } from './member-reports.ts';
import { Outbox } from './outbox.ts';
import { Routes } from './routes.ts';
import type {
  CallId,
  CallRequest,
  ReceivedSnapshot,
  ReplicaOutput,
  ReplicaSettings,
  StreamId,
} from './types.ts';

/**
 * Maximum frames and calls that are queued until a new leader commits its first entry. More are
 * rejected.
 */
const queuedMax = 10_000;

/**
 * A longer time between two turns doesn't count against the disk, because a paused process can't
 * see that its write has finished. A CPU limit pauses a process for less than 100 ms at a time.
 */
const diskPauseMsMin = 50;

type QueuedRequest =
  | { readonly kind: 'frame'; readonly stream: StreamId; readonly frame: SessionRequestFrame }
  | { readonly kind: 'call'; readonly call: CallId; readonly request: CallRequest };

export class LockReplica {
  readonly #settings: ReplicaSettings;
  readonly #raft: Raft;
  readonly #routes = new Routes();
  readonly #outbox = new Outbox();
  readonly #time: AwakeClock;
  readonly #diskTime: AwakeClock;
  readonly #reports = new MemberReports();
  #machine: LockMachine;
  /** Term of the newest applied entry. */
  #appliedTerm: number;
  /** The configuration at the newest applied index. */
  #configuration: Configuration;
  #leader: Leader | null = null;
  /** Term in which this node is the leader, even if it doesn't serve clients yet; otherwise 0. */
  #leadTerm = 0;
  #knownLeader: NodeId = 0;
  /** In the order of arrival. Calls are stored by ID, because they can be cancelled. */
  #queued = new Map<CallId | QueuedRequest, QueuedRequest>();
  #received: ReceivedSnapshot | null = null;
  /** The current write contains a snapshot. */
  #isInstalling = false;
  #persistSinceMs: number | null = null;
  /** Index of the last entry in the newest write, or 0. */
  #persistIndex = 0;
  #transferredMs = Number.NEGATIVE_INFINITY;

  constructor(settings: ReplicaSettings, start: RaftStart, machine: LockMachine, nowMs: number) {
    assert(start.applied === machine.appliedIndex, 'the machine is at the applied index');
    this.#settings = settings;
    this.#raft = new Raft(settings.raft, start);
    this.#machine = machine;
    this.#appliedTerm = start.snapshot?.term ?? 0;
    this.#configuration = start.snapshot?.configuration ?? noMembers;
    this.#reports.setVersion(settings.raft.id, settings.machineVersionMax);
    const pauseMsMin = settings.raft.electionTicks * settings.tickMs;
    this.#time = new AwakeClock(settings.tickMs, pauseMsMin, nowMs);
    this.#diskTime = new AwakeClock(settings.tickMs, diskPauseMsMin, nowMs);
  }

  /** The state, read-only. A new object after a snapshot was received. */
  get machine(): LockMachine {
    return this.#machine;
  }

  get raft(): Pick<Raft, 'firstWithin' | 'leader' | 'role' | 'status' | 'term'> {
    return this.#raft;
  }

  /** The members at the newest applied index. They are committed, so they can't be undone. */
  get configuration(): Configuration {
    return this.#configuration;
  }

  /** The members to connect to. Also uncommitted ones, as a commit can need their responses. */
  get members(): readonly Member[] {
    return this.#reports.listPeers(this.#raft.status().configuration, this.#configuration);
  }

  /** True while this node is the leader and serves clients. */
  get isServing(): boolean {
    return this.#leader !== null;
  }

  /** Address of the known leader, or of the node that takes over from this one; '' if unknown. */
  get leaderAddress(): string {
    const { configuration, leader, successor } = this.#raft.status();
    const leading = leader === 0 ? successor : leader;
    return configuration.members.find(({ id }) => id === leading)?.address ?? '';
  }

  /** Handles a message from a peer. For snapshots, use receivedSnapshot(). */
  receive(message: Message): void {
    assert(message.kind !== MessageKind.Snapshot, 'a snapshot comes with its state');
    this.#raft.step(message);
  }

  /** True while a received snapshot isn't durable yet. Another one would replace it. */
  get awaitsSnapshot(): boolean {
    return this.#received !== null || this.#isInstalling;
  }

  /**
   * Passes in a complete snapshot from the leader. Returns true if it will be in a `persist`: keep
   * the stored file until that is durable. Returns false if the snapshot contains nothing new.
   */
  receivedSnapshot(received: ReceivedSnapshot): boolean {
    assert(!this.awaitsSnapshot, 'one snapshot at a time');
    const { message } = received;
    this.#raft.step(message);
    const index = message.snapshot?.index ?? 0;
    const isTaken =
      this.#raft.status().firstIndex === index + 1 && this.#machine.appliedIndex < index;
    if (isTaken) this.#received = received;
    return isTaken;
  }

  /** Reports that a message or snapshot couldn't be sent to a peer. */
  reportUnreachable(peer: NodeId): void {
    this.#raft.reportUnreachable(peer);
  }

  /** Reports that all connections to a peer have closed. */
  reportDisconnected(peer: NodeId): void {
    this.#raft.reportDisconnected(peer);
  }

  /** Reports whether a snapshot, requested by a Snapshot message, has reached the peer. */
  snapshotSent(peer: NodeId, ok: boolean): void {
    this.#raft.reportSnapshot(peer, ok);
  }

  /** Passes in the newest version of the lock machine that a peer supports. */
  setPeerVersion(peer: NodeId, machineVersionMax: number): void {
    this.#reports.setVersion(peer, machineVersionMax);
  }

  /** Passes in the address that a member reports. A leader writes it to the log. */
  setMemberAddress(id: NodeId, address: string): void {
    this.#reports.setAddress(id, address);
  }

  /** @param owner the verified client; without one, the stream may use any session */
  connect(stream: StreamId, owner?: SessionOwner): void {
    this.#routes.connect(stream, owner);
  }

  /** Handles a valid frame of a client's stream. The caller has checked its limits. */
  frame(stream: StreamId, frame: SessionRequestFrame): void {
    const state = this.#routes.stream(stream);
    if (state === null) return;
    if (this.#leader !== null) this.#leader.frame(state, frame, this.#time.awakeMs);
    else if (!this.#enqueue({ kind: 'frame', stream, frame })) this.#redirect(stream);
  }

  disconnect(stream: StreamId): void {
    const state = this.#routes.disconnect(stream);
    if (state !== null) this.#leader?.disconnected(state.sessionId, this.#time.awakeMs);
  }

  /** Handles a valid unary request. */
  call(call: CallId, request: CallRequest): void {
    if (this.#leader !== null) this.#leader.call(call, request, this.#time.awakeMs);
    else if (!this.#enqueue({ kind: 'call', call, request })) this.#rejectCall(call);
  }

  /** The client is gone, so its call needs no response. */
  cancelCall(call: CallId): void {
    this.#queued.delete(call);
    this.#leader?.cancelCall(call, this.#time.awakeMs);
  }

  /** Reports that the current write is durable. */
  persisted(): void {
    this.#persistSinceMs = null;
    this.#isInstalling = false;
    this.#raft.persisted();
  }

  /**
   * Returns an image of the current state, which is read piece by piece. Only one at a time. It may
   * be saved as a snapshot if hasDurable() is true for its index. Then call snapshotSaved().
   */
  beginSnapshot(): { readonly description: SnapshotDescription; readonly image: MachineSnapshot } {
    const description = {
      index: this.#machine.appliedIndex,
      term: this.#appliedTerm,
      configuration: this.#configuration,
    };
    return { description, image: this.#machine.snapshot() };
  }

  /** True if this node's disk has the log up to an index. Then an image of it may be saved. */
  hasDurable(index: number): boolean {
    return this.#raft.status().durable >= index;
  }

  /** Reports a durable snapshot. Entries before keepFromIndex are no longer needed in memory. */
  snapshotSaved(description: SnapshotDescription, keepFromIndex: number): void {
    this.#raft.snapshotAvailable(description);
    this.#raft.compact(Math.min(keepFromIndex - 1, description.index));
  }

  /** Transfers the leadership to the most up-to-date voter, before this process exits. */
  handOver(): boolean {
    return this.#raft.transferLeadership(0).ok;
  }

  /** Processes all input, and returns what to do. `nowMs` is from a monotonic clock. */
  turn(nowMs: number): ReplicaOutput {
    this.#passTime(nowMs);
    const messages: Message[] = [];
    let persist: PersistBatch | null = null;
    let units = 0;
    // One by one, because the cost of an entry is only known after it was applied.
    const committedMax = () => (units < this.#settings.turnUnitsMax ? 1 : 0);
    this.#leader?.flush(nowMs);
    while (this.#raft.hasReady(committedMax())) {
      const ready = this.#raft.ready(committedMax());
      for (const message of ready.messages) messages.push(message);
      if (ready.persist !== null) {
        assert(persist === null, 'one write at a time');
        persist = ready.persist;
        this.#persistSinceMs = this.#diskTime.awakeMs;
        this.#persistIndex = persist.entries.at(-1)?.index ?? 0;
        this.#isInstalling = persist.snapshot !== null;
        this.#installSnapshot(persist.snapshot);
      }
      for (const entry of ready.committed) units += this.#apply(entry);
      this.#confirmReads(ready);
      this.#handleRoleChange();
      this.#leader?.flush(nowMs);
    }
    const frames = this.#routes.takeFrames();
    const nextTurnMs = this.#raft.hasReady() ? 0 : (this.#leader?.delayMs(nowMs) ?? null);
    return { messages, persist, frames, ...this.#outbox.take(), nextTurnMs };
  }

  #passTime(nowMs: number): void {
    const { pauseMs, ticks } = this.#time.pass(nowMs);
    this.#diskTime.pass(nowMs);
    if (pauseMs > 0) this.#outbox.notice({ kind: 'paused', pauseMs });
    for (let tick = 0; tick < ticks; tick += 1) this.#raft.tick();
    this.#handleRoleChange();
    if (this.#leader === null) return;
    this.#leader.checkTimeouts(this.#time.awakeMs);
    this.#watchDisk(this.#diskTime.awakeMs);
    this.#leader.checkMembers(this.#time.awakeMs);
  }

  /** Transfers the leadership if this node's disk stalls while other nodes still commit. */
  #watchDisk(nowMs: number): void {
    const sinceMs = this.#persistSinceMs;
    const { raft, slowDiskMs, tickMs } = this.#settings;
    if (sinceMs === null || nowMs - sinceMs < slowDiskMs) return;
    // Retry a failed transfer only after a delay, because each attempt blocks proposals.
    if (nowMs - this.#transferredMs < raft.electionTicks * tickMs + slowDiskMs) return;
    if (this.#raft.status().commit < this.#persistIndex) return;
    const target = this.#raft.transferLeadership(0);
    if (!target.ok) return;
    this.#transferredMs = nowMs;
    this.#outbox.notice({ kind: 'disk-slow', waitMs: nowMs - sinceMs, handedTo: target.value });
  }

  /** Returns the cost, in the units of turnUnitsMax. */
  #apply(entry: Entry): number {
    const position = { index: entry.index, term: entry.term };
    const leader = this.#leader;
    const batch = leader?.takeBatch(entry.index) ?? null;
    const commands = batch?.commands ?? readCommands(entry);
    const output = this.#machine.apply(position, commands);
    this.#appliedTerm = entry.term;
    if (output.events.length > 0) {
      this.#outbox.publish({ index: entry.index, events: output.events });
    }
    leader?.applied(batch, output, this.#time.awakeMs);
    if (entry.kind === EntryKind.Configuration) this.#configure(entry);
    if (entry.term === this.#leadTerm && leader === null) this.#serve();
    return 1 + commands.length + output.events.length;
  }

  #configure(entry: Entry): void {
    const decoded = decodeConfiguration(entry.data);
    assert(decoded.ok, 'a committed configuration can be read');
    this.#setConfiguration(decoded.value);
    this.#leader?.configurationApplied(entry.index, decoded.value);
  }

  /** Replaces the state with the received one, after Raft has accepted its snapshot. */
  #installSnapshot(snapshot: SnapshotDescription | null): void {
    if (snapshot === null) return;
    const received = this.#received;
    assert(received?.machine.appliedIndex === snapshot.index, 'the snapshot came with its state');
    this.#received = null;
    this.#machine = received.machine;
    this.#appliedTerm = snapshot.term;
    this.#outbox.notice({ kind: 'state-received', index: snapshot.index });
    this.#setConfiguration(snapshot.configuration);
  }

  #setConfiguration(configuration: Configuration): void {
    this.#reports.applied(this.#configuration, configuration);
    this.#configuration = configuration;
    this.#outbox.notice({ kind: 'configuration-changed', configuration });
  }

  #confirmReads({ reads, readsLost }: Ready): void {
    const leader = this.#leader;
    if (leader === null) return;
    for (const { index, readId } of reads) {
      assert(index <= this.#machine.appliedIndex, 'the read index is applied');
      leader.readConfirmed(readId);
    }
    for (const readId of readsLost) leader.readLost(readId, this.leaderAddress);
  }

  /** Handles changes of this node's role and of the leader. */
  #handleRoleChange(): void {
    const { leader, role, term } = this.#raft;
    const leads = role === RaftRole.Leader;
    if (this.#leadTerm !== 0 && (!leads || term !== this.#leadTerm)) this.#stepDown();
    if (leads && this.#leadTerm === 0) this.#leadTerm = term;
    if (leader === this.#knownLeader) return;
    this.#knownLeader = leader;
    if (leader !== 0) this.#outbox.notice({ kind: 'leader-changed', term, leader });
    if (leader !== 0 && !leads) this.#redirectQueued();
  }

  /** Starts to serve clients. All entries up to the first one of this leadership are applied. */
  #serve(): void {
    const deps = {
      term: this.#leadTerm,
      settings: this.#settings,
      raft: this.#raft,
      machine: this.#machine,
      reports: this.#reports,
      routes: this.#routes,
      outbox: this.#outbox,
    };
    this.#leader = new Leader(deps, this.#time.awakeMs);
    this.#outbox.notice({ kind: 'leadership-acquired', term: this.#leadTerm });
    const queued = this.#queued;
    this.#queued = new Map();
    for (const item of queued.values()) {
      if (item.kind === 'frame') this.frame(item.stream, item.frame);
      else this.call(item.call, item.request);
    }
  }

  #stepDown(): void {
    const leader = this.#leader;
    const term = this.#leadTerm;
    this.#leader = null;
    this.#leadTerm = 0;
    this.#redirectQueued();
    if (leader === null) return;
    this.#outbox.notice({ kind: 'leadership-lost', term });
    leader.stepDown(this.leaderAddress);
    for (const stream of this.#routes.streams()) this.#redirect(stream.id);
  }

  /** Redirects clients that waited for this node's leadership to the current leader. */
  #redirectQueued(): void {
    const queued = this.#queued;
    this.#queued = new Map();
    for (const item of queued.values()) {
      if (item.kind === 'frame') this.#redirect(item.stream);
      else this.#rejectCall(item.call);
    }
  }

  /**
   * Clients wait between an election and its first entry, instead of being redirected. They also
   * wait at the node that takes over, because the old leader already redirects them to it.
   */
  #enqueue(item: QueuedRequest): boolean {
    const willLead = this.#leadTerm !== 0 || this.#raft.status().isTransferCandidate;
    if (!willLead || this.#queued.size >= queuedMax) return false;
    this.#queued.set(item.kind === 'call' ? item.call : item, item);
    return true;
  }

  #redirect(stream: StreamId): void {
    this.#outbox.end(stream, LockCode.NotLeader, "this node isn't the leader", this.leaderAddress);
  }

  #rejectCall(call: CallId): void {
    this.#outbox.reject(call, LockCode.NotLeader, "this node isn't the leader", this.leaderAddress);
  }
}

const noMembers: Configuration = { voters: [], outgoing: [], learners: [], members: [] };

function readCommands(entry: Entry): readonly Command[] {
  if (entry.kind !== EntryKind.Command) return [];
  const decoded = decodeCommands(entry.data);
  assert(decoded.ok, 'a committed entry can be read');
  return decoded.value;
}
