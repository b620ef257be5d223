/**
 * The ID for safe retries: X-Request-ID or Idempotency-Key, which mean the same. The route's schema
 * has already checked their format.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { WindlassError } from '@windlass/errors';

/**
 * @returns null without either header
 * @throws WindlassError `validation-failed` if both are set and differ
 */
export function parseIdempotencyKey(headers: IncomingHttpHeaders): string | null {
  const requestId = single(headers['x-request-id']);
  const key = single(headers['idempotency-key']);
  if (requestId !== null && key !== null && requestId !== key) {
    throw new WindlassError('validation-failed', 'The request has two different request IDs.', {
      fields: [
        {
          field: 'header.idempotency-key',
          message: 'must be the same as X-Request-ID if both are set',
        },
      ],
    });
  }
  return requestId ?? key;
}

function single(value: string | readonly string[] | undefined): string | null {
  if (value === undefined) return null;
  return typeof value === 'string' ? value : value.join(', ');
}
