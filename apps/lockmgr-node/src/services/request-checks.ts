/** Checks the limits of client requests before they reach the log. */
import {
  clientNameBytesMax,
  type Hello,
  LockCode,
  LockScope,
  type Operation,
  OperationKind,
  type OperationResult,
  operationBounds,
  operationsPerFrameMax,
  type SessionRequestFrame,
  utf8Bytes,
  validateOperation,
} from '@windlass/lock-wire';
import { getSessionScope } from '../base/ids.ts';
import { LockFailure } from '../base/lock-failure.ts';

type CheckedBounds = {
  readonly ttlMinMs: number;
  readonly ttlMaxMs: number;
  /** Scope of the locks that are served here. */
  readonly scope: LockScope;
  /** The setting without which this node has no GLOBAL locks; null if it has them. */
  readonly missingForGlobal: string | null;
};

/** The part of a frame that goes to the node, and the results for its rejected operations. */
type SplitFrame = {
  readonly frame: SessionRequestFrame;
  readonly rejected: readonly OperationResult[];
};

/** Returns why the client may not use this key, or null. */
type FindDenial = (key: string) => string | null;

type TtlRequest = Pick<Hello, 'ttlMs' | 'preferredTtlMs'>;

export type RequestChecks = {
  /** Returns what is wrong with the frame as a whole, with the field and its limit, or null. */
  readonly frame: (frame: SessionRequestFrame) => string | null;
  /** Removes operations that are invalid, or that the caller may not do. */
  readonly split: (frame: SessionRequestFrame, findDenial: FindDenial) => SplitFrame;
  readonly operation: (operation: Operation) => { code: LockCode; message: string } | null;
  readonly hello: (hello: Pick<Hello, 'ttlMs' | 'clientName'>) => string | null;
  /** The TTL for a new session that has passed hello(). 0: the default. */
  readonly chooseTtlMs: (request: TtlRequest) => number;
  /** Throws a LockFailure if locks of this scope aren't served here. */
  readonly requireScope: (given: LockScope) => void;
  /** Throws a LockFailure if the session has another scope. */
  readonly requireSession: (sessionId: number) => void;
};

export function createRequestChecks(bounds: CheckedBounds): RequestChecks {
  const { missingForGlobal, scope, ttlMaxMs, ttlMinMs } = bounds;

  function hello({ clientName, ttlMs }: Pick<Hello, 'ttlMs' | 'clientName'>): string | null {
    if (ttlMs !== 0 && (ttlMs < ttlMinMs || ttlMs > ttlMaxMs)) {
      return `ttl_ms: must be from ${ttlMinMs} to ${ttlMaxMs} ms for this lock manager, not ${ttlMs}`;
    }
    const nameBytes = utf8Bytes(clientName);
    if (nameBytes > clientNameBytesMax) {
      return `client_name: must have at most ${clientNameBytesMax} bytes, not ${nameBytes}`;
    }
    return null;
  }

  function chooseTtlMs({ preferredTtlMs = 0, ttlMs }: TtlRequest): number {
    const usesPreference = ttlMs === 0 && preferredTtlMs > 0;
    return usesPreference ? Math.min(Math.max(preferredTtlMs, ttlMinMs), ttlMaxMs) : ttlMs;
  }

  function frame(checked: SessionRequestFrame): string | null {
    if (checked.operations.length > operationsPerFrameMax) {
      return `operations: must be at most ${operationsPerFrameMax} per frame, not ${checked.operations.length}`;
    }
    if (checked.frame < 1) return 'frame: must be at least 1';
    if (checked.operations.some(({ sequence }) => sequence < 1))
      return 'sequence: must be at least 1';
    return checked.hello === null || checked.hello.sessionId !== 0 ? null : hello(checked.hello);
  }

  function split(checked: SessionRequestFrame, findDenial: FindDenial): SplitFrame {
    let rejected: Map<Operation, OperationResult> | null = null;
    for (const item of checked.operations) {
      const problem = operation(item) ?? checkKey(item, findDenial);
      if (problem === null) continue;
      rejected ??= new Map();
      rejected.set(item, { sequence: item.sequence, ...problem, ...noGrant });
    }
    if (rejected === null) return { frame: checked, rejected: none };
    const operations = checked.operations.filter((item) => !rejected.has(item));
    return { frame: { ...checked, operations }, rejected: [...rejected.values()] };
  }

  function operation(checked: Operation): { code: LockCode; message: string } | null {
    const message = validateOperation(checked, operationBounds);
    if (message !== null) return { code: LockCode.Invalid, message };
    const hasScope =
      checked.kind === OperationKind.Acquire || checked.kind === OperationKind.Release;
    return !hasScope || checked.scope === scope ? null : otherScope;
  }

  const name = scope === LockScope.Global ? 'GLOBAL' : 'REGIONAL';
  const otherScope =
    missingForGlobal === null
      ? { code: LockCode.Invalid, message: `scope: must be ${name}, like the scope of the session` }
      : {
          code: LockCode.Unimplemented,
          message: `scope: GLOBAL locks are disabled, because ${missingForGlobal} isn't set`,
        };

  function requireScope(given: LockScope): void {
    if (given !== scope) throw new LockFailure(otherScope.code, otherScope.message);
  }

  function requireSession(sessionId: number): void {
    const own = getSessionScope(sessionId);
    if (own === scope) return;
    const ownName = own === LockScope.Global ? 'GLOBAL' : 'REGIONAL';
    const message = `the session is unknown, closed or expired; if its ID is correct, scope must be ${ownName}`;
    throw new LockFailure(LockCode.SessionExpired, message);
  }

  return { frame, split, operation, hello, chooseTtlMs, requireScope, requireSession };
}

/** Of valid operations, only Cancel and Close have no key. */
function checkKey({ key }: Operation, findDenial: FindDenial) {
  const message = key === '' ? null : findDenial(key);
  return message === null ? null : { code: LockCode.PermissionDenied, message };
}

/** For the result of an operation that never reaches the log. */
const noGrant = { token: 0, lastExclusiveToken: 0, position: 0 };

const none: readonly OperationResult[] = [];
