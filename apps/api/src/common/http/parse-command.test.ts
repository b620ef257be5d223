import { describe, expect, it } from 'vitest';
import { parseIdempotencyKey } from './parse-command.ts';

describe('the idempotency key', () => {
  it('comes from either header, or from both if they are equal', () => {
    expect(parseIdempotencyKey({})).toBeNull();
    expect(parseIdempotencyKey({ 'x-request-id': 'a' })).toBe('a');
    expect(parseIdempotencyKey({ 'idempotency-key': 'b' })).toBe('b');
    expect(parseIdempotencyKey({ 'x-request-id': 'c', 'idempotency-key': 'c' })).toBe('c');
  });

  it('is rejected if the headers differ', () => {
    const differing = { 'x-request-id': 'a', 'idempotency-key': 'b' };
    expect(() => parseIdempotencyKey(differing)).toThrow(
      expect.objectContaining({ code: 'validation-failed' }),
    );
  });
});
