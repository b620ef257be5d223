/** Queues the answers for clients, after an entry was applied or a read was confirmed. The turn returns them. */
import type { ApplyOutput, CommandOutcome, LockMachine } from '@windlass/lock-machine';
import {
  anonymousSequenceMin,
  LockCode,
  type OperationResult,
  type SessionRequestFrame,
} from '@windlass/lock-wire';
import type { Batch, OpenWaiter, ReadWaiter } from './batch.ts';
import type { Leader, LeaderDeps } from './leader.ts';
import { explainLimit } from './limit-texts.ts';
import type { StreamState } from './routes.ts';

/** Input and output for the answers of one turn. */
export type ResultContext = LeaderDeps & {
  readonly leader: Leader;
  readonly machine: LockMachine;
  /** Awake time. */
  readonly nowMs: number;
  /** Index of the newest applied entry. */
  readonly index: number;
};

/** Routes the output of an entry. `batch` is null for entries of an earlier leadership. */
export function routeOutput(
  context: ResultContext,
  batch: Batch | null,
  output: ApplyOutput,
): void {
  routeResults(context, batch, output);
  for (const outcome of output.outcomes) settle(context, outcome, batch);
  for (const { sessionId, key, token, code } of output.lost) {
    const stream = context.routes.findSessionStream(sessionId);
    if (stream === null) continue;
    stream.revocations.push({ key, token, code });
    context.routes.touch(stream);
  }
  if (batch !== null) confirm(context, batch.reads);
}

/** Answers reads: the leadership was confirmed after they came, and what they need is applied. */
export function confirm(context: ResultContext, reads: readonly ReadWaiter[]): void {
  for (const read of reads) confirmOne(context, read);
}

function routeResults(context: ResultContext, batch: Batch | null, output: ApplyOutput): void {
  const { leader, nowMs } = context;
  // Results and waits are in the order of the commands. Queued is always the answer to a command.
  let next = 0;
  for (const { sessionId, result } of output.results) {
    if (result.code === LockCode.Queued && batch !== null) {
      const place = placeOfWait(batch, next, sessionId, result.sequence);
      const wait = batch.waits[place];
      if (wait !== undefined) {
        next = place + 1;
        leader.boundWait(wait, nowMs);
      }
    }
    const isRejected = result.code === LockCode.ResourceExhausted;
    const told = isRejected ? { ...result, message: explainLimit(result.message) } : result;
    deliverResult(context, sessionId, told);
  }
}

/** -1 if there is none: a queued acquire keeps its position if it is retried with a wait of 0. */
function placeOfWait({ waits }: Batch, first: number, sessionId: number, sequence: number): number {
  for (let place = first; place < waits.length; place += 1) {
    const wait = waits[place];
    if (wait?.sessionId === sessionId && wait.sequence === sequence) return place;
  }
  return -1;
}

function deliverResult(context: ResultContext, sessionId: number, result: OperationResult): void {
  const { outbox, routes } = context;
  const call = routes.findCall(sessionId, result.sequence);
  if (call !== null) {
    if (result.code === LockCode.Queued) return;
    routes.removeCall(call);
    outbox.answer(call, { kind: 'result', result });
    return;
  }
  const stream = routes.findSessionStream(sessionId);
  // An anonymous operation belongs to a call that is gone, or to the leader itself.
  if (stream === null || result.sequence >= anonymousSequenceMin) return;
  stream.results.push(result);
  routes.touch(stream);
}

function settle(context: ResultContext, outcome: CommandOutcome, batch: Batch | null): void {
  const { leader, nowMs, outbox } = context;
  switch (outcome.kind) {
    case 'opened':
      leader.clock.opened(outcome.sessionId, outcome.ttlMs, nowMs);
      welcome(context, outcome.sessionId, outcome.ttlMs, findOpenWaiter(batch, outcome.sessionId));
      return;
    case 'not-opened':
      reject(context, findOpenWaiter(batch, outcome.sessionId), outcome.code, outcome.message);
      return;
    case 'ended':
      ended(context, outcome.sessionId, outcome.expired);
      return;
    case 'expiry-stale':
      leader.clock.expiryOvertaken(outcome.sessionId, nowMs);
      return;
    case 'silent':
      return;
    case 'heard':
      leader.clock.cleared(outcome.sessionId);
      return;
    case 'force-released': {
      const { actor, key, reason, released } = outcome;
      outbox.notice({ kind: 'force-released', key, released, actor, reason });
      const call = batch?.forceReleases.shift();
      if (call !== undefined) outbox.answer(call, { kind: 'force-released', released });
      return;
    }
    case 'done':
      return;
    default:
      outcome satisfies never;
  }
}

function findOpenWaiter(batch: Batch | null, sessionId: number): OpenWaiter | null {
  return batch?.openWaiters.get(sessionId) ?? null;
}

function welcome(
  context: ResultContext,
  sessionId: number,
  ttlMs: number,
  waiter: OpenWaiter | null,
): void {
  const { leader, nowMs, outbox, routes, settings } = context;
  if (waiter === null) return;
  if (waiter.kind === 'call') {
    outbox.answer(waiter.call, { kind: 'opened', sessionId, ttlMs });
    return;
  }
  const stream = routes.stream(waiter.stream);
  if (stream === null) {
    // No client knows this session, but operations that came with its hello may have taken locks.
    leader.close(sessionId, nowMs);
    return;
  }
  const { clusterId, region } = settings;
  stream.welcome = { sessionId, ttlMs, lastSequence: 0, region, clusterId };
  routes.touch(stream);
}

function reject(
  context: ResultContext,
  waiter: OpenWaiter | null,
  code: LockCode,
  message: string,
): void {
  if (waiter === null) return;
  const told = explainLimit(message);
  if (waiter.kind === 'call') context.outbox.reject(waiter.call, code, told);
  else context.outbox.end(waiter.stream, code, told);
}

function ended(context: ResultContext, sessionId: number, expired: boolean): void {
  const { leader, outbox, routes } = context;
  leader.clock.closed(sessionId);
  outbox.notice({ kind: expired ? 'session-expired' : 'session-closed', sessionId });
  const message = expired ? 'the session has expired' : 'the session is closed';
  // Its waits have ended too, and nothing else answers them.
  for (const call of routes.takeSessionCalls(sessionId)) {
    outbox.reject(call, LockCode.SessionExpired, message);
  }
  const stream = routes.findSessionStream(sessionId);
  if (stream === null) return;
  outbox.end(stream.id, expired ? LockCode.SessionExpired : LockCode.Ok, message);
}

function confirmOne(context: ResultContext, read: ReadWaiter): void {
  const { index, leader, machine, outbox, routes } = context;
  switch (read.kind) {
    case 'stream-renewal': {
      const stream = routes.stream(read.stream);
      if (stream === null || stream.sessionId !== read.sessionId) return;
      if (stream.holdsQuery !== null && stream.holdsQuery.frame <= read.frame) {
        revokeLost(context, stream, stream.holdsQuery);
      }
      if (leader.clock.mayAcknowledge(read.sessionId)) {
        stream.renewedFrame = Math.max(stream.renewedFrame, read.frame);
        routes.touch(stream);
      }
      return;
    }
    case 'call-renewal': {
      const ttlMs = leader.clock.ttlMs(read.sessionId);
      if (ttlMs === null) {
        outbox.reject(read.call, LockCode.SessionExpired, 'the session has expired');
      } else if (leader.clock.mayAcknowledge(read.sessionId)) {
        outbox.answer(read.call, { kind: 'renewed', ttlMs });
      } else {
        // Its silence or expiry is on its way into the log. A retry gets the result.
        outbox.reject(read.call, LockCode.Unavailable, 'the renewal was confirmed too late; retry');
      }
      return;
    }
    case 'resume': {
      const stream = routes.stream(read.stream);
      if (stream === null) return;
      const session = machine.session(read.sessionId);
      if (session === null) {
        outbox.end(stream.id, LockCode.SessionExpired, 'the session has expired');
        return;
      }
      const { lastSequence, sessionId, ttlMs } = session;
      const { clusterId, region } = context.settings;
      stream.welcome = { sessionId, ttlMs, lastSequence, region, clusterId };
      routes.touch(stream);
      return;
    }
    case 'get':
      outbox.answer(read.call, { kind: 'lock', lock: machine.get(read.key), index });
      return;
    case 'validate': {
      const { lastExclusiveToken, valid } = machine.validate(read.key, read.token);
      outbox.answer(read.call, { kind: 'validity', valid, lastExclusiveToken });
      return;
    }
    case 'barrier':
      outbox.answer(read.call, { kind: 'barrier', index });
      return;
    default:
      read satisfies never;
  }
}

/**
 * Notifies a client of holds that it lost while it was disconnected. The leadership was confirmed
 * after the client asked, so all its grants are applied here. A hold that is missing is lost.
 */
function revokeLost(
  { machine, routes }: ResultContext,
  stream: StreamState,
  { held = [] }: SessionRequestFrame,
): void {
  for (const { key, token } of held) {
    if (machine.isHeld(stream.sessionId, key, token)) continue;
    stream.revocations.push({ key, token, code: LockCode.ForceReleased });
  }
  stream.holdsQuery = null;
  routes.touch(stream);
}
