import { Duplex } from 'node:stream';
import { status } from '@grpc/grpc-js';
import {
  acquire,
  encodeSessionRequest,
  LockCode,
  LockScope,
  type OperationResult,
} from '@windlass/lock-wire';
import { expect, it, vi } from 'vitest';
import { newMember } from '../testing/new-member.ts';
import { uncheckedCaller } from './callers.ts';
import { createRequestChecks } from './request-checks.ts';
import { SessionQuota } from './session-quota.ts';
import { serveSession } from './session-stream.ts';

const checks = createRequestChecks({
  ttlMinMs: 1,
  ttlMaxMs: 2,
  scope: LockScope.Regional,
  missingForGlobal: null,
});

const large: OperationResult = {
  sequence: 1,
  code: LockCode.Invalid,
  token: 0,
  lastExclusiveToken: 0,
  position: 0,
  message: 'x'.repeat(1024 * 1024),
};

it("disconnects a client that doesn't read, before its messages fill the memory", async () => {
  const { runner } = await newMember();
  // It never sends anything.
  const call = new Duplex({ objectMode: true, read: () => undefined, write: () => undefined });
  const errors: unknown[] = [];
  call.on('error', (error) => errors.push(error));
  serveSession(
    { runner, caller: uncheckedCaller, checks, client: '10.0.0.9', quota: new SessionQuota(10) },
    call,
  );
  const frame = {
    welcome: null,
    results: [large],
    renewedFrame: 0,
    revocations: [],
    redirect: null,
  };
  const nothing = { messages: [], persist: null, ends: [], responses: [], events: [], notices: [] };
  for (let sent = 0; sent < 20; sent += 1) {
    runner.deliver({ ...nothing, frames: [{ stream: 1, frame }], nextTurnMs: null });
  }
  expect(errors).toMatchObject([{ code: status.RESOURCE_EXHAUSTED }]);
  // gRPC sends the status only after all messages that are already in the stream.
  expect(call.writableLength).toBe(1);
});

it.each([
  [[7], 1],
  [[7, 0], 0],
  [[0, 7], 0],
])('lets only the session that holds a denied key use it: hellos %j', async (hellos, accepted) => {
  const { runner } = await newMember();
  const operation = acquire({ sequence: 1, key: 'denied' });
  const { machine } = runner.replica;
  machine.apply({ index: machine.appliedIndex + 1, term: 1 }, [
    { kind: 'open-session', sessionId: 7, ttlMs: 1, clientName: '' },
    { kind: 'operation', sessionId: 7, operation },
  ]);
  const passed = vi.spyOn(runner, 'frame');
  const call = new Duplex({ objectMode: true, read: () => undefined, write: () => undefined });
  const caller = { headers: {}, findDenial: () => 'denied' };
  serveSession({ runner, caller, checks, client: '10.0.0.9', quota: new SessionQuota(10) }, call);
  const frame = { hello: null, operations: [], frame: 1 };
  for (const sessionId of hellos) {
    call.emit(
      'data',
      encodeSessionRequest({ ...frame, hello: { sessionId, ttlMs: 1, clientName: '' } }),
    );
  }
  call.emit('data', encodeSessionRequest({ ...frame, operations: [operation] }));
  expect(passed.mock.lastCall?.[1].operations).toHaveLength(accepted);
});
