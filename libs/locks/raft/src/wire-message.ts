/**
 * Converts messages to and from RaftMessage and ExchangeRequest in raft.proto. Malformed and
 * inconsistent messages are rejected, so the engine can rely on valid ones.
 */
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { type Result, toNumbers, toSafeNumber, tryDecode } from '@windlass/base';
import * as proto from '@windlass/proto/lock/internal/v1/raft';
import { type Message, MessageKind } from './messages.ts';
import { type Entry, EntryKind } from './types.ts';
import {
  decodeConfiguration,
  fromConfigurationMessage,
  toConfigurationMessage,
} from './wire-configuration.ts';

/** All messages from one node to another, after one turn of its event loop. */
export type Exchange = { readonly clusterId: number; readonly messages: readonly Message[] };

const messageKinds = Object.values(MessageKind);
const entryKinds = Object.values(EntryKind);

/** Encodes an ExchangeRequest. */
export function encodeMessages(clusterId: number, messages: readonly Message[]): Uint8Array {
  const request = { clusterId: BigInt(clusterId), messages: messages.map(toRaftMessage) };
  return toBinary(proto.ExchangeRequestSchema, create(proto.ExchangeRequestSchema, request));
}

/** Decodes an ExchangeRequest. The data of entries are views of the bytes, not copies. */
export function decodeMessages(bytes: Uint8Array): Result<Exchange, Error> {
  return tryDecode(() => {
    const { clusterId, messages } = fromBinary(proto.ExchangeRequestSchema, bytes);
    return { clusterId: toSafeNumber(clusterId), messages: messages.map(fromRaftMessage) };
  });
}

export function toRaftMessage(message: Message): proto.RaftMessage {
  const { entries, snapshot } = message;
  return create(proto.RaftMessageSchema, {
    ...message,
    from: BigInt(message.from),
    to: BigInt(message.to),
    term: BigInt(message.term),
    index: BigInt(message.index),
    logTerm: BigInt(message.logTerm),
    commit: BigInt(message.commit),
    hintIndex: BigInt(message.hintIndex),
    hintTerm: BigInt(message.hintTerm),
    readSequence: BigInt(message.readSequence),
    entries: entries.map((it) => ({ ...it, index: BigInt(it.index), term: BigInt(it.term) })),
    snapshot: snapshot
      ? {
          index: BigInt(snapshot.index),
          term: BigInt(snapshot.term),
          configuration: toConfigurationMessage(snapshot.configuration),
        }
      : undefined,
  });
}

/** @throws if it is inconsistent, or has a kind that this version doesn't know */
export function fromRaftMessage(received: proto.RaftMessage): Message {
  const { snapshot } = received;
  const kind = messageKinds.find((each) => each === received.kind);
  if (kind === undefined) throw new Error(`unknown message kind ${received.kind}`);
  if (snapshot?.index === 0n) throw new Error('a snapshot has no index');
  const message = {
    ...toNumbers(received),
    kind,
    entries: received.entries.map(fromEntry),
    snapshot: snapshot
      ? { ...toNumbers(snapshot), configuration: fromConfigurationMessage(snapshot.configuration) }
      : null,
  };
  checkWellFormed(message);
  return message;
}

function fromEntry({ index, term, kind: number, data }: proto.Entry): Entry {
  const kind = entryKinds.find((each) => each === number);
  if (kind === undefined) throw new Error(`unknown entry kind ${number}`);
  if (kind === EntryKind.Configuration && !decodeConfiguration(data).ok) {
    throw new Error('an entry has an invalid configuration');
  }
  return { index: toSafeNumber(index), term: toSafeNumber(term), kind, data };
}

/** The engine asserts these properties of its log, so invalid bytes must not get there. */
function checkWellFormed(message: Message): void {
  if (message.from === 0 || message.to === 0)
    throw new Error('a message has no sender or no receiver');
  let { index, logTerm: term } = message;
  for (const entry of message.entries) {
    index += 1;
    if (entry.index !== index) throw new Error('the indexes of the entries are not consecutive');
    if (entry.term < term || entry.term > message.term)
      throw new Error('an entry has an invalid term');
    term = entry.term;
  }
  if (message.entries.length > 0 && message.kind !== MessageKind.Append) {
    throw new Error('a message other than Append has entries');
  }
  if ((message.snapshot !== null) !== (message.kind === MessageKind.Snapshot)) {
    throw new Error('a Snapshot message has no snapshot, or another message has one');
  }
}
