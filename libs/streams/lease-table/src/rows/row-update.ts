/**
 * One conditional change of one row, as data: what to set, add and remove, and the conditions.
 * Other attributes are never changed, so the data of other programs in the row is kept.
 */
import type { AttributeValue, UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { assert } from '@windlass/base';
import type { DynamodbRow } from '../client/failures.ts';
import {
  isSameValue,
  toIntegerAttribute,
  toNumberAttribute,
  toTextAttribute,
} from './attributes.ts';

export type Condition =
  | { readonly attribute: string; readonly is: 'absent' }
  | { readonly attribute: string; readonly is: 'present' }
  | { readonly attribute: string; readonly is: 'equal'; readonly value: AttributeValue };

export type RowUpdate = {
  readonly set?: DynamodbRow;
  /** Numbers. A missing attribute counts as 0. */
  readonly add?: Readonly<Record<string, number>>;
  readonly remove?: readonly string[];
  /** All of them must be true. Only empty if the last writer may win. */
  readonly when: readonly Condition[];
  /** Conditions that prove that this change was made, and not a similar one. See `isDoneBy`. */
  readonly proof?: readonly Condition[];
};

/** The attribute must have this value. null: it must not exist. */
export function equalOrAbsent(attribute: string, value: AttributeValue | null): Condition {
  return value === null ? { attribute, is: 'absent' } : { attribute, is: 'equal', value };
}

export function equalNumber(attribute: string, value: number): Condition {
  return { attribute, is: 'equal', value: toIntegerAttribute(value) };
}

/** null: the attribute must not exist. */
export function equalText(attribute: string, value: string | null): Condition {
  return equalOrAbsent(attribute, value === null ? null : toTextAttribute(value));
}

export type RowAddress = {
  readonly tableName: string;
  /** Name of the key attribute. Its type is string. */
  readonly keyName: string;
  readonly key: string;
};

type ConditionRequest = Pick<
  UpdateItemCommandInput,
  'ConditionExpression' | 'ExpressionAttributeNames' | 'ExpressionAttributeValues'
>;

/** Names and values are placeholders, so that reserved words cause no problems. */
export function updateRequest(
  { tableName, keyName, key }: RowAddress,
  { set = {}, add = {}, remove = [], when }: RowUpdate,
): UpdateItemCommandInput {
  const holders = new Placeholders();
  const sets = Object.entries(set).map(
    ([attribute, value]) => `${holders.name(attribute)} = ${holders.value(attribute, value)}`,
  );
  const adds = Object.entries(add).map(
    ([attribute, by]) =>
      `${holders.name(attribute)} ${holders.value(`${attribute}By`, toNumberAttribute(by))}`,
  );
  const removes = remove.map((attribute) => holders.name(attribute));
  const sections = [
    ...(sets.length === 0 ? [] : [`SET ${sets.join(', ')}`]),
    ...(adds.length === 0 ? [] : [`ADD ${adds.join(', ')}`]),
    ...(removes.length === 0 ? [] : [`REMOVE ${removes.join(', ')}`]),
  ];
  assert(sections.length > 0, 'an update needs a change');
  return {
    TableName: tableName,
    Key: { [keyName]: { S: key } },
    UpdateExpression: sections.join(' '),
    ...conditionRequest(when, holders),
  };
}

/** The condition of a request, with all its placeholders. */
export function conditionRequest(
  when: readonly Condition[],
  holders = new Placeholders(),
): ConditionRequest {
  const conditions = when.map((condition) => {
    const name = holders.name(condition.attribute);
    if (condition.is === 'absent') return `attribute_not_exists(${name})`;
    if (condition.is === 'present') return `attribute_exists(${name})`;
    return `${name} = ${holders.value(`${condition.attribute}Seen`, condition.value)}`;
  });
  return {
    ...(conditions.length === 0 ? {} : { ConditionExpression: conditions.join(' AND ') }),
    ...holders.request(),
  };
}

class Placeholders {
  readonly #names = new Map<string, string>();
  readonly #values = new Map<string, AttributeValue>();

  name(attribute: string): string {
    this.#names.set(`#${attribute}`, attribute);
    return `#${attribute}`;
  }

  value(name: string, value: AttributeValue): string {
    this.#values.set(`:${name}`, value);
    return `:${name}`;
  }

  request(): Pick<ConditionRequest, 'ExpressionAttributeNames' | 'ExpressionAttributeValues'> {
    return {
      ...(this.#names.size === 0
        ? {}
        : { ExpressionAttributeNames: Object.fromEntries(this.#names) }),
      ...(this.#values.size === 0
        ? {}
        : { ExpressionAttributeValues: Object.fromEntries(this.#values) }),
    };
  }
}

/**
 * Whether the row looks as the update leaves it. Used if an attempt timed out and the condition of
 * the next one fails: the first one may have succeeded.
 */
export function isDoneBy(update: RowUpdate, row: DynamodbRow): boolean {
  const { set = {}, add = {}, remove = [], when, proof = [] } = update;
  const touched = new Set([...Object.keys(set), ...Object.keys(add), ...remove]);
  const kept = when.filter(({ attribute }) => !touched.has(attribute));
  return (
    Object.entries(set).every(([attribute, value]) => isSameValue(row[attribute], value)) &&
    remove.every((attribute) => row[attribute] === undefined) &&
    [...kept, ...proof].every((condition) => holds(condition, row))
  );
}

function holds(condition: Condition, row: DynamodbRow): boolean {
  const value = row[condition.attribute];
  switch (condition.is) {
    case 'absent':
      return value === undefined;
    case 'present':
      return value !== undefined;
    default:
      return isSameValue(value, condition.value);
  }
}
