/** Decodes and encodes attributes of rows. Errors name the row and the attribute. */
import type { AttributeValue } from '@aws-sdk/client-dynamodb';
import { assert, fail, ok, type Result } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { DynamodbRow } from '../client/failures.ts';

/** Why a row can't be read. Doesn't affect other rows. */
export type RowProblem = {
  /** The row's key. */
  readonly rowKey: string;
  readonly attribute: string;
  /** Follows the name of the attribute: `must be a whole number of at most 9007199254740991`. */
  readonly message: string;
};

/** Only thrown inside a decoder. `decodeRow` catches it. */
class UnreadableAttribute extends Error {
  readonly attribute: string;

  constructor(attribute: string, message: string) {
    super(message);
    this.attribute = attribute;
  }
}

/** Runs a decoder that uses the readers below. */
export function decodeRow<Value>(rowKey: string, decode: () => Value): Result<Value, RowProblem> {
  try {
    return ok(decode());
  } catch (error) {
    if (!(error instanceof UnreadableAttribute)) throw error;
    return fail({ rowKey, attribute: error.attribute, message: error.message });
  }
}

export function describeRowProblem({ rowKey, attribute, message }: RowProblem): string {
  return `DynamoDB row ${rowKey} is invalid: ${attribute} ${message}`;
}

/** @throws WindlassError `conflict` if the row can't be read */
export function unwrapDecoded<Value>(decoded: Result<Value, RowProblem>): Value {
  if (decoded.ok) return decoded.value;
  throw new WindlassError('conflict', describeRowProblem(decoded.error));
}

/** Null if it is absent. @throws UnreadableAttribute for another type */
export function optionalText(row: DynamodbRow, attribute: string): string | null {
  const value = row[attribute];
  if (value === undefined) return null;
  if (value.S === undefined) throw new UnreadableAttribute(attribute, 'must be a string');
  return value.S;
}

export function text(row: DynamodbRow, attribute: string): string {
  return present(optionalText(row, attribute), attribute);
}

/** @param message comes after the name of the attribute */
export function requireValid(holds: boolean, attribute: string, message: string): void {
  if (!holds) throw new UnreadableAttribute(attribute, message);
}

/** Any number that fits into a double. */
export function optionalNumber(row: DynamodbRow, attribute: string): number | null {
  const value = row[attribute];
  if (value === undefined) return null;
  return decodeNumber(value, attribute);
}

/** A whole number that a double can represent exactly. */
export function optionalInteger(row: DynamodbRow, attribute: string): number | null {
  const value = optionalNumber(row, attribute);
  if (value !== null && !Number.isSafeInteger(value)) {
    const bound = Number.MAX_SAFE_INTEGER;
    const message = `must be a whole number from -${bound} to ${bound}, but is ${row[attribute]?.N}`;
    throw new UnreadableAttribute(attribute, message);
  }
  return value;
}

/** @throws UnreadableAttribute if it is absent, or not an integer */
export function integer(row: DynamodbRow, attribute: string): number {
  return present(optionalInteger(row, attribute), attribute);
}

/** Null if it is absent. @throws UnreadableAttribute for another type */
export function optionalBytes(row: DynamodbRow, attribute: string): Uint8Array | null {
  const value = row[attribute];
  if (value === undefined) return null;
  if (value.B === undefined) throw new UnreadableAttribute(attribute, 'must be binary');
  return value.B;
}

/** A sorted set of strings. Empty if the attribute is missing: DynamoDB has no empty sets. */
export function texts(row: DynamodbRow, attribute: string): readonly string[] {
  const value = row[attribute];
  if (value === undefined) return [];
  if (value.SS === undefined) throw new UnreadableAttribute(attribute, 'must be a set of strings');
  return value.SS.toSorted();
}

/** A map from names to lists of numbers, sorted by name. Empty if the attribute is missing. */
export function numberLists(
  row: DynamodbRow,
  attribute: string,
): Readonly<Record<string, readonly number[]>> {
  const value = row[attribute];
  if (value === undefined) return {};
  if (value.M === undefined) throw new UnreadableAttribute(attribute, 'must be a map');
  const lists = Object.entries(value.M).map(([name, list]): [string, number[]] => {
    const path = `${attribute}.${name}`;
    if (list.L === undefined) throw new UnreadableAttribute(path, 'must be a list');
    return [name, list.L.map((item) => decodeNumber(item, path))];
  });
  return Object.fromEntries(lists.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function decodeNumber(value: AttributeValue, attribute: string): number {
  const number = value.N === undefined ? Number.NaN : Number(value.N);
  if (!Number.isFinite(number)) throw new UnreadableAttribute(attribute, 'must be a number');
  return number;
}

function present<Value>(value: Value | null, attribute: string): Value {
  if (value === null) throw new UnreadableAttribute(attribute, 'is missing');
  return value;
}

export function toTextAttribute(value: string): AttributeValue {
  return { S: value };
}

export function toNumberAttribute(value: number): AttributeValue {
  assert(Number.isFinite(value), `DynamoDB can't store the number ${value}`);
  return { N: String(value) };
}

export function toIntegerAttribute(value: number): AttributeValue {
  assert(Number.isSafeInteger(value), `${value} is not a safe integer`);
  return { N: String(value) };
}

export function toBinaryAttribute(value: Uint8Array): AttributeValue {
  return { B: value };
}

/** Only for non-empty sets: DynamoDB rejects empty ones. */
export function toTextSetAttribute(values: readonly string[]): AttributeValue {
  assert(values.length > 0, 'a set must not be empty');
  return { SS: values.toSorted() };
}

export function toNumberListsAttribute(
  lists: Readonly<Record<string, readonly number[]>>,
): AttributeValue {
  const entries = Object.entries(lists).map(([name, numbers]) => [
    name,
    { L: numbers.map(toNumberAttribute) },
  ]);
  return { M: Object.fromEntries(entries) };
}

/** Compares like DynamoDB: numbers by value, and sets in any order. */
export function isSameValue(
  left: AttributeValue | undefined,
  right: AttributeValue | undefined,
): boolean {
  return canonical(left) === canonical(right);
}

function canonical(value: AttributeValue | undefined): string {
  if (value === undefined) return 'absent';
  if (value.S !== undefined) return `S ${JSON.stringify(value.S)}`;
  if (value.N !== undefined) return `N ${Number(value.N)}`;
  if (value.B !== undefined) return `B ${Buffer.from(value.B).toString('base64')}`;
  if (value.BOOL !== undefined) return `BOOL ${value.BOOL}`;
  if (value.NULL !== undefined) return 'NULL';
  if (value.SS !== undefined) return `SS ${JSON.stringify(value.SS.toSorted())}`;
  if (value.NS !== undefined)
    return `NS ${JSON.stringify(value.NS.map(Number).toSorted((a, b) => a - b))}`;
  if (value.L !== undefined) return `L [${value.L.map(canonical).join(', ')}]`;
  if (value.M !== undefined) {
    const members = Object.entries(value.M).map(
      ([name, member]) => `${name}: ${canonical(member)}`,
    );
    return `M {${members.toSorted().join(', ')}}`;
  }
  return JSON.stringify(value);
}
