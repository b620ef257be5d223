import { expect, it } from 'vitest';
import { readEvents, SILENCE_MS_DEFAULT } from './read-events.ts';

async function read(...pieces: readonly string[]) {
  const body = ReadableStream.from(pieces.map((piece) => Buffer.from(piece)));
  const reader = readEvents(body, new AbortController().signal, SILENCE_MS_DEFAULT);
  const events = [];
  for await (const event of reader.events()) events.push(event);
  return { events, retryMs: reader.retryMs() };
}

it('keeps the last ID and the retry delay, and ignores comments and unknown fields', async () => {
  expect(
    await read(': hello\nretry: 20\nid: 1\nevent: a\nda', 'ta: x\n\nnew: y\ndata: z\n\ndata: half'),
  ).toEqual({
    events: [
      { id: '1', event: 'a', data: 'x' },
      { id: '1', event: 'message', data: 'z' },
    ],
    retryMs: 20,
  });
});

it('rejects an oversized event that never ends', async () => {
  const half = `data: ${'x'.repeat(600_000)}`;
  await expect(read(half, half)).rejects.toThrow(RangeError);
  await expect(read(`${half}\n`, `${half}\n`)).rejects.toThrow(RangeError);
});
