/** Signals a bug in the program. Don't catch it and carry on. */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/** Throws an AssertionError if the condition is falsy. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** For the `default` of an exhaustive switch. Compiles only if all cases are handled. */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable: ${JSON.stringify(value)}`);
}

/** Returns the value. If it is null or undefined, throws an AssertionError that contains `name`. */
export function required<Value>(value: Value | null | undefined, name: string): Value {
  assert(value !== null && value !== undefined, `${name} is missing`);
  return value;
}
