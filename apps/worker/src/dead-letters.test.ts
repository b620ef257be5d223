import { expect, it } from 'vitest';
import { toDeduplicationId } from './dead-letters.ts';

it('the ID of a message is stable, and differs if its stream was recreated', () => {
  const message = { stream: 'REVISIONS', sequence: 17, storedAtMs: 1_900_000_000_000 };
  const again = { ...message, deliveries: 2 };
  expect(toDeduplicationId(again)).toBe(toDeduplicationId(message));
  const later = { ...message, storedAtMs: message.storedAtMs + 1 };
  expect(toDeduplicationId(later)).not.toBe(toDeduplicationId(message));
});
