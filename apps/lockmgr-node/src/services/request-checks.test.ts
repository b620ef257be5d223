import { acquire, LockCode, LockScope, type SessionRequestFrame } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { createRequestChecks } from './request-checks.ts';

const checks = createRequestChecks({
  ttlMinMs: 1_000,
  ttlMaxMs: 300_000,
  scope: LockScope.Regional,
  missingForGlobal: 'REGION_TOKEN',
});

function frame(changes: Partial<SessionRequestFrame>): SessionRequestFrame {
  return { hello: null, operations: [], frame: 1, ...changes };
}

describe('a frame', () => {
  it('stays unchanged if it is valid', () => {
    const fine = frame({ operations: [acquire({ sequence: 1, key: 'k' })] });
    expect(checks.frame(fine)).toBeNull();
    expect(checks.split(fine, () => null)).toEqual({ frame: fine, rejected: [] });
  });

  it.each([
    [frame({ frame: 0 }), 'frame: must be at least 1'],
    [frame({ operations: [acquire({ sequence: 0, key: 'k' })] }), 'sequence: must be at least 1'],
    [frame({ hello: { sessionId: 0, ttlMs: 999, clientName: '' } }), 'ttl_ms: must be from 1000'],
    [
      frame({ hello: { sessionId: 0, ttlMs: 300_001, clientName: '' } }),
      'ttl_ms: must be from 1000 to 300000 ms for this lock manager, not 300001',
    ],
    [
      frame({ hello: { sessionId: 0, ttlMs: 0, clientName: 'ä'.repeat(128) } }),
      'client_name: must have at most 255 bytes, not 256',
    ],
  ])('above a limit is rejected, and the error names the limit: %#', (broken, message) => {
    expect(checks.frame(broken)).toContain(message);
  });

  it('has only its invalid operations removed, each with an error result', () => {
    const long = acquire({ sequence: 2, key: 'k'.repeat(1_025) });
    const global = acquire({ sequence: 3, key: 'k', scope: LockScope.Global });
    const fine = acquire({ sequence: 1, key: 'k' });
    const { frame: left, rejected } = checks.split(
      frame({ operations: [fine, long, global] }),
      () => null,
    );
    expect(left.operations).toEqual([fine]);
    expect(rejected.map(({ code, sequence }) => ({ code, sequence }))).toEqual([
      { code: LockCode.Invalid, sequence: 2 },
      { code: LockCode.Unimplemented, sequence: 3 },
    ]);
    expect(rejected[0]?.message).toContain('key: must have at most 1024 bytes');
    expect(rejected[1]?.message).toContain('REGION_TOKEN');
  });
});

it.each([
  [{ ttlMs: 0, preferredTtlMs: 0 }, 0],
  [{ ttlMs: 0, preferredTtlMs: 999 }, 1_000],
  [{ ttlMs: 0, preferredTtlMs: 2_400 }, 2_400],
  [{ ttlMs: 0, preferredTtlMs: 300_001 }, 300_000],
  [{ ttlMs: 5_000, preferredTtlMs: 2_400 }, 5_000],
])('chooses the TTL for %j', (request, ttlMs) => {
  expect(checks.chooseTtlMs(request)).toBe(ttlMs);
});
