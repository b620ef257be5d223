/**
 * A client without a stream, like curl or a program in another language. It opens a session with
 * unary calls, and has two independent tasks that take locks in it. Each task retries
 * operations that got no response, with the same sequence.
 */
import type { Random } from '@windlass/base';
import type { CallRequest, CallResponse } from '@windlass/lock-replica';
import {
  acquire,
  LockCode,
  LockMode,
  type Operation,
  OperationKind,
  type OperationResult,
  release,
  waitForever,
} from '@windlass/lock-wire';
import { Host } from '../world/host.ts';
import type { World } from '../world/world.ts';
import type { Connections } from './connections.ts';
import type { History, OpenRecord } from './history.ts';
import { parseOrdinal } from './joining.ts';
import type { Belief } from './lock-checker.ts';
import { driftMax } from './lock-node.ts';
import { toInput, toOutput } from './outputs.ts';
import { computeDeadline } from './session-log.ts';

const tickMs = 40;
const ttlMs = 2_000;
/** Probability per tick that a caller cancels its call. It retries within the grace period. */
const leaveRate = 0.01;
/** Sequences must increase, by any step. */
const sequenceStepMax = 10_000;

type Call = { readonly id: number; readonly sentMs: number };

type Pending = { readonly operation: Operation; readonly record: OpenRecord; sends: number };

/** One of the program's tasks. It knows nothing about the others. */
type Task = {
  readonly key: string;
  pending: Pending | null;
  call: Call | null;
  held: { readonly token: number; readonly mode: LockMode } | null;
};

export class PlainClient {
  readonly name: string;
  readonly endpoint: number;
  readonly host: Host;
  completed = 0;
  /** If true, the client only releases what it holds. */
  isStopping = false;
  readonly #world: World;
  readonly #connections: Connections;
  readonly #history: History;
  readonly #random: Random;
  readonly #ordinals: () => readonly number[];
  /** If false, sessions expire during an operation, like a session that was opened by hand. */
  readonly #renews: boolean;
  #target: number;
  /** 0: no session. */
  #sessionId = 0;
  #deadlineMs = Number.NEGATIVE_INFINITY;
  #sequence = 0;
  /** The call that opens or renews the session. */
  #upkeep: Call | null = null;
  #renewedMs = Number.NEGATIVE_INFINITY;
  #tasks: Task[] = [];

  constructor(deps: {
    readonly endpoint: number;
    readonly world: World;
    readonly connections: Connections;
    readonly history: History;
    readonly ordinals: () => readonly number[];
  }) {
    this.endpoint = deps.endpoint;
    this.name = `plain client ${deps.endpoint}`;
    this.#world = deps.world;
    this.#connections = deps.connections;
    this.#history = deps.history;
    this.#random = deps.world.random.child(this.name);
    this.host = new Host(deps.world.scheduler, this.#random.child('host'), driftMax);
    this.#ordinals = deps.ordinals;
    this.#renews = this.#random.chance(0.6);
    this.#target = this.#random.pick(deps.ordinals());
  }

  start(): void {
    this.host.start();
    this.#tick();
  }

  crash(): void {
    this.#world.trace.add(this.name, 'crashes');
    for (const call of [this.#upkeep, ...this.#tasks.map((task) => task.call)]) {
      if (call !== null) this.#connections.cancel(call.id);
    }
    this.end();
    this.host.crash();
    this.start();
  }

  /** Does nothing, because this client has no stream. */
  loseStream(): void {}

  get beliefs(): readonly Belief[] {
    if (this.host.clockMs >= this.#deadlineMs) return [];
    return this.#tasks.flatMap(({ held, key, pending }) => {
      if (held === null || pending !== null) return [];
      // Clients with unary calls aren't notified when a lock is revoked.
      const notifiedMs = Number.NEGATIVE_INFINITY;
      return [{ client: this.name, session: this.#sessionId, key, notifiedMs, ...held }];
    });
  }

  requestedMode(session: number, key: string): LockMode | null {
    if (session !== this.#sessionId) return null;
    return this.#tasks.find((task) => task.key === key)?.pending?.operation.mode ?? null;
  }

  /** The session is gone. Each call that still waits must get its own response. */
  end(): void {
    for (const { pending } of this.#tasks) {
      if (pending !== null) this.#history.unknown(pending.record);
    }
    this.#upkeep = null;
    this.#tasks = [];
    this.#sessionId = 0;
    this.#deadlineMs = Number.NEGATIVE_INFINITY;
  }

  #tick(): void {
    this.host.after(tickMs, () => {
      this.#tick();
      if (this.#sessionId === 0) {
        if (this.#upkeep === null && !this.isStopping) this.#open();
        return;
      }
      const isDue = this.#renews && this.host.clockMs - this.#renewedMs > ttlMs / 5;
      const isIdle = this.#tasks.every(({ held, pending }) => held === null && pending === null);
      if (isDue && this.#upkeep === null && !(this.isStopping && isIdle)) this.#renew();
      for (const task of this.#tasks) this.#live(task);
    });
  }

  #open(): void {
    const request = { kind: 'open', ttlMs, clientName: this.name } as const;
    this.#upkeep = this.#call(request, (response, { sentMs }) => {
      this.#upkeep = null;
      if (response?.kind !== 'opened') return;
      this.#sessionId = response.sessionId;
      this.#renewed(sentMs);
      this.#tasks = ['exclusive', 'mixed'].map((key) => {
        return { key, pending: null, call: null, held: null };
      });
    });
  }

  #renew(): void {
    const request = { kind: 'renew', sessionId: this.#sessionId } as const;
    this.#upkeep = this.#call(request, (response, { sentMs }) => {
      this.#upkeep = null;
      if (response?.kind === 'renewed') this.#renewed(sentMs);
      else if (isExpired(response)) this.end();
    });
  }

  #renewed(sentMs: number): void {
    this.#renewedMs = sentMs;
    this.#deadlineMs = Math.max(this.#deadlineMs, computeDeadline(sentMs, ttlMs));
    const leftMs = this.host.trueMs(this.#deadlineMs - this.host.clockMs);
    this.#history.deadline(this.#sessionId, this.#world.scheduler.nowMs + leftMs);
  }

  #live(task: Task): void {
    const random = this.#random;
    if (task.call !== null) {
      if (!random.chance(leaveRate)) return;
      this.#connections.cancel(task.call.id);
      task.call = null;
    } else if (task.pending !== null) this.#send(task, task.pending);
    else if (task.held !== null && (this.isStopping || random.chance(0.3))) {
      const { token } = task.held;
      this.#begin(task, release({ sequence: this.#next(), key: task.key, token }));
    } else if (task.held === null && !this.isStopping && random.chance(0.3)) {
      const isShared = task.key === 'mixed' && random.chance(0.5);
      const mode = isShared ? LockMode.Shared : LockMode.Exclusive;
      const waitMs = random.pick([0, 300, 2_000, waitForever]);
      this.#begin(task, acquire({ sequence: this.#next(), key: task.key, mode, waitMs }));
    }
  }

  #next(): number {
    this.#sequence += this.#random.integer(1, sequenceStepMax);
    return this.#sequence;
  }

  #begin(task: Task, operation: Operation): void {
    const input = toInput(this.#sessionId, operation);
    const record = this.#history.begin(this.name, task.key, input);
    task.pending = { operation, record, sends: 0 };
    this.#send(task, task.pending);
  }

  #send(task: Task, pending: Pending): void {
    const { operation } = pending;
    pending.sends += 1;
    const request = { kind: 'operation', sessionId: this.#sessionId, operation } as const;
    task.call = this.#call(request, (response) => {
      task.call = null;
      if (response?.kind === 'result') this.#complete(task, pending, response.result);
      else if (isExpired(response)) this.end();
    });
  }

  #complete(task: Task, { operation, record, sends }: Pending, result: OperationResult): void {
    task.pending = null;
    const output = toOutput(operation, result, sends);
    if (output === null) this.#history.unknown(record);
    else this.#history.returned(record, output);
    this.completed += 1;
    if (result.code === LockCode.SessionExpired) this.end();
    else if (operation.kind === OperationKind.Release) task.held = null;
    else if (output?.kind === 'granted') {
      task.held = { token: output.token, mode: operation.mode };
    }
  }

  /** @param onResponse gets null if the connection broke, so that the outcome is unknown */
  #call(
    request: CallRequest,
    onResponse: (response: CallResponse | null, call: Call) => void,
  ): Call {
    const settle = (response: CallResponse | null) => {
      this.host.run(() => {
        const isWaited = [this.#upkeep, ...this.#tasks.map((task) => task.call)].includes(call);
        if (!isWaited) return;
        const leader = response?.kind === 'rejected' ? parseOrdinal(response.leaderAddress) : 0;
        const isLost = response === null || response.kind === 'rejected';
        if (this.#ordinals().includes(leader)) this.#target = leader;
        else if (isLost) this.#target = this.#random.pick(this.#ordinals());
        onResponse(response, call);
      });
    };
    const broken = () => settle(null);
    const id = this.#connections.call(this.endpoint, this.#target, request, settle, broken);
    const call = { id, sentMs: this.host.clockMs };
    return call;
  }
}

function isExpired(response: CallResponse | null): boolean {
  return response?.kind === 'rejected' && response.code === LockCode.SessionExpired;
}
