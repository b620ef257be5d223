/**
 * Lets a string field of a body also take a number or a boolean, as in `"cpu": 1`. The field gets
 * the text that was sent. ajv's own coercion would turn the version 17.10 into 17.1.
 */
import type { ValidateFunction } from 'ajv';
import { splitPointer } from './field-path.ts';
import { readSourceTexts } from './json-body.ts';

/** Set this keyword to true in the schema of such a field. */
export const coerceKeyword = 'x-coerce';

/** Wraps a validator. A body is only parsed again if it has such a value. */
export function coerceScalars(validate: ValidateFunction): ValidateFunction {
  const check = (body: unknown): body is unknown => {
    const isValid = validate(body) || (replaceScalars(body, validate) && validate(body));
    coercing.errors = validate.errors ?? null;
    return isValid;
  };
  const { schema, schemaEnv } = validate;
  const coercing: ValidateFunction = Object.assign(check, { schema, schemaEnv });
  return coercing;
}

/** Changes the body. False if there was nothing to replace. */
function replaceScalars(body: unknown, { errors }: ValidateFunction): boolean {
  const scalars = (errors ?? []).filter(
    ({ parentSchema, data }) =>
      parentSchema?.[coerceKeyword] === true && ['number', 'boolean'].includes(typeof data),
  );
  const texts = scalars.length === 0 ? undefined : readSourceTexts(body);
  if (texts === undefined) return false;
  for (const { instancePath } of scalars) {
    const path = splitPointer(instancePath);
    Reflect.set(
      Object(findValue(body, path.slice(0, -1))),
      path.at(-1) ?? '',
      findValue(texts, path),
    );
  }
  return true;
}

function findValue(root: unknown, path: readonly string[]): unknown {
  return path.reduce((value, name): unknown => Reflect.get(Object(value), name), root);
}
