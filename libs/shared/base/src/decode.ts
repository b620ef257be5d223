/** For decoders that turn generated protobuf messages into plain values. */
import { fail, ok, type Result } from './result.ts';

/** Returns what the decoder throws as a value. protobuf-es has no class for its errors. */
export function tryDecode<Value>(decode: () => Value): Result<Value, Error> {
  try {
    return ok(decode());
  } catch (error) {
    if (error instanceof Error) return fail(error);
    throw error;
  }
}

/** Converts a uint64. @throws RangeError if the result wouldn't be exact */
export function toSafeNumber(value: bigint): number {
  const number = Number(value);
  if (number > Number.MAX_SAFE_INTEGER) throw new RangeError('a number is larger than 2^53 - 1');
  return number;
}

type WithNumbers<Message> = {
  [Name in keyof Message as Exclude<Name, `$${string}`>]: Message[Name] extends bigint
    ? number
    : Message[Name];
};

/** A message's own fields, each uint64 as by `toSafeNumber`. Nested messages stay as they are. */
export function toNumbers<Message extends object>(message: Message): WithNumbers<Message> {
  const fields: Record<string, unknown> = {};
  for (const name in message) {
    const value = message[name];
    if (name[0] !== '$') fields[name] = typeof value === 'bigint' ? toSafeNumber(value) : value;
  }
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the loop does what the type says
  return fields as WithNumbers<Message>;
}
