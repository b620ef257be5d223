import { Writable } from 'node:stream';
import { LockCode } from '@windlass/lock-wire';
import { afterEach, expect, it, vi } from 'vitest';
import { SnapshotQueue } from '../replica/snapshot-queue.ts';
import { sendSnapshotChunks, splitIntoChunks } from './backup.ts';

afterEach(() => void vi.useRealTimers());

it('aborts a slow backup after it has delayed a snapshot for a minute', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const configuration = { voters: [], outgoing: [], learners: [], members: [] };
  const description = { index: 1, term: 1, configuration };
  const image = { index: 1, next: () => Buffer.from('endless'), close: () => undefined };
  const snapshotQueue = new SnapshotQueue({ beginSnapshot: () => ({ description, image }) });
  const slow = new Writable({
    objectMode: true,
    highWaterMark: 1,
    write: (_chunk, _encoding, done) => void setTimeout(done, 10_000),
  });
  const onError = vi.fn<(reason: unknown) => void>();
  const { signal } = new AbortController();
  sendSnapshotChunks(snapshotQueue, slow, (chunk) => chunk, signal).catch(onError);
  await vi.advanceTimersByTimeAsync(300_000);
  const saved = vi.fn<() => Promise<void>>(() => Promise.resolve());
  const own = snapshotQueue.runForNode(saved);
  await vi.advanceTimersByTimeAsync(59_000);
  expect(onError).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(onError).toHaveBeenCalledWith(
    expect.objectContaining({
      code: LockCode.ResourceExhausted,
      message: expect.stringContaining('own snapshot'),
    }),
  );
  await own;
  expect(saved).toHaveBeenCalledOnce();
});

it('sends a snapshot in order, in chunks of at most 1 MiB', () => {
  const mebibyte = 1024 * 1024;
  const large = Buffer.alloc(2 * mebibyte + 5, 'abc');
  const input = [Buffer.from('first'), large, Buffer.from('end')];
  const chunks = [...splitIntoChunks({ next: () => input.shift() ?? null })];
  expect(chunks.map(({ length }) => length)).toEqual([5, mebibyte, mebibyte, 5, 3]);
  const expected = Buffer.concat([Buffer.from('first'), large, Buffer.from('end')]);
  expect(Buffer.concat(chunks).equals(expected)).toBe(true);
});
