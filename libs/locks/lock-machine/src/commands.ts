/** Applies a command of the log: an operation of a session, or a command of a leader or admin. */
import { unreachable } from '@windlass/base';
import { type Command, LockCode } from '@windlass/lock-wire';
import { applyOperation } from './operations.ts';
import type { Output } from './output.ts';
import type { Session } from './records.ts';
import { endSession, endWait, forceRelease } from './session-end.ts';
import type { State } from './state.ts';
import { lacksSessionShare } from './tenants.ts';
import type { CommandOutcome } from './types.ts';

type CommandOfKind<Kind extends Command['kind']> = Extract<Command, { readonly kind: Kind }>;

const done: CommandOutcome = { kind: 'done' };

/** @param term term of the entry that contains the command */
export function applyCommand(state: State, term: number, command: Command, output: Output): void {
  const { outcomes } = output;
  switch (command.kind) {
    case 'operation': {
      const { sessionId, operation } = command;
      output.addResult(sessionId, applyOperation(state, sessionId, operation, output));
      break;
    }
    case 'open-session':
      outcomes.push(openSession(state, command, output));
      break;
    case 'set-owner':
      setOwner(state, command);
      outcomes.push(done);
      break;
    case 'expire-session':
      expireSession(state, term, command, output);
      break;
    case 'session-silent':
      outcomes.push(setSilent(state, term, command));
      break;
    case 'session-heard':
      outcomes.push(setHeard(state, command.sessionId));
      break;
    case 'end-wait': {
      const waiter = state.sessions.get(command.sessionId)?.waiters?.get(command.sequence);
      if (waiter !== undefined) endWait(state, waiter, command.code, output);
      outcomes.push(done);
      break;
    }
    case 'force-release': {
      const { key, actor, reason } = command;
      const released = forceRelease(state, key, command.token, output);
      outcomes.push({ kind: 'force-released', key, released, actor, reason });
      break;
    }
    case 'raise-tokens':
      state.lastToken = Math.max(state.lastToken, command.floor);
      outcomes.push(done);
      break;
    case 'set-version':
      if (command.version > state.version) state.setVersion(command.version);
      outcomes.push(done);
      break;
    case 'set-limits':
      state.limits = { ...command.limits };
      outcomes.push(done);
      break;
    default:
      unreachable(command);
  }
}

function openSession(
  state: State,
  command: CommandOfKind<'open-session'>,
  output: Output,
): CommandOutcome {
  const { sessionId, ttlMs, clientName, owner = null } = command;
  if (state.sessions.get(sessionId) !== undefined) {
    const message = 'the session ID is already in use; retry';
    return { kind: 'not-opened', sessionId, code: LockCode.Unavailable, message };
  }
  const code = LockCode.ResourceExhausted;
  if (state.sessions.size >= state.limits.sessionsMax) {
    return { kind: 'not-opened', sessionId, code, message: 'sessionsMax' };
  }
  if (lacksSessionShare(state, owner, output)) {
    return { kind: 'not-opened', sessionId, code, message: 'tenantSessionsMax' };
  }
  state.openSession(sessionId, ttlMs, clientName, owner);
  return { kind: 'opened', sessionId, ttlMs };
}

/** A session never passes from one tenant to another. It keeps all it has, even above the share. */
function setOwner(state: State, { owner, sessionId }: CommandOfKind<'set-owner'>): void {
  const session = state.sessions.get(sessionId);
  if (session === undefined) return;
  if (owner !== undefined && session.owner !== null && session.owner.tenant !== owner.tenant)
    return;
  state.setOwner(session, owner ?? null);
}

function expireSession(
  state: State,
  term: number,
  command: CommandOfKind<'expire-session'>,
  output: Output,
): void {
  const session = findSessionUnlessStale(state, term, command);
  if (session !== null) endSession(state, session, true, output);
  else output.outcomes.push({ kind: 'expiry-stale', sessionId: command.sessionId });
}

function setSilent(
  state: State,
  term: number,
  command: CommandOfKind<'session-silent'>,
): CommandOutcome {
  const session = findSessionUnlessStale(state, term, command);
  if (session === null) return done;
  const { sessionId, remainingMs } = command;
  state.setRemaining(session, remainingMs);
  return { kind: 'silent', sessionId, remainingMs };
}

/** Counts as activity of the session, so an expiry that was proposed earlier is stale. */
function setHeard(state: State, sessionId: number): CommandOutcome {
  const session = state.sessions.get(sessionId);
  if (session === undefined) return done;
  state.touchSession(session, 0);
  return { kind: 'heard', sessionId };
}

/**
 * Returns the session that the leader found silent. Returns null if the leader's decision is stale:
 * the session has been active since, or another leader has taken over. Only the log decides this.
 */
function findSessionUnlessStale(
  state: State,
  term: number,
  command: CommandOfKind<'expire-session' | 'session-silent'>,
): Session | null {
  const session = state.sessions.get(command.sessionId);
  if (session === undefined || term !== command.term) return null;
  return session.lastIndex > command.lastIndex ? null : session;
}
