/**
 * A cluster of replicas in memory, for tests. Messages arrive immediately and in order. Writes are
 * durable immediately, unless a test holds them. The test controls the time.
 */
import { seededRandom } from '@windlass/base';
import {
  defaultLimits,
  LockMachine,
  type VersionTable,
  versionTable,
} from '@windlass/lock-machine';
import {
  type Operation,
  type SessionOwner,
  type SessionRequestFrame,
  waitForever,
} from '@windlass/lock-wire';
import type { Configuration, Message } from '@windlass/raft';
import { LockReplica } from './lock-replica.ts';
import type {
  CallRequest,
  CallResponse,
  ReplicaNotice,
  ReplicaSettings,
  StreamEnd,
  StreamFrame,
} from './types.ts';

const tickMs = 10;

export class TestNode {
  readonly replica: LockReplica;
  readonly frames: StreamFrame[] = [];
  readonly ends: StreamEnd[] = [];
  readonly responses = new Map<number, CallResponse>();
  readonly notices: ReplicaNotice[] = [];
  /** Disconnected: no message comes in or goes out. */
  isCut = false;
  /** While true, writes don't become durable. */
  holdsWrites = false;
  /** Number of entries that each turn has applied. */
  readonly appliedByTurn: number[] = [];
  /** When the replica needs another turn, in ms. Null: it doesn't. */
  nextTurnMs: number | null = null;
  #writes = 0;

  constructor(replica: LockReplica) {
    this.replica = replica;
  }

  turn(nowMs: number): readonly Message[] {
    const before = this.replica.machine.appliedIndex;
    const output = this.replica.turn(nowMs);
    this.appliedByTurn.push(this.replica.machine.appliedIndex - before);
    this.nextTurnMs = output.nextTurnMs;
    if (output.persist !== null) this.#writes += 1;
    if (!this.holdsWrites && this.#writes > 0) {
      this.#writes -= 1;
      this.replica.persisted();
    }
    this.frames.push(...output.frames);
    this.ends.push(...output.ends);
    this.notices.push(...output.notices);
    for (const { response, call } of output.responses) this.responses.set(call, response);
    return output.messages;
  }
}

export class TestCluster {
  readonly nodes = new Map<number, TestNode>();
  nowMs = 0;
  #ids = 100;

  /** @param versions versions of the lock machine that all nodes know */
  constructor(
    ids: readonly number[],
    ttlDefaultMs = 1_000,
    versions = versionTable,
    limits = defaultLimits,
    lacksClientAuth: (id: number) => boolean = () => true,
  ) {
    const members = ids.map((id) => ({ id, name: `node-${id}`, address: `node-${id}:9090` }));
    const configuration: Configuration = { voters: ids, outgoing: [], learners: [], members };
    for (const id of ids) {
      const settings = { ttlDefaultMs, limits, hasClientAuth: !lacksClientAuth(id) };
      this.nodes.set(id, startNode(id, configuration, settings, versions));
    }
  }

  /** Delivers everything in flight. Time only passes if a replica waits for more commands. */
  settle(): void {
    // After a write, a node sends something again without having received anything.
    let quietRounds = 0;
    for (let round = 0; round < 100 && quietRounds < 3; round += 1) {
      const messages: Message[] = [];
      for (const node of this.nodes.values()) {
        const sent = node.turn(this.nowMs);
        if (!node.isCut) messages.push(...sent);
      }
      for (const message of messages) {
        const target = this.nodes.get(message.to);
        if (target !== undefined && !target.isCut) target.replica.receive(message);
      }
      const nextTurns = [...this.nodes.values()].flatMap(({ nextTurnMs }) => nextTurnMs ?? []);
      const isQuiet = messages.length === 0 && nextTurns.length === 0;
      quietRounds = isQuiet ? quietRounds + 1 : 0;
      if (messages.length === 0 && nextTurns.length > 0) this.nowMs += Math.min(...nextTurns);
    }
  }

  /** Lets time pass, tick by tick. */
  pass(durationMs: number): void {
    for (let passed = 0; passed < durationMs; passed += tickMs) {
      this.nowMs += tickMs;
      this.settle();
    }
  }

  /** Returns the leader when it serves clients. Waits up to 5 s. */
  leader(): TestNode {
    for (let waited = 0; waited < 500; waited += 1) {
      for (const node of this.nodes.values()) {
        if (node.replica.isServing && !node.isCut) return node;
      }
      this.pass(tickMs);
    }
    throw new Error('no leader was elected');
  }

  connect(node: TestNode, owner?: SessionOwner): number {
    this.#ids += 1;
    node.replica.connect(this.#ids, owner);
    return this.#ids;
  }

  /** Makes a unary call. `response` returns its response, and throws while the call still waits. */
  call(
    node: TestNode,
    request: CallRequest,
  ): { readonly id: number; response: () => CallResponse } {
    this.#ids += 1;
    const id = this.#ids;
    node.replica.call(id, request);
    this.settle();
    return {
      id,
      response: () => {
        const response = node.responses.get(id);
        if (response === undefined) throw new Error('the call waits');
        return response;
      },
    };
  }

  /** Opens a session on a new stream. */
  open(node: TestNode, ttlMs = 1_000, owner?: SessionOwner) {
    const stream = this.connect(node, owner);
    node.replica.frame(stream, requestFrame(1, [], { sessionId: 0, ttlMs, clientName: 'test' }));
    this.settle();
    const welcome = node.frames.findLast(({ frame }) => frame.welcome !== null)?.frame.welcome;
    if (!welcome) throw new Error('no welcome');
    return { stream, sessionId: welcome.sessionId };
  }
}

export function requestFrame(
  frame: number,
  operations: readonly Operation[],
  hello: SessionRequestFrame['hello'] = null,
): SessionRequestFrame {
  return { hello, operations, frame };
}

export { waitForever };

function startNode(
  id: number,
  configuration: Configuration,
  settings: Pick<ReplicaSettings, 'hasClientAuth' | 'limits' | 'ttlDefaultMs'>,
  versions: VersionTable,
): TestNode {
  const machine = new LockMachine(versions);
  machine.apply({ index: 1, term: 1 }, []);
  const random = seededRandom(`replica-${id}`);
  const replica = new LockReplica(
    {
      raft: {
        id,
        electionTicks: 15,
        graceTicks: 85,
        heartbeatTicks: 5,
        appendBytesMax: 1_000_000,
        inflightMessagesMax: 100,
        inflightBytesMax: 10_000_000,
        uncommittedBytesMax: 10_000_000,
        random: random.child('raft'),
      },
      tickMs,
      region: 'us-east',
      clusterId: 7,
      ...settings,
      inflightOperationsMax: 100,
      turnUnitsMax: 2,
      expiryPace: { unitsMax: 4, unitsPerMs: 1 },
      slowDiskMs: 200,
      machineVersionMax: Math.max(...versions.keys()),
      newSessionId: () => random.integer(1, 1_000_000_000),
    },
    {
      hardState: { term: 1, votedFor: 0, commit: 1 },
      snapshot: { index: 1, term: 1, configuration },
      entries: [],
      applied: 1,
    },
    machine,
    0,
  );
  return new TestNode(replica);
}
