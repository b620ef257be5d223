/** Reads committed entries for the lock machine. */
import { assert } from '@windlass/base';
import type { ApplyOutput } from '@windlass/lock-machine';
import { type Command, decodeCommands } from '@windlass/lock-wire';
import { type Entry, EntryKind } from '@windlass/raft';

export function readCommands(entry: Entry): readonly Command[] {
  if (entry.kind !== EntryKind.Command) return [];
  const decoded = decodeCommands(entry.data);
  assert(decoded.ok, 'a committed entry can be read');
  return decoded.value;
}

/** Cost of an applied entry, in the units of turnUnitsMax. */
export function applyUnits(commands: readonly Command[], { events }: ApplyOutput): number {
  return 1 + commands.length + events.length;
}
