import { create } from '@bufbuild/protobuf';
import { Metadata } from '@grpc/grpc-js';
import { LockEventKind } from '@windlass/lock-machine';
import type { CallResponse } from '@windlass/lock-replica';
import { LockCode, LockScope } from '@windlass/lock-wire';
import {
  CloseSessionRequestSchema,
  ForceReleaseRequestSchema,
  OpenSessionRequestSchema,
  ResignRequestSchema,
} from '@windlass/proto/lock/v1';
import { expect, it } from 'vitest';
import { LockCalls } from '../group/lock-calls.ts';
import { newMember } from '../testing/new-member.ts';
import { createClientAddressResolver } from './client-address.ts';
import { createRequestChecks } from './request-checks.ts';
import { SessionQuota } from './session-quota.ts';
import { TokenAges } from './token-ages.ts';
import { createUnaryLockCalls } from './unary-calls.ts';
import { EventHistory } from './watches/event-history.ts';

const context = {
  metadata: new Metadata(),
  peer: () => ({ address: '10.0.0.9:5000', certificate: null }),
  signal: new AbortController().signal,
  onCancelled: () => undefined,
};

function createService(calls: LockCalls, history = new EventHistory(0)) {
  const bounds = { ttlMinMs: 1, ttlMaxMs: 2, missingForGlobal: null };
  const checks = createRequestChecks({ ...bounds, scope: LockScope.Regional });
  const getClientAddress = createClientAddressResolver({ isNode: () => false });
  const ages = new TokenAges(() => 0);
  const quota = new SessionQuota(20);
  return createUnaryLockCalls({ ages, calls, checks, getClientAddress, history, quota });
}

it('returns the first response if the force-release of a hold is retried', async () => {
  const { group, runner } = await newMember();
  const history = new EventHistory(0);
  const locks = createService(new LockCalls(group), history);
  let calls = 0;
  /** According to the log, it has no holder any more. */
  const again = (key: string, token: bigint) => {
    const request = create(ForceReleaseRequestSchema, { key, token, reason: 'test' });
    const response = locks.forceRelease(request, context, 'operator');
    calls += 1;
    const responses = [{ call: calls, response: { kind: 'force-released', released: 0 } }] as const;
    const nothing = { messages: [], persist: null, frames: [], ends: [], events: [], notices: [] };
    runner.deliver({ ...nothing, responses, nextTurnMs: null });
    return response;
  };
  const metadata = new Uint8Array();
  const hold = { sessionId: 1, metadata };
  history.add({
    index: 9,
    events: [
      { ...hold, kind: LockEventKind.ForceReleased, key: 'taken', token: 33 },
      { ...hold, kind: LockEventKind.Released, key: 'given back', token: 34 },
    ],
  });
  expect(await again('taken', 33n)).toMatchObject({ released: 1 });
  const notFound = { code: LockCode.NotFound };
  await expect(again('given back', 34n)).rejects.toMatchObject(notFound);
  await expect(again('taken', 32n)).rejects.toMatchObject(notFound);
  // Token 0 means all holds. These could be new ones, so it isn't treated as a retry.
  await expect(again('taken', 0n)).rejects.toMatchObject(notFound);
});

it('limits reasons to 1,024 bytes, not characters', async () => {
  const { group } = await newMember();
  const locks = createService(new LockCalls(group));
  const request = create(ForceReleaseRequestSchema, { key: 'a', reason: 'é'.repeat(513) });
  const rejected = locks.forceRelease(request, context, 'operator');
  await expect(rejected).rejects.toMatchObject({ code: LockCode.Invalid });
});

it('accepts retries after a lost response, but no session of another scope', async () => {
  const { group } = await newMember();
  const codes: LockCode[] = [];
  class CallsOfLeader extends LockCalls {
    override submit(): Promise<CallResponse> {
      const code = codes.shift() ?? LockCode.Invalid;
      const unused = { sequence: 0, token: 0, lastExclusiveToken: 0, position: 0, message: '' };
      return Promise.resolve({ kind: 'result', result: { code, ...unused } });
    }
  }
  const locks = createService(new CallsOfLeader(group));
  const resigning = { sessionId: 8n, sequence: 3n, election: 'boss', term: 4n };
  const resign = () => locks.resign(create(ResignRequestSchema, resigning), context);

  codes.push(LockCode.Ok);
  await resign();
  codes.push(LockCode.NotHeld);
  await expect(resign()).rejects.toMatchObject({ code: LockCode.NotHeld });
  codes.push(LockCode.SessionExpired);
  await locks.closeSession(create(CloseSessionRequestSchema, { sessionId: 8n }), context);
  const unknown = Object.assign(create(OpenSessionRequestSchema), { scope: 7 });
  const opened = locks.openSession(unknown, context);
  await expect(opened).rejects.toMatchObject({ message: 'scope: 7 is not known' });
  const global = create(CloseSessionRequestSchema, { sessionId: 9n });
  await expect(locks.closeSession(global, context)).rejects.toMatchObject({
    code: LockCode.SessionExpired,
    message: expect.stringContaining('scope must be GLOBAL'),
  });
});
