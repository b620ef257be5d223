/**
 * A node of the `bare` side of `locks`. It only does what any lock manager on grpc-js must do. The
 * messages that clients send in one turn of the event loop are one write to the disk, and one
 * message to each follower. They are acknowledged when two of the three disks have them.
 *
 * Started by ../parts/bare-locks.ts, and exits with it. Arguments: a file for its log. The leader
 * also gets the addresses of the followers.
 */

import { fdatasync, openSync, unlinkSync, writeSync } from 'node:fs';
import { create, toBinary } from '@bufbuild/protobuf';
import {
  type handleUnaryCall,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
} from '@grpc/grpc-js';
import { assert } from '@windlass/base';
import { AcquireResponseSchema, OpenSessionResponseSchema } from '@windlass/proto/lock/v1';
import { bareService, connect, openExchange } from '../parts/bare-exchange.ts';

type Stream = ServerDuplexStream<Buffer, Buffer>;

type Operation = { readonly respond: () => void; readonly bytes: Buffer };

type Entry = { readonly operations: readonly Operation[]; copies: number };

/** The log is overwritten in a loop, because a growing file is slower. */
const logBytes = 16 * 1024 * 1024;
/** An entry starts with its number. Followers respond with this number only. */
const numberBytes = 4;
const quorum = 2;

const [logFile = '', ...followers] = process.argv.slice(2);
const log = openSync(logFile, 'w');
unlinkSync(logFile);
writeSync(log, Buffer.alloc(logBytes));
let logOffset = 0;

function append(bytes: Buffer, done: () => void): void {
  if (logOffset + bytes.length > logBytes) logOffset = 0;
  writeSync(log, bytes, 0, bytes.length, logOffset);
  logOffset += bytes.length;
  fdatasync(log, (error) => {
    assert(error === null, 'fdatasync succeeds');
    done();
  });
}

function follow(leader: Stream): void {
  leader.on('data', (entry: Buffer) => {
    append(entry, () => leader.write(entry.subarray(0, numberBytes)));
  });
}

function lead(): (operation: Operation) => void {
  const links = followers.map((address) => openExchange(connect(address)));
  let inFlight: Entry | null = null;
  let collected: Operation[] = [];
  let newest = 0;
  let isScheduled = false;

  function wake(): void {
    if (isScheduled) return;
    isScheduled = true;
    setImmediate(turn);
  }

  /** Only one entry is in flight at a time. Meanwhile, new operations are collected. */
  function turn(): void {
    isScheduled = false;
    if (collected.length === 0 || inFlight !== null) return;
    newest += 1;
    const number = Buffer.alloc(numberBytes);
    number.writeUInt32LE(newest);
    const bytes = Buffer.concat([number, ...collected.map((operation) => operation.bytes)]);
    inFlight = { operations: collected, copies: 0 };
    collected = [];
    for (const link of links) link.write(bytes);
    append(bytes, () => copied(number));
  }

  function copied(number: Buffer): void {
    // The third copy arrives after the entry was acknowledged.
    if (inFlight === null || number.readUInt32LE() !== newest) return;
    inFlight.copies += 1;
    if (inFlight.copies < quorum) return;
    for (const { respond } of inFlight.operations) respond();
    inFlight = null;
    wake();
  }

  for (const link of links) link.on('data', copied);
  return (operation) => {
    collected.push(operation);
    wake();
  };
}

const submit = followers.length === 0 ? ({ respond }: Operation) => respond() : lead();
let token = 0n;
const empty = () => new Uint8Array();
/** What peers/windlasslock calls. */
const unaryResponses = {
  'LockService/OpenSession': () =>
    toBinary(OpenSessionResponseSchema, create(OpenSessionResponseSchema, { sessionId: 1n })),
  'LockService/Acquire': () =>
    toBinary(AcquireResponseSchema, create(AcquireResponseSchema, { grant: { token: ++token } })),
  'LockService/Release': empty,
  'LockService/CloseSession': empty,
};
const server = new Server({ 'grpc.enable_channelz': 0 });
server.addService(bareService, {
  exchange: (stream: Stream) => {
    stream.on('end', () => stream.end());
    if (followers.length === 0) follow(stream);
    else
      stream.on('data', (bytes: Buffer) => submit({ bytes, respond: () => stream.write(bytes) }));
  },
});
for (const [method, getResponse] of Object.entries(unaryResponses)) {
  const handle: handleUnaryCall<Buffer, Uint8Array> = ({ request }, done) =>
    submit({ bytes: request, respond: () => done(null, getResponse()) });
  server.register(
    `/windlass.lock.v1.${method}`,
    handle,
    (bytes) => Buffer.from(bytes),
    (bytes) => bytes,
    'unary',
  );
}
server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, port) => {
  if (error !== null) throw error;
  process.send?.(port);
});
process.on('disconnect', () => process.exit(0));
