/**
 * Checks the fields of a response, which the SDK doesn't do. These functions throw, so call them
 * inside a `Send` (call.ts): an unexpected response then fails only that attempt.
 */
import { isSequenceNumber } from '@windlass/stream-model';

class UnexpectedResponse extends Error {
  override readonly name = 'UnexpectedResponse';
}

/** @throws if the field is missing or invalid */
export function requireField<Value>(
  value: Value | null | undefined,
  name: string,
  isValid: (value: Value) => boolean = () => true,
): Value {
  if (value === undefined || value === null) throw new UnexpectedResponse(`${name} is missing`);
  if (!isValid(value)) throw new UnexpectedResponse(`${name} is invalid`);
  return value;
}

export function requireText(value: string | undefined, name: string): string {
  return requireField(value, name, (text) => typeof text === 'string');
}

/** For sequence numbers and hash keys, which are both decimal strings. */
export function requireDigits(value: string | undefined, name: string): string {
  return requireField(requireText(value, name), name, isSequenceNumber);
}

/** Null if the field is missing or empty. */
export function findText(value: string | null | undefined, name: string): string | null {
  const isAbsent = value === undefined || value === null || value === '';
  return isAbsent ? null : requireText(value, name);
}

/** Null unless the field is a number. */
export function findNumber(value: number | undefined): number | null {
  return value !== undefined && Number.isFinite(value) ? value : null;
}

/** In ms since 1970. Null unless the field is a valid time. */
export function findTimeMs(value: Date | undefined): number | null {
  return value instanceof Date ? findNumber(value.getTime()) : null;
}
