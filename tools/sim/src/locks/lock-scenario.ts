/**
 * Simulates whole lock managers: three or five nodes, clients with sessions, random faults, and
 * operators who change members and upgrade nodes. Each change is checked when the first node
 * applies it. At the end, all faults are removed. Then the clients must make progress, nothing may
 * be left behind, and the history must be linearizable.
 */
import { checkLockHistory, explainLockHistory } from '@windlass/testkit/linearizability';
import { loseRegion } from '../regions/lose-region.ts';
import type { RegionLayout } from '../regions/region-layout.ts';
import type { Scenario, ScenarioOptions, Stats } from '../scenario.ts';
import { Nemesis } from '../world/nemesis.ts';
import { mustHold, type World } from '../world/world.ts';
import { mustKeepLeader, mustKeepPausedLeader } from './busy-machines.ts';
import { LockCluster } from './cluster.ts';
import { Connections } from './connections.ts';
import { mustExpireDuringFailovers } from './frequent-failovers.ts';
import { History } from './history.ts';
import { toAddress } from './joining.ts';
import { LockChecker } from './lock-checker.ts';
import { keys, LockClient } from './lock-client.ts';
import { LockNode, type LockNodeDeps } from './lock-node.ts';
import { drawOperations, type OperationKinds, Operations } from './operations.ts';
import { PlainClient } from './plain-client.ts';
import { oldProgram } from './programs.ts';

/** The endpoints of clients start here. */
const firstClient = 101;
const operatorEndpoint = firstClient - 1;
const surveyEveryMs = 200;
/**
 * Clients still crash, and their locks become free after a TTL of up to 4 s. A waiting client may
 * have to wait for two of them.
 */
const progressMs = 12_000;
/** Enough for the longest TTL, an election, and the operations in progress. */
const emptyMs = 7_000;
/** A client waits up to 1 s for the end of its session. */
const closeMs = 1_500;
/** Timeout of a force-release. After this, its outcome is unknown. */
const operatorTimeoutMs = 4_000;

export const lockScenario: Scenario = {
  name: 'locks',
  bugs: [
    'voteTwice',
    'sendBeforePersisting',
    'grantToExpired',
    'sameIdAfterWipe',
    'switchEarly',
    'routeBySequence',
    'applyOldAcquire',
  ],
  run: (world, options) => new LockRun(world, options).run(),
};

export class LockRun {
  readonly #world: World;
  readonly #ticks: number;
  readonly #random;
  /** Null: all nodes are in one region. */
  readonly #layout: RegionLayout | null;
  readonly #cluster = new LockCluster();
  readonly #clients: (LockClient | PlainClient)[];
  readonly #libraryClients: readonly LockClient[];
  readonly #history: History;
  readonly #checker: LockChecker;
  readonly #connections: Connections;
  readonly #kinds: OperationKinds;
  readonly #operations: Operations;

  constructor(
    world: World,
    { bugs, isSteady, ticks }: ScenarioOptions,
    layout: RegionLayout | null = null,
  ) {
    this.#world = world;
    this.#layout = layout;
    this.#ticks = ticks;
    this.#random = world.random.child('workload');
    this.#history = new History(() => world.scheduler.nowMs);
    const beliefs = () => this.#clients.flatMap((client) => client.beliefs);
    this.#checker = new LockChecker(
      this.#cluster,
      beliefs,
      (session, key) =>
        this.#libraryClients.map((client) => client.requestedMode(session, key)).find(isKnown) ??
        null,
      () => world.scheduler.nowMs,
    );
    this.#connections = new Connections(world, this.#cluster.at);
    const random = world.random.child('operations');
    this.#kinds = drawOperations(random, isSteady === true);
    const connections = this.#connections;
    this.#operations = new Operations({
      world,
      cluster: this.#cluster,
      connections,
      random,
      kinds: this.#kinds,
      endpoint: operatorEndpoint,
      newNode: (versionMax, name) =>
        this.#addNode({ bugs, versionMax, name, id: this.#cluster.newId(), configuration: null }),
    });
    const count = this.#random.pick([3, 3, 5]);
    const voters = [1, 2, 3, 4, 5, 6].slice(0, layout?.count ?? count);
    const members = voters.map((id) => ({ id, name: this.#nameAt(id), address: toAddress(id) }));
    const configuration = { voters, outgoing: [], learners: [], members };
    for (const { id, name } of members) {
      this.#addNode({ bugs, versionMax: oldProgram, name, id, configuration });
    }
    this.#libraryClients = Array.from(
      { length: this.#random.integer(2, 6) },
      (_, ordinal) =>
        new LockClient({
          endpoint: firstClient + ordinal,
          world,
          connections: this.#connections,
          history: this.#history,
          ordinals: () => this.#cluster.present.map(({ ordinal }) => ordinal),
        }),
    );
    this.#clients = [...this.#libraryClients];
    const plainCount = isSteady === true ? 0 : world.random.child('plain clients').integer(1, 2);
    for (let count = 0; count < plainCount; count += 1) {
      this.#clients.push(
        new PlainClient({
          endpoint: firstClient + this.#clients.length,
          world,
          connections,
          beliefs,
          ordinals: () => this.#cluster.present.map(({ ordinal }) => ordinal),
        }),
      );
    }
  }

  async run(): Promise<Stats> {
    const { scheduler, trace } = this.#world;
    const nemesis = new Nemesis(this.#world, {
      nodes: this.#cluster.nodes,
      clients: this.#clients.map(({ endpoint }) => endpoint),
      special: () => this.#injectScenarioFault(),
    });
    for (const client of this.#clients) client.start();
    this.#compareReplicas();
    nemesis.begin();
    this.#operations.begin();
    await scheduler.passUntil(this.#ticks);
    nemesis.end();
    this.#operations.end();
    for (const client of this.#clients) client.host.resume();
    trace.add('healed');
    await this.#mustProgress();
    this.#operations.check(this.#checker.version);
    await mustKeepPausedLeader(this.#world, this.#cluster);
    await mustKeepLeader(this.#world, this.#cluster, () => this.#checker.leaderships);
    await mustExpireDuringFailovers({
      world: this.#world,
      cluster: this.#cluster,
      connections: this.#connections,
      endpoint: operatorEndpoint,
    });
    await this.#mustEmpty();
    const operations = this.#mustBeLinearizable();
    const { expiries, grants, leaderships } = this.#checker;
    return {
      operations,
      grants: grants.length,
      expiries,
      leaderships,
      switches: this.#checker.version - oldProgram,
      ...this.#operations.stats,
      ...nemesis.counts,
    };
  }

  #nameAt(ordinal: number): string {
    return this.#layout?.nameAt(ordinal) ?? toAddress(ordinal);
  }

  /** Adds a node with a new ordinal. By default, it is named after the ordinal. */
  #addNode(
    deps: Pick<LockNodeDeps, 'bugs' | 'configuration' | 'id' | 'name' | 'versionMax'>,
  ): LockNode {
    const ordinal = this.#cluster.nodes.length + 1;
    const node = new LockNode({
      ...deps,
      ordinal,
      name: deps.name || this.#nameAt(ordinal),
      world: this.#world,
      cluster: this.#cluster,
      checker: this.#checker,
      connections: this.#connections,
      learnsVersions: this.#kinds.upgrade,
      watch: (each) => this.#operations.watch(each),
      tooOld: (each) => this.#operations.tooOld(each),
    });
    this.#cluster.nodes.push(node);
    node.start();
    return node;
  }

  async #mustProgress(): Promise<void> {
    const { scheduler } = this.#world;
    const before = this.#clients.map(({ completed }) => completed);
    await scheduler.passUntil(scheduler.nowMs + progressMs);
    this.#clients.forEach(({ completed, name }, ordinal) => {
      const done = completed - (before[ordinal] ?? 0);
      mustHold(done > 3, 'progress', () => `${name}: ${done} operations in ${progressMs} ms`);
    });
  }

  /** 9: when all clients have stopped, no locks, waiters or sessions are left. */
  async #mustEmpty(): Promise<void> {
    const { scheduler } = this.#world;
    for (const client of this.#clients) client.isStopping = true;
    await scheduler.passUntil(scheduler.nowMs + emptyMs);
    // The end of its session would hide what a client has forgotten to release.
    this.#mustHaveNo('holds', 'waiters');
    for (const client of this.#libraryClients) void client.end();
    await scheduler.passUntil(scheduler.nowMs + closeMs);
    this.#mustHaveNo('sessions');
    const { pendingCalls } = this.#connections;
    mustHold(
      pendingCalls === 0,
      'every call gets a response',
      () => `${pendingCalls} calls got no response`,
    );
  }

  #mustHaveNo(...kinds: readonly ('holds' | 'sessions' | 'waiters')[]): void {
    for (const { id, replica } of this.#cluster.members) {
      const counts = replica?.machine.counts();
      mustHold(
        kinds.every((kind) => counts?.[kind] === 0),
        '9: nothing is left behind',
        () => `node ${id}: ${JSON.stringify(counts)}`,
      );
    }
  }

  #mustBeLinearizable(): number {
    const check = checkLockHistory(this.#history.all(this.#checker.grants));
    const problem = explainLockHistory(check);
    mustHold(problem === null, 'linearizability', () => problem ?? '');
    return check.operations;
  }

  #compareReplicas(): void {
    this.#world.scheduler.after(surveyEveryMs, () => {
      this.#checker.compareReplicas(this.#cluster.nodes, keys);
      this.#compareReplicas();
    });
  }

  /** This scenario's own faults: client pauses and crashes, transfers, force-releases. */
  #injectScenarioFault(): void {
    const random = this.#random;
    if (this.#layout !== null && random.chance(0.5)) {
      const nodes = this.#cluster.nodes.map((node) => {
        return { name: node.name, endpoint: node.ordinal, node };
      });
      loseRegion(this.#world, random, this.#layout.drawRegion(random), nodes);
      return;
    }
    const client = random.pick(this.#clients);
    switch (random.integer(0, 3)) {
      case 0:
        client.host.pause();
        this.#world.scheduler.after(random.integer(10, 6_000), () => client.host.resume());
        return;
      case 1:
        client.crash();
        return;
      case 2:
        this.#forceRelease();
        return;
      default:
        for (const node of this.#cluster.nodes)
          if (node.replica?.isServing === true) node.handOver();
    }
  }

  #forceRelease(): void {
    const key = this.#random.pick(keys);
    const record = this.#history.begin('operator', key, { kind: 'force-release', token: 0 });
    let hasResponse = false;
    const request = {
      kind: 'force-release',
      key,
      token: 0,
      actor: 'operator',
      reason: '-',
    } as const;
    const node = this.#cluster.nodes.find(({ replica }) => replica?.isServing === true);
    if (node === undefined) return;
    // Clients without a stream can't be notified, so some clients lose theirs.
    for (const client of this.#libraryClients) if (this.#random.chance(0.5)) client.loseStream();
    this.#connections.call(operatorEndpoint, node.ordinal, request, (response) => {
      if (response.kind !== 'force-released') return;
      hasResponse = true;
      this.#history.returned(record, { kind: 'done' });
    });
    this.#world.scheduler.after(operatorTimeoutMs, () => {
      if (!hasResponse) this.#history.unknown(record);
    });
  }
}

function isKnown<Value>(value: Value | null): value is Value {
  return value !== null;
}
