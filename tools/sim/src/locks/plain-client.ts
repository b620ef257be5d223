/** Runs a HostileClient, which uses unary calls and judges what it is told, on a simulated host. */
import type { Random } from '@windlass/base';
import { HostileClient, type HostileReply } from '@windlass/lock-client/testing';
import type { CallRequest, CallResponse } from '@windlass/lock-replica';
import { LockCode } from '@windlass/lock-wire';
import { Host } from '../world/host.ts';
import { mustHold, type World } from '../world/world.ts';
import type { Connections } from './connections.ts';
import { contestedKey } from './history.ts';
import { parseOrdinal } from './joining.ts';
import type { Belief } from './lock-checker.ts';
import { driftMax } from './lock-node.ts';

type PlainClientDeps = {
  readonly endpoint: number;
  readonly world: World;
  readonly connections: Connections;
  readonly ordinals: () => readonly number[];
  /** Of all clients. */
  readonly beliefs: () => readonly Belief[];
};

export class PlainClient {
  readonly name: string;
  readonly endpoint: number;
  readonly host: Host;
  readonly #deps: PlainClientDeps;
  readonly #random: Random;
  readonly #client: HostileClient;
  readonly #calls = new Set<number>();
  #target: number;

  constructor(deps: PlainClientDeps) {
    this.endpoint = deps.endpoint;
    this.name = `plain client ${deps.endpoint}`;
    this.#deps = deps;
    this.#random = deps.world.random.child(this.name);
    this.host = new Host(deps.world.scheduler, this.#random.child('host'), driftMax);
    this.#target = this.#random.pick(deps.ordinals());
    this.#client = new HostileClient({
      name: this.name,
      keys: [contestedKey, 'hostile'],
      ttlMs: 2_000,
      hasCancel: true,
      random: this.#random,
      nowMs: () => this.host.clockMs,
      after: (delayMs, run) => this.host.after(delayMs, run),
      call: (request, onReply) => this.#call(request, onReply),
      allHolds: deps.beliefs,
      report: (problem) => mustHold(false, 'a client is told the truth', () => problem),
    });
  }

  get completed(): number {
    return this.#client.completed;
  }

  set isStopping(value: boolean) {
    this.#client.isStopping = value;
  }

  get beliefs(): readonly Belief[] {
    // Clients with unary calls aren't notified when a lock is revoked.
    const notifiedMs = Number.NEGATIVE_INFINITY;
    return this.#client.holds.map((hold) => ({ client: this.name, notifiedMs, ...hold }));
  }

  start(): void {
    this.host.start();
    this.#client.start();
  }

  /** It loses all its calls, but goes on with its session. */
  crash(): void {
    for (const id of this.#calls) this.#deps.connections.cancel(id);
    this.#calls.clear();
  }

  #call(request: CallRequest, onReply: (reply: HostileReply) => void): () => void {
    const { connections, ordinals } = this.#deps;
    const settle = (response: CallResponse | null) => {
      this.#calls.delete(id);
      const reply = response === null ? null : toReply(response);
      if (reply !== null) return this.host.run(() => onReply(reply));
      const leader = response?.kind === 'rejected' ? parseOrdinal(response.leaderAddress) : 0;
      this.#target = ordinals().includes(leader) ? leader : this.#random.pick(ordinals());
    };
    const id = connections.call(this.endpoint, this.#target, request, settle, () => settle(null));
    this.#calls.add(id);
    return () => connections.cancel(id);
  }
}

/** Null if the outcome is unknown. */
function toReply(response: CallResponse): HostileReply | null {
  switch (response.kind) {
    case 'opened':
      return { code: LockCode.Ok, value: response.sessionId };
    case 'result':
      return { code: response.result.code, value: response.result.token };
    case 'lock':
      return { code: LockCode.Ok, value: 0, holders: response.lock?.holders ?? [] };
    case 'rejected': {
      const { code } = response;
      return code === LockCode.Unavailable || code === LockCode.NotLeader
        ? null
        : { code, value: 0 };
    }
    default:
      return { code: LockCode.Ok, value: 0 };
  }
}
