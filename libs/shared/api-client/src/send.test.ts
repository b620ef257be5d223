import { systemClock } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { ApiUnreachable } from './problem.ts';
import { ATTEMPTS_MAX, createSend } from './send.ts';

type Reply = (request: Request) => Response | Promise<Response>;
const busy =
  (retryAfter: string, status = 503): Reply =>
  () =>
    new Response('{}', { status, headers: { 'retry-after': retryAfter } });
const done: Reply = () => new Response('{}');
const broken: Reply = () => {
  throw new TypeError('fetch failed');
};

function setUp(replies: readonly [Reply, ...Reply[]], deadlineMs = 60_000) {
  const pausesMs: number[] = [];
  let attempts = 0;
  let nowMs = Date.parse('2026-01-01T00:00:00Z');
  const send = createSend({
    deadlineMs,
    credentials: async () => ({}),
    deps: {
      fetch: async (request) => {
        attempts += 1;
        const reply = replies[Math.min(attempts, replies.length) - 1] ?? done;
        return reply(request);
      },
      clock: { ...systemClock, nowMs: () => nowMs, monotonicMs: () => nowMs },
      random: { next: () => 1 },
      pause: async (durationMs) => {
        pausesMs.push(durationMs);
        nowMs += durationMs;
      },
    },
  });
  return { send, pausesMs, attempts: () => attempts, pass: (ms: number) => (nowMs += ms) };
}

const get = (path = '') => new Request(`http://127.0.0.1/${path}`);
const post = (headers = {}) => new Request('http://127.0.0.1/', { method: 'POST', headers });
const keyed = { 'x-request-id': 'a' };

describe('send', () => {
  it('waits as long as Retry-After says, in seconds or until a date', async () => {
    const { send, pausesMs } = setUp([busy('7'), busy('Thu, 01 Jan 2026 00:00:10 GMT'), done]);
    expect((await send(get())).status).toBe(200);
    expect(pausesMs).toEqual([7_000, 3_000]);
  });

  it('returns the response immediately if Retry-After is after the deadline', async () => {
    const { send, pausesMs } = setUp([busy('61')]);
    expect((await send(get())).status).toBe(503);
    expect(pausesMs).toEqual([]);
  });

  it('returns the last error of a read if the deadline ends the next attempt', async () => {
    const hangs: Reply = ({ signal }) =>
      new Promise((_resolve, reject) => signal.addEventListener('abort', reject));
    const send = (request: Request) => setUp([busy('0'), hangs], 50).send(request);
    expect((await send(get())).status).toBe(503);
    await expect(send(post(keyed))).rejects.toThrow(ApiUnreachable);
  });

  it('returns a slow 503 instead of starting an attempt that has no time to finish', async () => {
    const slow: Reply = (request) => {
      pass(5_000);
      return busy('1')(request);
    };
    const { send, attempts, pass } = setUp([slow], 20_000);
    expect((await send(post(keyed))).status).toBe(503);
    expect(attempts()).toBe(3);
  });

  it('waits longer after each failure, and gives up after ATTEMPTS_MAX', async () => {
    const { send, pausesMs, attempts } = setUp([broken]);
    const error = await send(get()).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(ApiUnreachable);
    expect(error).toMatchObject({ reason: 'network', tries: ATTEMPTS_MAX });
    expect(pausesMs).toEqual([100, 200, 400, 800, 1_600, 3_200, 5_000]);
    expect(attempts()).toBe(ATTEMPTS_MAX);
  });

  it.each([
    ['a GET without a response', get(), broken, 2],
    ['a GET after 502', get(), busy('0', 502), 2],
    ['a POST with a request id without a response', post(keyed), broken, 2],
    ['a POST with an idempotency key after 503', post({ 'idempotency-key': 'a' }), busy('0'), 2],
    ['a POST with neither after 429', post(), busy('0', 429), 2],
  ])('retries %s', async (_, request, first, expected) => {
    const { send, attempts } = setUp([first, done]);
    expect((await send(request)).status).toBe(200);
    expect(attempts()).toBe(expected);
  });

  it.each([
    ['a POST without a request id after 503', post(), busy('0')],
    ['a GET after 500', get(), busy('0', 500)],
    ['a GET after 409', get(), busy('0', 409)],
  ])('does not retry %s', async (_, request, first) => {
    const { send, attempts } = setUp([first, done]);
    expect((await send(request)).ok).toBe(false);
    expect(attempts()).toBe(1);
  });

  it('does not retry a POST without a request ID after a missing response', async () => {
    const { send, attempts } = setUp([broken, done]);
    await expect(send(post())).rejects.toThrow(ApiUnreachable);
    expect(attempts()).toBe(1);
  });

  it('adds the time of ?wait to the deadline', async () => {
    const path = 'x?wait=applied&timeoutSeconds=60';
    expect((await setUp([busy('61'), done]).send(get(path))).status).toBe(200);
    expect((await setUp([busy('61'), done]).send(get('x?timeoutSeconds=60'))).status).toBe(503);
  });

  it('throws the reason of the signal when the caller aborts', async () => {
    const caller = new AbortController();
    const { send, attempts } = setUp([broken]);
    caller.abort(new Error('enough'));
    const request = new Request('http://127.0.0.1/', { signal: caller.signal });
    await expect(send(request)).rejects.toThrow('enough');
    expect(attempts()).toBe(1);
  });
});
