/** Decodes all commands except client operations. */
import { type ByteReader, unreachable } from '@windlass/base';
import type { Draft } from './draft.ts';
import { isLockCode } from './known-numbers.ts';
import { type Command, LockCode, type LockLimits, type SessionOwner } from './types.ts';

type Control = Exclude<Command, { readonly kind: 'operation' | 'set-limits' }>;
type SetLimitsDraft = { kind: 'set-limits'; limits: Draft<LockLimits> };
export type ControlDraft = Draft<Control> | SetLimitsDraft;
type DraftOfKind<Kind extends ControlDraft['kind']> = Extract<ControlDraft, { kind: Kind }>;

const fieldMax: Readonly<Record<ControlDraft['kind'], number>> = {
  'open-session': 3,
  'set-owner': 1,
  'expire-session': 2,
  'session-silent': 3,
  'session-heard': 0,
  'end-wait': 2,
  'force-release': 4,
  'raise-tokens': 1,
  'set-version': 1,
  'set-limits': 4,
};

/** All fields are 0. The outer message has the session ID. Null if the tag isn't such a command. */
export function newControlDraft(tag: number): ControlDraft | null {
  switch (tag) {
    case 0x1a:
      return { kind: 'open-session', sessionId: 0, ttlMs: 0, clientName: '' };
    case 0x22:
      return { kind: 'expire-session', sessionId: 0, lastIndex: 0, term: 0 };
    case 0x2a:
      return { kind: 'session-silent', sessionId: 0, remainingMs: 0, lastIndex: 0, term: 0 };
    case 0x32:
      return { kind: 'session-heard', sessionId: 0 };
    case 0x3a:
      return { kind: 'end-wait', sessionId: 0, sequence: 0, code: LockCode.Ok };
    case 0x42:
      return { kind: 'force-release', key: '', token: 0, actor: '', reason: '' };
    case 0x4a:
      return { kind: 'raise-tokens', floor: 0 };
    case 0x52:
      return { kind: 'set-version', version: 0 };
    case 0x5a:
      return { kind: 'set-limits', limits: { ...noLimits } };
    case 0x6a:
      return { kind: 'set-owner', sessionId: 0 };
    default:
      return null;
  }
}

const noLimits: LockLimits = {
  sessionsMax: 0,
  locksMax: 0,
  waitersPerLockMax: 0,
  holdsPerSessionMax: 0,
};

export function readControl(reader: ByteReader, draft: ControlDraft): void {
  const outer = reader.enter();
  while (reader.more()) {
    const tag = reader.tag();
    if (!readField(reader, tag, draft)) reader.skip(tag, fieldMax[draft.kind]);
  }
  reader.leave(outer);
}

/** Returns false if the command doesn't have this field. */
function readField(reader: ByteReader, tag: number, draft: ControlDraft): boolean {
  switch (draft.kind) {
    case 'open-session':
      return readOpenSession(reader, tag, draft);
    case 'set-owner':
      if (tag !== 0x0a) return false;
      draft.owner = readOwner(reader, draft.owner);
      return true;
    case 'expire-session':
      return readExpireSession(reader, tag, draft);
    case 'session-silent':
      return readSessionSilent(reader, tag, draft);
    case 'session-heard':
      return false;
    case 'end-wait':
      return readEndWait(reader, tag, draft);
    case 'force-release':
      return readForceRelease(reader, tag, draft);
    case 'raise-tokens':
      if (tag !== 0x08) return false;
      draft.floor = reader.integer();
      return true;
    case 'set-version':
      if (tag !== 0x08) return false;
      draft.version = reader.uint32();
      return true;
    case 'set-limits':
      return readLimit(reader, tag, draft.limits);
    default:
      return unreachable(draft);
  }
}

function readOpenSession(
  reader: ByteReader,
  tag: number,
  draft: DraftOfKind<'open-session'>,
): boolean {
  if (tag === 0x08) draft.ttlMs = reader.uint32();
  else if (tag === 0x12) draft.clientName = reader.text();
  else if (tag === 0x1a) draft.owner = readOwner(reader, draft.owner);
  else return false;
  return true;
}

const ownerFieldMax = 4;

function readOwner(reader: ByteReader, before: SessionOwner | undefined): SessionOwner {
  const owner = { tenant: '', identity: '', sharePercent: 0, isEnforced: false, ...before };
  const outer = reader.enter();
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x0a) owner.tenant = reader.text();
    else if (tag === 0x12) owner.identity = reader.text();
    else if (tag === 0x18) owner.sharePercent = reader.uint32();
    else if (tag === 0x20) owner.isEnforced = reader.uint32() !== 0;
    else reader.skip(tag, ownerFieldMax);
  }
  reader.leave(outer);
  return owner;
}

function readExpireSession(
  reader: ByteReader,
  tag: number,
  draft: DraftOfKind<'expire-session'>,
): boolean {
  if (tag === 0x08) draft.lastIndex = reader.integer();
  else if (tag === 0x10) draft.term = reader.integer();
  else return false;
  return true;
}

function readSessionSilent(
  reader: ByteReader,
  tag: number,
  draft: DraftOfKind<'session-silent'>,
): boolean {
  if (tag === 0x08) draft.remainingMs = reader.uint32();
  else if (tag === 0x10) draft.lastIndex = reader.integer();
  else if (tag === 0x18) draft.term = reader.integer();
  else return false;
  return true;
}

function readEndWait(reader: ByteReader, tag: number, draft: DraftOfKind<'end-wait'>): boolean {
  if (tag === 0x08) draft.sequence = reader.integer();
  else if (tag === 0x10) {
    const code = reader.uint32();
    if (!isLockCode(code)) reader.reject(`code ${code} is unknown to this version`);
    draft.code = code;
  } else return false;
  return true;
}

function readForceRelease(
  reader: ByteReader,
  tag: number,
  draft: DraftOfKind<'force-release'>,
): boolean {
  if (tag === 0x0a) draft.key = reader.text();
  else if (tag === 0x10) draft.token = reader.integer();
  else if (tag === 0x1a) draft.actor = reader.text();
  else if (tag === 0x22) draft.reason = reader.text();
  else return false;
  return true;
}

function readLimit(reader: ByteReader, tag: number, limits: Draft<LockLimits>): boolean {
  if (tag === 0x08) limits.sessionsMax = reader.uint32();
  else if (tag === 0x10) limits.locksMax = reader.uint32();
  else if (tag === 0x18) limits.waitersPerLockMax = reader.uint32();
  else if (tag === 0x20) limits.holdsPerSessionMax = reader.uint32();
  else return false;
  return true;
}
