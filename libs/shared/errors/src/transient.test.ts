import net from 'node:net';
import { describe, expect, it } from 'vitest';
import { isTransient } from './transient.ts';
import { WindlassError } from './windlass-error.ts';

const withCode = (code: string) => Object.assign(new Error(code), { code });

describe('isTransient', () => {
  it.each(['unavailable', 'deadline', 'rate-limited', 'request-timeout', 'queue-full'] as const)(
    'is true for the code %s',
    (code) => expect(isTransient(new WindlassError(code, ''))).toBe(true),
  );

  it.each(['validation-failed', 'conflict', 'internal', 'forbidden'] as const)(
    'is false for the code %s, regardless of its cause',
    (code) => {
      const cause = withCode('ECONNRESET');
      expect(isTransient(new WindlassError(code, '', { cause }))).toBe(false);
    },
  );

  it("is true if Node couldn't connect", async () => {
    const listener = net.createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => listener.once('listening', resolve));
    const address = listener.address();
    await new Promise((resolve) => listener.close(resolve));
    const port = typeof address === 'object' ? (address?.port ?? 0) : 0;
    const refused = await fetch(`http://127.0.0.1:${port}/`).catch((error: unknown) => error);
    expect(isTransient(refused)).toBe(true);
  });

  it('is true for the error of AbortSignal.timeout, false for a plain abort', () => {
    expect(isTransient(new DOMException('late', 'TimeoutError'))).toBe(true);
    expect(isTransient(new DOMException('gone', 'AbortError'))).toBe(false);
  });

  it('checks the causes of errors without their own code', () => {
    expect(isTransient(new Error('query failed', { cause: withCode('EPIPE') }))).toBe(true);
    expect(isTransient(new Error('query failed', { cause: new TypeError('bug') }))).toBe(false);
  });

  it('is true for an aggregate only if all its errors are transient', () => {
    const refused = withCode('ECONNREFUSED');
    expect(isTransient(new AggregateError([refused, withCode('ETIMEDOUT')]))).toBe(true);
    expect(isTransient(new AggregateError([refused, new TypeError('bug')]))).toBe(false);
    expect(isTransient(new AggregateError([]))).toBe(false);
  });

  it('terminates if causes form a loop', () => {
    const first = new Error('first');
    first.cause = new Error('second', { cause: first });
    expect(isTransient(first)).toBe(false);
  });

  it.each(['ECONNREFUSED', null, undefined, 503, { code: 'ECONNREFUSED' }])(
    "is false for values that aren't errors: %j",
    (value) => expect(isTransient(value)).toBe(false),
  );
});
