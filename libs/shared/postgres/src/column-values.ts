/** Converts values of columns to the types that they were written from. */
import { assert } from '@windlass/base';

/** The member of a union that a text column contains. CHECK constraints allow no other values. */
export function oneOf<Value extends string>(
  values: Readonly<Record<string, Value>>,
  text: string,
): Value {
  const found = Object.values(values).find((value) => value === text);
  assert(found !== undefined, `a column contains ${text}, which is not a valid value`);
  return found;
}

/** The value of a jsonb column. Only this package writes these columns, from the same type. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type
export function fromJson<Value>(json: unknown): Value {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- checked when it was written
  return json as Value;
}

/** Columns from the optional side of a join. */
export type OuterJoined<Row> = { readonly [Column in keyof Row]: Row[Column] | null };
