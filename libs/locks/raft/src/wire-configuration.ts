/**
 * Encodes and decodes configurations and snapshot descriptions: Configuration and
 * SnapshotDescription in proto/windlass/lock/internal/v1/raft.proto. Rare, so the code is simple,
 * not fast.
 *
 * Next: wire-entry.ts.
 */
import {
  type ByteReader,
  type BytesError,
  ByteWriter,
  type Result,
  readBytes,
} from '@windlass/base';
import { memberIds } from './configuration.ts';
import type { Configuration, Member, NodeId, SnapshotDescription } from './types.ts';

const configurationFieldMax = 4;
const memberFieldMax = 3;
const snapshotFieldMax = 3;

const writer = new ByteWriter();

export function encodeConfiguration(configuration: Configuration): Uint8Array {
  writer.reset();
  writeConfiguration(writer, configuration);
  return writer.finish();
}

/** Returns an error for invalid protobuf and for inconsistent configurations. */
export function decodeConfiguration(bytes: Uint8Array): Result<Configuration, BytesError> {
  return readBytes(bytes, readConfiguration);
}

export function writeSnapshotDescription(to: ByteWriter, snapshot: SnapshotDescription): void {
  to.integer(0x08, snapshot.index);
  to.integer(0x10, snapshot.term);
  const start = to.begin(0x1a);
  writeConfiguration(to, snapshot.configuration);
  to.end(start);
}

export function readSnapshotDescription(reader: ByteReader): SnapshotDescription {
  let [index, term] = [0, 0];
  let configuration: Configuration | null = null;
  const outer = reader.enter();
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x08) index = reader.integer();
    else if (tag === 0x10) term = reader.integer();
    else if (tag === 0x1a) {
      const outerOfField = reader.enter();
      configuration = readConfiguration(reader);
      reader.leave(outerOfField);
    } else reader.skip(tag, snapshotFieldMax);
  }
  reader.leave(outer);
  if (index === 0) reader.reject('a snapshot has no index');
  if (configuration === null) return reader.reject('a snapshot has no configuration');
  return { index, term, configuration };
}

function writeConfiguration(to: ByteWriter, configuration: Configuration): void {
  writePacked(to, 0x0a, configuration.voters);
  writePacked(to, 0x12, configuration.outgoing);
  writePacked(to, 0x1a, configuration.learners);
  for (const { address, id, name } of configuration.members) {
    const start = to.begin(0x22);
    to.integer(0x08, id);
    to.text(0x12, name);
    to.text(0x1a, address);
    to.end(start);
  }
}

function writePacked(to: ByteWriter, tag: number, ids: readonly NodeId[]): void {
  if (ids.length === 0) return;
  const start = to.begin(tag);
  for (const id of ids) to.varint(id);
  to.end(start);
}

/** Reads to the end of the current message. */
export function readConfiguration(reader: ByteReader): Configuration {
  const voters: NodeId[] = [];
  const outgoing: NodeId[] = [];
  const learners: NodeId[] = [];
  const members: Member[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    // Protobuf also allows one field per number, instead of a list in one field.
    if (tag === 0x08) voters.push(reader.integer());
    else if (tag === 0x0a) readPacked(reader, voters);
    else if (tag === 0x10) outgoing.push(reader.integer());
    else if (tag === 0x12) readPacked(reader, outgoing);
    else if (tag === 0x18) learners.push(reader.integer());
    else if (tag === 0x1a) readPacked(reader, learners);
    else if (tag === 0x22) members.push(readMember(reader));
    else reader.skip(tag, configurationFieldMax);
  }
  const configuration = { voters, outgoing, learners, members };
  if (!isValid(configuration)) reader.reject('a configuration is inconsistent');
  return configuration;
}

function readPacked(reader: ByteReader, ids: NodeId[]): void {
  const outer = reader.enter();
  while (reader.more()) ids.push(reader.integer());
  reader.leave(outer);
}

function readMember(reader: ByteReader): Member {
  let id = 0;
  let [name, address] = ['', ''];
  const outer = reader.enter();
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x08) id = reader.integer();
    else if (tag === 0x12) name = reader.text();
    else if (tag === 0x1a) address = reader.text();
    else reader.skip(tag, memberFieldMax);
  }
  reader.leave(outer);
  return { id, name, address };
}

/** There is a voter, all lists are sorted, no learner votes, and each ID has its member. */
function isValid(configuration: Configuration): boolean {
  const { voters, outgoing, learners, members } = configuration;
  const ids = memberIds(configuration);
  return (
    voters.length > 0 &&
    isAscending(voters) &&
    isAscending(outgoing) &&
    isAscending(learners) &&
    !learners.some((id) => voters.includes(id) || outgoing.includes(id)) &&
    members.length === ids.length &&
    members.every((member, position) => member.id === ids[position])
  );
}

function isAscending(ids: readonly NodeId[]): boolean {
  let last = 0;
  for (const id of ids) {
    if (id <= last) return false;
    last = id;
  }
  return true;
}
