/**
 * Serves the Session stream, on which clients send lock operations and receive their results. Each
 * stream belongs to one session. Its frames are decoded, checked, and passed to the ReplicaRunner.
 * The results come back in a later turn, after their log entry is committed.
 *
 * Read next: replica/replica-runner.ts.
 */
import type { Readable } from 'node:stream';
import { toCallStatus } from '@windlass/grpc';
import type { StreamEnd } from '@windlass/lock-replica';
import {
  decodeSessionRequest,
  encodeSessionResponse,
  LockCode,
  type SessionRequestFrame,
  type SessionResponseFrame,
} from '@windlass/lock-wire';
import { invalidArgument, LockFailure } from '../base/lock-failure.ts';
import type { ReplicaRunner } from '../replica/replica-runner.ts';
import { type Caller, findOperationDenial } from './callers.ts';
import type { RequestChecks } from './request-checks.ts';
import type { Opened, SessionQuota } from './session-quota.ts';
import { type MessageStream, UnreadMessages } from './unread-messages.ts';

/**
 * A client that doesn't read is disconnected when this many bytes are waiting for it. This is about
 * 100,000 results, far more than a healthy client leaves unread.
 */
const unreadBytesMax = 8 * 1024 * 1024;

/** The part of a gRPC stream that is used here. */
type SessionStream = Pick<Readable, 'emit' | 'on'> &
  MessageStream & { readonly end: () => unknown };

type SessionStreamDeps = {
  readonly runner: ReplicaRunner;
  readonly checks: RequestChecks;
  readonly quota: SessionQuota;
  /** Address of the client; null if it has disconnected. */
  readonly client: string | null;
  readonly caller: Caller;
};

/**
 * Serves one stream until either side ends it.
 *
 * @param afterLoss what happens when this node is no longer the leader: redirect the client to the
 * leader, or only end the stream
 */
export function serveSession(
  { caller, checks, client, runner, quota }: SessionStreamDeps,
  call: SessionStream,
  afterLoss: 'redirect' | 'end' = 'redirect',
): void {
  const unread = new UnreadMessages(call, unreadBytesMax);
  let isOpen = true;
  /** Not null once the client has requested a new session. */
  let opened: Opened | null = null;
  /** From the hello; 0 for a new session. The leader checks that it is the caller's session. */
  let resumedId: number | null = null;
  const findDenial = (key: string) =>
    findOperationDenial(caller, () => runner, resumedId ?? 0, key);

  const stream = runner.connect({
    owner: caller.owner,
    frame: (frame) => {
      if (isOpen) write(frame);
    },
    end: (end) => {
      if (isOpen) close(end);
    },
  });

  function write(frame: SessionResponseFrame): void {
    if (frame.welcome !== null) {
      opened?.(frame.welcome.sessionId);
      quota.use(frame.welcome.sessionId, () => client);
    }
    unread.write(encodeSessionResponse(frame));
  }

  function close(end: StreamEnd): void {
    isOpen = false;
    opened?.(null);
    unread.flush();
    if (end.code === LockCode.NotLeader && afterLoss === 'end') {
      fail(new LockFailure(LockCode.Unavailable, 'the leader has changed: resume the session'));
      return;
    }
    if (end.code === LockCode.NotLeader) {
      call.write(encodeSessionResponse({ ...emptyFrame, redirect: end.leaderAddress }));
      call.end();
      return;
    }
    if (end.code === LockCode.Ok) call.end();
    else fail(new LockFailure(end.code, end.message, end.leaderAddress));
  }

  function reject(failure: unknown): void {
    disconnect();
    unread.flush();
    fail(failure);
  }

  function fail(failure: unknown): void {
    call.emit('error', toCallStatus(failure));
  }

  function disconnect(): void {
    isOpen = false;
    runner.disconnect(stream);
    opened?.(null);
  }

  call.on('data', (bytes: Buffer) => {
    if (!isOpen) return;
    const decoded = decodeSessionRequest(bytes);
    if (!decoded.ok) {
      reject(invalidArgument(`frame: ${decoded.error.message}`));
      return;
    }
    const problem = checks.frame(decoded.value);
    if (problem !== null) {
      reject(invalidArgument(problem));
      return;
    }
    try {
      if (decoded.value.hello?.sessionId === 0) opened ??= quota.open(client, caller.owner);
    } catch (error) {
      reject(error);
      return;
    }
    const { held, hello } = decoded.value;
    // With two hellos, the operations could run in one session, with the keys of the other.
    if (hello !== null) resumedId = resumedId === null ? hello.sessionId : 0;
    // Only for the log: a client can hold a lock for weeks, without any operation on its key.
    if (held !== undefined) for (const { key } of held) findDenial(key);
    const { frame, rejected } = checks.split(decoded.value, findDenial);
    if (rejected.length > 0) write({ ...emptyFrame, results: rejected });
    // The results arrive in a later turn, through the sink that was passed to connect().
    runner.frame(stream, withChosenTtl(frame, checks));
  });
  call.on('end', () => {
    if (!isOpen) return;
    disconnect();
    unread.flush();
    call.end();
  });
  call.on('cancelled', disconnect);
  call.on('error', disconnect);
}

function withChosenTtl(frame: SessionRequestFrame, checks: RequestChecks): SessionRequestFrame {
  if (frame.hello === null) return frame;
  return { ...frame, hello: { ...frame.hello, ttlMs: checks.chooseTtlMs(frame.hello) } };
}

const emptyFrame: SessionResponseFrame = {
  welcome: null,
  results: [],
  renewedFrame: 0,
  revocations: [],
  redirect: null,
};
