/**
 * Encodes and decodes messages: RaftMessage and ExchangeRequest in
 * proto/windlass/lock/internal/v1/raft.proto. The bytes are the same as those of the generated
 * code. Written by hand for speed, because every entry passes through here.
 *
 * Malformed and inconsistent messages are returned as errors, so the engine can rely on valid ones.
 */
import {
  type ByteReader,
  type BytesError,
  ByteWriter,
  type Result,
  readBytes,
} from '@windlass/base';
import { type Message, type MessageDraft, MessageKind, newMessage } from './messages.ts';
import type { Entry } from './types.ts';
import { readSnapshotDescription, writeSnapshotDescription } from './wire-configuration.ts';
import { readEntry, writeEntry } from './wire-entry.ts';

/** All messages from one node to another, after one turn of its event loop. */
export type Exchange = { readonly clusterId: number; readonly messages: readonly Message[] };

const exchangeFieldMax = 2;
const messageFieldMax = 14;

const messageKinds: readonly MessageKind[] = Object.values(MessageKind);
const writer = new ByteWriter();

/** Encodes an ExchangeRequest. */
export function encodeMessages(clusterId: number, messages: readonly Message[]): Uint8Array {
  writer.reset();
  writer.integer(0x08, clusterId);
  for (const message of messages) {
    let lengthHint = 0;
    for (const { data } of message.entries) lengthHint += data.length;
    const start = writer.begin(0x12, lengthHint);
    writeMessage(message);
    writer.end(start, lengthHint);
  }
  return writer.finish();
}

/** Decodes an ExchangeRequest. The data of entries are views of the bytes, not copies. */
export function decodeMessages(bytes: Uint8Array): Result<Exchange, BytesError> {
  return readBytes(bytes, readExchange);
}

function readExchange(reader: ByteReader): Exchange {
  const messages: Message[] = [];
  let clusterId = 0;
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x08) clusterId = reader.integer();
    else if (tag === 0x12) {
      const outer = reader.enter();
      messages.push(readMessage(reader));
      reader.leave(outer);
    } else reader.skip(tag, exchangeFieldMax);
  }
  return { clusterId, messages };
}

/** Encodes one RaftMessage, as in the first chunk of a snapshot. */
export function encodeMessage(message: Message): Uint8Array {
  writer.reset();
  writeMessage(message);
  return writer.finish();
}

export function decodeMessage(bytes: Uint8Array): Result<Message, BytesError> {
  return readBytes(bytes, readMessage);
}

function writeMessage(message: Message): void {
  writer.integer(0x08, message.kind);
  writer.integer(0x10, message.from);
  writer.integer(0x18, message.to);
  writer.integer(0x20, message.term);
  writer.integer(0x28, message.index);
  writer.integer(0x30, message.logTerm);
  writer.integer(0x38, message.commit);
  for (const entry of message.entries) {
    const start = writer.begin(0x42, entry.data.length);
    writeEntry(writer, entry);
    writer.end(start, entry.data.length);
  }
  writer.integer(0x48, message.reject ? 1 : 0);
  writer.integer(0x50, message.hintIndex);
  writer.integer(0x58, message.hintTerm);
  writer.integer(0x60, message.readSequence);
  writer.integer(0x68, message.transfer ? 1 : 0);
  if (message.snapshot === null) return;
  const start = writer.begin(0x72);
  writeSnapshotDescription(writer, message.snapshot);
  writer.end(start);
}

/** Reads to the end of the current message. */
function readMessage(reader: ByteReader): Message {
  const message = newMessage(MessageKind.Heartbeat, 0, 0, 0);
  const entries: Entry[] = [];
  let kind = 0;
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x08) kind = reader.integer();
    else if (tag === 0x42) {
      const outer = reader.enter();
      entries.push(readEntry(reader));
      reader.leave(outer);
    } else if (tag === 0x72) message.snapshot = readSnapshotDescription(reader);
    else readPlainField(reader, tag, message);
  }
  if (entries.length > 0) message.entries = entries;
  const known = messageKinds.find((each) => each === kind);
  if (known === undefined) return reader.reject(`unknown message kind ${kind}`);
  message.kind = known;
  checkWellFormed(reader, message);
  return message;
}

function readPlainField(reader: ByteReader, tag: number, message: MessageDraft): void {
  switch (tag) {
    case 0x10:
      message.from = reader.integer();
      break;
    case 0x18:
      message.to = reader.integer();
      break;
    case 0x20:
      message.term = reader.integer();
      break;
    case 0x28:
      message.index = reader.integer();
      break;
    case 0x30:
      message.logTerm = reader.integer();
      break;
    case 0x38:
      message.commit = reader.integer();
      break;
    case 0x48:
      message.reject = reader.integer() !== 0;
      break;
    case 0x50:
      message.hintIndex = reader.integer();
      break;
    case 0x58:
      message.hintTerm = reader.integer();
      break;
    case 0x60:
      message.readSequence = reader.integer();
      break;
    case 0x68:
      message.transfer = reader.integer() !== 0;
      break;
    default:
      reader.skip(tag, messageFieldMax);
  }
}

/** The engine asserts these properties of its log, so invalid bytes must not get there. */
function checkWellFormed(reader: ByteReader, message: Message): void {
  if (message.from === 0 || message.to === 0)
    reader.reject('a message has no sender or no receiver');
  let { index, logTerm: term } = message;
  for (const entry of message.entries) {
    index += 1;
    if (entry.index !== index) reader.reject('the indexes of the entries are not consecutive');
    if (entry.term < term || entry.term > message.term)
      reader.reject('an entry has an invalid term');
    term = entry.term;
  }
  if (message.entries.length > 0 && message.kind !== MessageKind.Append) {
    reader.reject('a message other than Append has entries');
  }
  if ((message.snapshot !== null) !== (message.kind === MessageKind.Snapshot)) {
    reader.reject('a Snapshot message has no snapshot, or another message has one');
  }
}
