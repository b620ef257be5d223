/**
 * Gives each value of a YAML document the type that its field has in the schema. YAML itself guesses
 * the type from the text, so it would turn the version 17.10 into the number 17.1.
 */
import { fillPlainText, fillText, type GetValue, mapPlainTexts } from '@windlass/api-client';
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

/** An upper-case placeholder without a value, in a variable or an argument. */
export type Unset = { readonly field: string; readonly placeholder: string };

export type Item = { readonly value: unknown; readonly unset: readonly Unset[] };

export type DocumentItems = {
  /** True if the YAML document has a list of `items`. */
  readonly isList: boolean;
  readonly items: readonly Item[];
};

/**
 * The documents in it: one, none, or its `items`. Placeholders are replaced after parsing, so that
 * a value can't change the structure of the file.
 *
 * @param document its size has been checked: see yaml-limits.ts
 */
export function readDocuments(document: Document, getValue: GetValue): DocumentItems {
  visit(document, {
    Scalar: (position, node) => {
      const { value, source = '' } = node;
      if (typeof value === 'string') {
        if (position === 'key') node.value = fillText(value, getValue);
      } else if (typeof value !== 'symbol') {
        // A symbol is the merge key.
        node.value = position === 'key' ? source : new Untyped(value, source);
      }
    },
  });
  const root: unknown = document.toJS({ maxAliasCount: -1 });
  if (root === null || isNull(root)) return { isList: false, items: [] };
  if (!isObject(root) || !('items' in root))
    return { isList: false, items: [toItem(root, getValue)] };
  const { items, shared: _shared, ...others } = root;
  const [other] = Object.keys(others);
  if (other !== undefined) throw new Error(`only "shared" can be next to "items", not "${other}".`);
  if (!Array.isArray(items)) throw new Error('items must be a list.');
  return { isList: true, items: items.map((item) => toItem(item, getValue)) };
}

function toItem(item: unknown, getValue: GetValue): Item {
  const kind = isObject(item) && 'database' in item ? 'database' : 'deployment';
  const unset: Unset[] = [];
  const fillPlain = (written: string, field: string) => {
    const { text, unset: placeholders } = fillPlainText(written, getValue);
    for (const placeholder of new Set(placeholders)) unset.push({ field, placeholder });
    return new Untyped(text, text);
  };
  const isSpec = kind === 'deployment' && isObject(item) && !(item instanceof Untyped);
  const filled = fillOthers(isSpec ? mapPlainTexts(item, fillPlain) : item, getValue);
  return {
    value: toTyped(kind === 'database' ? withEmptyLists(filled) : filled, definitions[kind]),
    unset,
  };
}

/** A database keeps an omitted field. But a key whose last line is commented out means that none is left. */
function withEmptyLists(database: unknown): unknown {
  if (!isObject(database)) return database;
  const { config, extensions } = database;
  return {
    ...database,
    ...((config === null || isNull(config)) && { config: {} }),
    ...((extensions === null || isNull(extensions)) && { extensions: [] }),
  };
}

function fillOthers(value: unknown, getValue: GetValue): unknown {
  if (typeof value === 'string') {
    const text = fillText(value, getValue);
    const isTyped = text !== value && /^(?:-?\d+|true|false)$/.test(text);
    return isTyped ? new Untyped(/\d/.test(text) ? Number(text) : text === 'true', text) : text;
  }
  if (Array.isArray(value)) return value.map((item) => fillOthers(item, getValue));
  if (value instanceof Untyped || !isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, fillOthers(member, getValue)]),
  );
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
    // Integers and booleans also have the type string, for `${KEY}`.
    const isText = types.includes('string') && types[0] !== 'boolean';
    if (!types.includes('integer')) return isText ? value.text : value.value;
    return /^0[0-7]+$/.test(value.text) ? Number.parseInt(value.text, 8) : value.value;
  }
  const isWord = typeof value === 'string' && /^(?:y|yes|on|n|no|off)$/i.test(value);
  return isWord && types[0] === 'boolean' ? /^(?:y|on)/i.test(value) : value;
}
