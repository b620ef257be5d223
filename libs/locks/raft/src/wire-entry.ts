/**
 * Encodes and decodes the entries in messages: Entry in proto/windlass/lock/internal/v1/raft.proto.
 *
 * Next: wire-message.ts.
 */
import { ByteReader, type ByteWriter } from '@windlass/base';
import { type Entry, EntryKind } from './types.ts';
import { readConfiguration } from './wire-configuration.ts';

const fieldMax = 4;

const noData = new Uint8Array(0);

export function writeEntry(to: ByteWriter, entry: Entry): void {
  to.integer(0x08, entry.index);
  to.integer(0x10, entry.term);
  to.integer(0x18, entry.kind);
  to.blob(0x22, entry.data);
}

/**
 * Reads to the end of the current message. Validates configurations too: the engine relies on it.
 */
export function readEntry(reader: ByteReader): Entry {
  let index = 0;
  let term = 0;
  let kind: EntryKind = EntryKind.Empty;
  let data: Uint8Array = noData;
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x08) index = reader.integer();
    else if (tag === 0x10) term = reader.integer();
    else if (tag === 0x18) kind = readKind(reader);
    else if (tag === 0x22) data = reader.view();
    else reader.skip(tag, fieldMax);
  }
  if (kind === EntryKind.Configuration) readConfiguration(new ByteReader(data));
  return { index, term, kind, data };
}

function readKind(reader: ByteReader): EntryKind {
  const kind = reader.integer();
  if (kind === EntryKind.Empty || kind === EntryKind.Command || kind === EntryKind.Configuration) {
    return kind;
  }
  return reader.reject(`unknown entry kind ${kind}`);
}
