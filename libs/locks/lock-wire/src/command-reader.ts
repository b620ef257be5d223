/**
 * Decodes windlass.lock.internal.v1.CommandBatch: the commands of one log entry.
 *
 * The log contains only validated operations, written by this version or an older one. An unknown
 * kind, mode or code is an error here: a node that skipped it would have a different state than the
 * others.
 */
import { type ByteReader, type BytesError, type Result, readBytes } from '@windlass/base';
import { type ControlDraft, newControlDraft, readControl } from './control-commands.ts';
import { isLockMode, isLockScope, isOperationKind } from './known-numbers.ts';
import { newOperationDraft, type OperationDraft, readOperation } from './operation-codec.ts';
import type { Command, Operation } from './types.ts';

const batchFieldMax = 1;
const commandFieldMax = 13;

export function decodeCommands(bytes: Uint8Array): Result<readonly Command[], BytesError> {
  return readBytes(bytes, readBatch);
}

function readBatch(reader: ByteReader): readonly Command[] {
  const commands: Command[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x0a) commands.push(readCommand(reader));
    else reader.skip(tag, batchFieldMax);
  }
  return commands;
}

function readCommand(reader: ByteReader): Command {
  let sessionId = 0;
  let operation: OperationDraft | null = null;
  let control: ControlDraft | null = null;
  const outer = reader.enter();
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x12) {
      control = null;
      operation ??= newOperationDraft();
      readOperation(reader, operation);
    } else if (tag === 0x08) {
      sessionId = reader.integer();
    } else {
      const fresh = newControlDraft(tag);
      if (fresh === null) {
        reader.skip(tag, commandFieldMax);
      } else {
        operation = null;
        control = sameKind(control, fresh) ?? fresh;
        readControl(reader, control);
      }
    }
  }
  reader.leave(outer);
  if (operation !== null && isKnown(operation)) {
    return { kind: 'operation', sessionId, operation };
  }
  if (control === null) return reader.reject('a command is unknown to this version');
  if ('sessionId' in control) control.sessionId = sessionId;
  return control;
}

/** If a message of the same kind appears twice, its fields are merged. */
function sameKind(draft: ControlDraft | null, fresh: ControlDraft): ControlDraft | null {
  return draft?.kind === fresh.kind ? draft : null;
}

function isKnown(draft: OperationDraft): draft is OperationDraft & Operation {
  return isOperationKind(draft.kind) && isLockMode(draft.mode) && isLockScope(draft.scope);
}
