/** Parses a JSON body. unsafe-values.ts checks its values. */
import { fail, isObject, ok, type Result } from '@windlass/base';
import { WindlassError } from '@windlass/errors';

const utf8 = new TextDecoder('utf-8', { fatal: true });

/** The JSON text of each parsed body. */
const sources = new WeakMap<object, string>();

/** The parsed body; undefined if it is empty. Fails with `malformed-body`. */
export function readJsonBody(bytes: Uint8Array): Result<unknown, WindlassError> {
  if (bytes.length === 0) return ok(undefined);
  let value: unknown;
  try {
    const text = utf8.decode(bytes);
    value = JSON.parse(text);
    if (isObject(value)) sources.set(value, text);
  } catch (error) {
    // The decoder throws a TypeError, the parser a SyntaxError. Its message isn't used, because it
    // would repeat the input.
    const expected = error instanceof SyntaxError ? 'valid JSON' : 'valid UTF-8 text';
    return fail(
      new WindlassError('malformed-body', `The body is not ${expected}.`, { cause: error }),
    );
  }
  return ok(value);
}

/** A copy of a body, with the JSON text of each scalar. Only for results of `readJsonBody`. */
export function readSourceTexts(body: unknown): unknown {
  const text = isObject(body) ? sources.get(body) : undefined;
  return text === undefined ? undefined : JSON.parse(text, toSource);
}

function toSource(_name: string, value: unknown, context?: { readonly source?: string }): unknown {
  return context?.source ?? value;
}
