import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { releaseLock, takeLock } from './lock-file.ts';
import { liveHolder, ownIdentity, type ProcessIdentity, readIdentity } from './process-identity.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'windlass-lock-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const own = ownIdentity();
const dead: ProcessIdentity = { pid: process.pid, startTime: 'long ago' };
const parent: ProcessIdentity = { pid: own.pid + 1, startTime: 'other' };

/** The lock file in the folder of this test. */
function lock(): string {
  return join(folder, 'supervisor.lock');
}

describe('the lock', () => {
  it('has only one holder', () => {
    expect(takeLock(lock(), own)).toBeNull();
    expect(takeLock(lock(), parent)).toEqual(own);
    expect(liveHolder(lock())).toEqual(own);
  });

  it('is taken over from a dead holder, and leaves no other file', () => {
    expect(takeLock(lock(), dead)).toBeNull();
    expect(liveHolder(lock())).toBeNull();
    expect(takeLock(lock(), own)).toBeNull();
    expect(readIdentity(lock())).toEqual(own);
    expect(readdirSync(folder)).toEqual(['supervisor.lock']);
  });

  it('is free if a machine crash left an empty file', () => {
    writeFileSync(lock(), '');
    expect(liveHolder(lock())).toBeNull();
    expect(takeLock(lock(), own)).toBeNull();
    expect(readIdentity(lock())).toEqual(own);
  });

  it('can only be released by its holder', () => {
    takeLock(lock(), own);
    releaseLock(lock(), parent);
    expect(readIdentity(lock())).toEqual(own);
    releaseLock(lock(), own);
    expect(readIdentity(lock())).toBeNull();
  });
});
