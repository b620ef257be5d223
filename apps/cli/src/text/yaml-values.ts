/**
 * Gives each value of a YAML document the type that its field has in the schema. YAML itself guesses
 * the type from the text, so it would turn the version 17.10 into the number 17.1.
 */
import { isObject } from '@windlass/base';
import { type Document, visit } from 'yaml';
import fileSchema from '../gen/schema.json' with { type: 'json' };

type Schema = {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: boolean | Schema;
};

const definitions: Readonly<Record<string, Schema>> = fileSchema.definitions;

/** A scalar whose field isn't known yet. With an anchor, it can be in several fields. */
class Untyped {
  readonly value: unknown;
  readonly text: string;

  constructor(value: unknown, text: string) {
    this.value = value;
    this.text = value === null ? '' : text;
  }
}

/** The documents in it: one, none, or the `items` that `export -o json` prints. */
export function readDocuments(document: Document): readonly unknown[] {
  visit(document, {
    Scalar: (position, node) => {
      // A symbol is the merge key.
      if (typeof node.value === 'string' || typeof node.value === 'symbol') return;
      const { value, source = '' } = node;
      node.value = position === 'key' ? source : new Untyped(value, source);
    },
  });
  const root: unknown = document.toJS();
  if (root === null || isNull(root)) return [];
  const items = isObject(root) && Array.isArray(root['items']) ? root['items'] : [root];
  return items.map((item: unknown) => {
    const isDatabase = isObject(item) && Object.keys(item)[0] === 'database';
    return toTyped(item, definitions[isDatabase ? 'database' : 'deployment']);
  });
}

function isNull(value: unknown): boolean {
  return value instanceof Untyped && value.value === null;
}

/** A field that the schema lacks keeps YAML's type: the API may be newer. */
function toTyped(value: unknown, { $ref, ...own }: Schema = {}): unknown {
  const schema = definitions[$ref?.split('/').at(-1) ?? ''] ?? own;
  if (Array.isArray(value)) return value.map((item) => toTyped(item, schema.items));
  if (value instanceof Untyped || !isObject(value)) return toScalar(value, [schema.type].flat());
  const { properties = {}, additionalProperties: values } = schema;
  const members = Object.entries(value).flatMap(([key, member]) => {
    if (typeof values === 'object') return [[key, toTyped(member, values)]];
    const field = Object.hasOwn(properties, key) ? properties[key] : undefined;
    if (!isNull(member) || key === 'value') return [[key, toTyped(member, field)]];
    // As in kubectl, an empty field is unset, unless null is one of its values.
    return field?.type?.includes('null') ? [[key, null]] : [];
  });
  return Object.fromEntries(members);
}

/** kubectl reads YAML 1.1, which has more words for booleans, and in which the file mode 0400 is octal. */
function toScalar(value: unknown, types: readonly unknown[]): unknown {
  if (value instanceof Untyped) {
    if (!types.includes('integer')) return types.includes('string') ? value.text : value.value;
    return /^0[0-7]+$/.test(value.text) ? Number.parseInt(value.text, 8) : value.value;
  }
  const isWord = typeof value === 'string' && /^(?:y|yes|on|n|no|off)$/i.test(value);
  return isWord && types[0] === 'boolean' ? /^(?:y|on)/i.test(value) : value;
}
