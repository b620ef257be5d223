/** Encodes and decodes windlass.lock.internal.v1.CommandBatch: the commands of one log entry. */
import { create, fromBinary, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { type Result, toNumbers, toSafeNumber, tryDecode } from '@windlass/base';
import {
  CommandBatchSchema,
  type CommandSchema,
  type Command as Message,
} from '@windlass/proto/lock/internal/v1/log';
import { isLockCode, isLockMode, isLockScope, isOperationKind } from './known-numbers.ts';
import { fromOperationMessage, toOperationMessage } from './operation-codec.ts';
import type { Command } from './types.ts';

export function encodeCommands(batch: readonly Command[]): Uint8Array {
  const commands = batch.map((command) => ({
    sessionId: 'sessionId' in command ? BigInt(command.sessionId) : 0n,
    kind: toKind(command),
  }));
  return toBinary(CommandBatchSchema, create(CommandBatchSchema, { commands }));
}

function toKind(command: Command): NonNullable<MessageInitShape<typeof CommandSchema>['kind']> {
  switch (command.kind) {
    case 'operation':
      return { case: 'operation', value: toOperationMessage(command.operation) };
    case 'open-session':
      return { case: 'openSession', value: command };
    case 'set-owner':
      return { case: 'setOwner', value: command };
    case 'expire-session':
      return { case: 'expireSession', value: toPosition(command) };
    case 'session-silent':
      return { case: 'sessionSilent', value: { ...command, ...toPosition(command) } };
    case 'session-heard':
      return { case: 'sessionHeard', value: {} };
    case 'end-wait':
      return { case: 'endWait', value: { ...command, sequence: BigInt(command.sequence) } };
    case 'force-release':
      return { case: 'forceRelease', value: { ...command, token: BigInt(command.token) } };
    case 'raise-tokens':
      return { case: 'raiseTokens', value: { floor: BigInt(command.floor) } };
    case 'set-version':
      return { case: 'setVersion', value: command };
    case 'set-limits':
      return { case: 'setLimits', value: command.limits };
    default:
      return command satisfies never;
  }
}

function toPosition({ lastIndex, term }: { readonly lastIndex: number; readonly term: number }) {
  return { lastIndex: BigInt(lastIndex), term: BigInt(term) };
}

/** An unknown kind, mode or code is an error: a node that skipped it would differ from the others. */
export function decodeCommands(bytes: Uint8Array): Result<readonly Command[], Error> {
  return tryDecode(() => fromBinary(CommandBatchSchema, bytes).commands.map(fromMessage));
}

function fromMessage(message: Message): Command {
  const sessionId = toSafeNumber(message.sessionId);
  const { case: kind, value } = message.kind;
  switch (kind) {
    case 'operation': {
      const operation = fromOperationMessage(value);
      const { mode, scope } = operation;
      if (!isOperationKind(operation.kind) || !isLockMode(mode) || !isLockScope(scope)) break;
      return { kind, sessionId, operation };
    }
    case 'openSession': {
      const { owner, ...rest } = toNumbers(value);
      return {
        kind: 'open-session',
        sessionId,
        ...rest,
        ...(owner && { owner: toNumbers(owner) }),
      };
    }
    case 'setOwner':
      return {
        kind: 'set-owner',
        sessionId,
        ...(value.owner && { owner: toNumbers(value.owner) }),
      };
    case 'expireSession':
      return { kind: 'expire-session', sessionId, ...toNumbers(value) };
    case 'sessionSilent':
      return { kind: 'session-silent', sessionId, ...toNumbers(value) };
    case 'sessionHeard':
      return { kind: 'session-heard', sessionId };
    case 'endWait':
      if (!isLockCode(value.code)) break;
      return { kind: 'end-wait', sessionId, ...toNumbers(value), code: value.code };
    case 'forceRelease':
      return { kind: 'force-release', ...toNumbers(value) };
    case 'raiseTokens':
      return { kind: 'raise-tokens', ...toNumbers(value) };
    case 'setVersion':
      return { kind: 'set-version', ...toNumbers(value) };
    case 'setLimits':
      return { kind: 'set-limits', limits: toNumbers(value) };
    case undefined:
  }
  throw new Error('a command is unknown to this version');
}
