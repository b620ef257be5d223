/**
 * The records of a snapshot, each after its length in bytes. snapshot.ts writes them, restore.ts
 * reads them. The order is:
 * - the header
 * - all sessions
 * - holds and waiters, in any order
 * - the end, with counts and the CRC-32 of all bytes before it
 *
 * Lists and counts aren't written: they follow from the rest.
 */

import type { LockLimits, LockMode } from '@windlass/lock-wire';
import { type ByteReader } from './byte-reader.ts';
import { type ByteWriter } from './byte-writer.ts';
import { getLastExclusiveToken, type Hold, Session, type Waiter } from './records.ts';

const formatVersion = 4;

export const RecordKind = {
  Header: 1,
  Session: 2,
  Hold: 3,
  Waiter: 4,
  End: 5,
} as const;
export type RecordKind = (typeof RecordKind)[keyof typeof RecordKind];

/** Several times the largest record, which has a key and metadata of maximum length. */
export const recordBytesMax = 1 << 20;

export type Header = {
  readonly index: number;
  readonly lastToken: number;
  readonly lastTicket: number;
  readonly version: number;
  readonly limits: LockLimits;
};

export function writeHeader(writer: ByteWriter, header: Header): void {
  const { limits } = header;
  const start = begin(writer, RecordKind.Header);
  writer.string('windlass-locks');
  writer.varint(formatVersion);
  writer.varint(header.index);
  writer.varint(header.lastToken);
  writer.varint(header.lastTicket);
  writer.varint(header.version);
  writer.varint(limits.sessionsMax);
  writer.varint(limits.locksMax);
  writer.varint(limits.waitersPerLockMax);
  writer.varint(limits.holdsPerSessionMax);
  writer.end(start);
}

export function readHeader(reader: ByteReader): Header {
  if (reader.text() !== 'windlass-locks') {
    reader.reject("the snapshot isn't a snapshot of the lock manager");
  }
  const format = reader.integer();
  if (format !== formatVersion) {
    reader.reject(
      `the snapshot has format ${format}, but this version only reads ${formatVersion}`,
    );
  }
  return {
    index: reader.integer(),
    lastToken: reader.integer(),
    lastTicket: reader.integer(),
    version: reader.integer(),
    limits: {
      sessionsMax: reader.integer(),
      locksMax: reader.integer(),
      waitersPerLockMax: reader.integer(),
      holdsPerSessionMax: reader.integer(),
    },
  };
}

export function writeSession(writer: ByteWriter, session: Session): void {
  const start = begin(writer, RecordKind.Session);
  writer.varint(session.id);
  writer.varint(session.ttlMs);
  writer.string(session.clientName);
  writer.varint(session.remainingMs + 1);
  writer.varint(session.lastIndex);
  writer.varint(session.lastSequence);
  if (session.owner !== null) {
    writer.string(session.owner.tenant);
    writer.string(session.owner.identity);
    writer.varint(session.owner.sharePercent);
    writer.byte(Number(session.owner.isEnforced));
  }
  writer.end(start);
}

export function readSession(reader: ByteReader): Session {
  const id = reader.integer();
  const ttlMs = reader.integer();
  const clientName = reader.text();
  const remainingMs = reader.integer() - 1;
  const session = new Session(id, ttlMs, clientName, reader.integer(), 0);
  session.remainingMs = remainingMs;
  session.lastSequence = reader.integer();
  if (reader.more()) {
    session.owner = {
      tenant: reader.text(),
      identity: reader.text(),
      sharePercent: reader.integer(),
      isEnforced: reader.byte() !== 0,
    };
  }
  return session;
}

export type HoldRecord = {
  readonly key: string;
  readonly sessionId: number;
  readonly mode: LockMode;
  readonly limit: number;
  readonly lastExclusiveToken: number;
  readonly token: number;
  readonly sequence: number;
  readonly permits: number;
  readonly metadataSequence: number;
  readonly metadata: Uint8Array;
};

export function writeHold(writer: ByteWriter, hold: Hold): void {
  const { lock } = hold;
  const start = begin(writer, RecordKind.Hold);
  writer.string(lock.key);
  writer.varint(hold.session.id);
  writer.byte(lock.mode);
  writer.varint(lock.details === null ? 0 : lock.details.limit);
  writer.varint(getLastExclusiveToken(lock));
  writer.varint(hold.token);
  writer.varint(hold.sequence);
  writer.varint(hold.permits);
  writer.varint(hold.metadataSequence);
  writer.bytes(hold.metadata);
  writer.end(start);
}

export function readHold(reader: ByteReader): HoldRecord {
  return {
    key: reader.text(),
    sessionId: reader.integer(),
    mode: readMode(reader),
    limit: reader.integer(),
    lastExclusiveToken: reader.integer(),
    token: reader.integer(),
    sequence: reader.integer(),
    permits: reader.integer(),
    metadataSequence: reader.integer(),
    metadata: reader.blob(),
  };
}

export type WaiterRecord = {
  readonly key: string;
  readonly sessionId: number;
  readonly ticket: number;
  readonly sequence: number;
  readonly mode: LockMode;
  readonly permits: number;
  readonly limit: number;
  readonly metadata: Uint8Array;
};

export function writeWaiter(writer: ByteWriter, waiter: Waiter): void {
  const start = begin(writer, RecordKind.Waiter);
  writer.string(waiter.lock.key);
  writer.varint(waiter.session.id);
  writer.varint(waiter.ticket);
  writer.varint(waiter.sequence);
  writer.byte(waiter.mode);
  writer.varint(waiter.permits);
  writer.varint(waiter.limit);
  writer.bytes(waiter.metadata);
  writer.end(start);
}

export function readWaiter(reader: ByteReader): WaiterRecord {
  return {
    key: reader.text(),
    sessionId: reader.integer(),
    ticket: reader.integer(),
    sequence: reader.integer(),
    mode: readMode(reader),
    permits: reader.integer(),
    limit: reader.integer(),
    metadata: reader.blob(),
  };
}

/** Number of sessions, holds and waiters. */
export type Totals = {
  readonly sessions: number;
  readonly holds: number;
  readonly waiters: number;
};

export function writeEnd(writer: ByteWriter, totals: Totals, crc: number): void {
  const start = begin(writer, RecordKind.End);
  writer.varint(totals.sessions);
  writer.varint(totals.holds);
  writer.varint(totals.waiters);
  for (let shift = 0; shift < 32; shift += 8) writer.byte((crc >>> shift) & 0xff);
  writer.end(start);
}

export function readEnd(reader: ByteReader): { readonly totals: Totals; readonly crc: number } {
  const sessions = reader.integer();
  const holds = reader.integer();
  const waiters = reader.integer();
  let crc = 0;
  for (let shift = 0; shift < 32; shift += 8) crc |= reader.byte() << shift;
  return { totals: { sessions, holds, waiters }, crc: crc >>> 0 };
}

function begin(writer: ByteWriter, kind: RecordKind): number {
  const start = writer.beginRecord();
  writer.byte(kind);
  return start;
}

function readMode(reader: ByteReader): LockMode {
  const mode = reader.byte();
  if (mode === 1 || mode === 2 || mode === 3) return mode;
  return reader.reject(`the snapshot has the unknown mode ${mode}`);
}
