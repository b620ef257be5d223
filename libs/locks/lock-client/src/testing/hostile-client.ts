/**
 * A client of the unary calls that is as careless as the protocol allows. It cancels, repeats,
 * delays and reorders its calls, reuses sequences for other requests, and acquires keys that it
 * holds. It has no I/O of its own, so it runs both in the simulation and on real nodes.
 */
import type { Random } from '@windlass/base';
import {
  acquire,
  cancel,
  close,
  LockCode,
  LockMode,
  type Operation,
  release,
  setMetadata,
  waitForever,
} from '@windlass/lock-wire';
import { type Attempt, HostileSession, type ToldHold } from './hostile-session.ts';

export type HostileRequest =
  | { readonly kind: 'open'; readonly ttlMs: number; readonly clientName: string }
  | { readonly kind: 'renew'; readonly sessionId: number }
  | { readonly kind: 'operation'; readonly sessionId: number; readonly operation: Operation }
  | { readonly kind: 'get'; readonly key: string };

export type HostileReply = {
  readonly code: LockCode;
  /** The ID of a new session, or the token of a grant. */
  readonly value: number;
  readonly holders?: readonly { readonly token: number; readonly metadata: Uint8Array }[];
};

export type HostileDeps = {
  readonly name: string;
  readonly keys: readonly string[];
  readonly ttlMs: number;
  /** False over gRPC, where only streams have the operation Cancel. */
  readonly hasCancel: boolean;
  readonly random: Random;
  readonly nowMs: () => number;
  readonly after: (delayMs: number, run: () => void) => void;
  /** Doesn't reply if the outcome is unknown. Returns a function that cancels the call. */
  readonly call: (request: HostileRequest, onReply: (reply: HostileReply) => void) => () => void;
  /** What all clients of these keys rely on now, including this one. */
  readonly allHolds: () => readonly ToldHold[];
  readonly report: (problem: string) => void;
};

const tickMs = 80;
/** Acquires of one session that wait or hold. */
const attemptsMax = 3;
/** The longest one outlasts the grace period of a cancelled wait, and a failover. */
const delaysMs = [0, 0, 20, 300, 1_500, 6_000];
const sessionsKept = 8;

export class HostileClient {
  /** Operations that got a result. */
  completed = 0;
  /** If true, it closes its session, and sends nothing else. */
  isStopping = false;
  readonly #deps: HostileDeps;
  #session: HostileSession | null = null;
  /** The grants of a session that it has stopped renewing count until their deadline. */
  #recent: readonly HostileSession[] = [];

  constructor(deps: HostileDeps) {
    this.#deps = deps;
  }

  get holds(): readonly ToldHold[] {
    return this.#recent.flatMap((session) =>
      session.isAlive ? session.attempts.flatMap((each) => session.findHold(each) ?? []) : [],
    );
  }

  start(): void {
    const { after, random } = this.#deps;
    const session = this.#session;
    if (session === null || session.isOver) {
      if (this.isStopping) return;
      if (random.chance(0.4)) this.#open();
    } else if (this.isStopping || session.isCloseSent || random.chance(0.02)) this.#close(session);
    else if (random.chance(0.004)) this.#session = null;
    else this.#work(session);
    after(tickMs, () => this.start());
  }

  #work(session: HostileSession): void {
    const { hasCancel, random } = this.#deps;
    if (random.chance(0.15)) this.#renew(session);
    const open = session.attempts.filter(({ isOver }) => !isOver);
    if (open.length < attemptsMax && random.chance(0.3)) this.#acquire(session);
    if (open.length === 0) return;
    const attempt = random.pick(open);
    const { grant } = attempt;
    const request = random.pick(attempt.requests);
    session.sequence += 1;
    const { sequence } = session;
    if (hasCancel && random.chance(0.05)) {
      attempt.isGivenUp = true;
      this.#send(session, attempt, cancel({ sequence, acquireSequence: request.sequence }));
    } else if (grant === null) {
      if (random.chance(0.3)) this.#send(session, attempt, request);
    } else if (random.chance(0.6)) {
      attempt.isGivenUp = true;
      this.#send(session, attempt, release({ sequence: 0, ...grant }));
    } else {
      const metadata = new TextEncoder().encode(String(sequence));
      this.#send(session, attempt, setMetadata({ sequence, metadata, ...grant }));
      this.#read(session, attempt, grant);
    }
  }

  #open(): void {
    const { call, name, nowMs, ttlMs } = this.#deps;
    call({ kind: 'open', ttlMs, clientName: name }, ({ code, value }) => {
      if (code !== LockCode.Ok) return this.#deps.report(`${name}: open got code ${code}`);
      if (this.#session?.isOver === false || this.isStopping) return;
      this.#session = new HostileSession(value, nowMs);
      this.#recent = [this.#session, ...this.#recent].slice(0, sessionsKept);
      this.#renew(this.#session);
    });
  }

  #renew(session: HostileSession): void {
    const { nowMs, ttlMs } = this.#deps;
    const deadlineMs = nowMs() + 0.9 * ttlMs;
    this.#call(session, { kind: 'renew', sessionId: session.id }, ({ code }) => {
      session.deadlineMs = Math.max(session.deadlineMs, deadlineMs);
      return code === LockCode.Ok ? null : 'got an unexpected code';
    });
  }

  #close(session: HostileSession): void {
    session.isCloseSent = true;
    const operation = close({ sequence: 0 });
    this.#call(session, { kind: 'operation', sessionId: session.id, operation }, () => {
      session.isOver = true;
      for (const attempt of session.attempts) attempt.isGivenUp = attempt.isOver = true;
      return null;
    });
  }

  #acquire(session: HostileSession): void {
    const { keys, random } = this.#deps;
    session.sequence += random.pick([1, 1, 10_000]);
    const requests = Array.from({ length: random.pick([1, 1, 2]) }, () =>
      acquire({
        sequence: session.sequence,
        key: random.pick(keys),
        mode: random.chance(0.3) ? LockMode.Shared : LockMode.Exclusive,
        waitMs: random.pick([0, 300, 2_000, waitForever]),
      }),
    );
    const attempt = { requests, grant: null, isGivenUp: false, isOver: false, metadata: 0 };
    session.attempts.push(attempt);
    for (const request of requests) this.#send(session, attempt, request);
  }

  /** Sends an operation now, later, or both. */
  #send(session: HostileSession, attempt: Attempt, operation: Operation): void {
    const { after, random } = this.#deps;
    const send = () => {
      if (this.isStopping) return;
      const wasOver = attempt.isOver;
      const request = { kind: 'operation', sessionId: session.id, operation } as const;
      const abort = this.#call(session, request, (reply) => {
        this.completed += 1;
        const problem = session.judge(attempt, operation, reply, wasOver);
        return problem ?? this.#findConflict(session.findHold(attempt));
      });
      if (random.chance(0.2)) after(random.pick([0, 1, 5, 200]), abort);
    };
    const isLate = random.chance(0.1);
    if (!isLate) send();
    if (isLate || random.chance(0.3)) after(random.pick(delaysMs), send);
  }

  #read(session: HostileSession, attempt: Attempt, { key, token }: ToldHold): void {
    const { metadata } = attempt;
    this.#call(session, { kind: 'get', key }, ({ holders }) => {
      if (session.findHold(attempt) === null) return null;
      const own = holders?.find((holder) => holder.token === token);
      if (own === undefined) return `doesn't show its hold ${token}`;
      const isOlder = Number(new TextDecoder().decode(own.metadata)) < metadata;
      return isOlder ? `shows metadata from before sequence ${metadata}` : null;
    });
  }

  #findConflict(own: ToldHold | null): string | null {
    if (own === null) return null;
    const other = this.#deps.allHolds().find(({ key, mode, token }) => {
      const areShared = mode === LockMode.Shared && own.mode === LockMode.Shared;
      return key === own.key && token !== own.token && !areShared;
    });
    return other === undefined ? null : `is a second holder, beside ${JSON.stringify(other)}`;
  }

  /** @param judge returns why the reply is impossible, or null */
  #call(
    session: HostileSession,
    request: HostileRequest,
    judge: (reply: HostileReply) => string | null,
  ): () => void {
    const { call, name, report } = this.#deps;
    const expire = () => {
      session.isOver = true;
      return session.isAlive ? 'lost its session before the deadline' : null;
    };
    return call(request, (reply) => {
      const problem = reply.code === LockCode.SessionExpired ? expire() : judge(reply);
      if (problem !== null) report(`${name} ${problem}: ${JSON.stringify({ request, reply })}`);
    });
  }
}
