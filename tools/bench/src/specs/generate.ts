/** Builds large specs from the API's schema, so that the search also covers fields that are added later. */
import { isObject, required } from '@windlass/base';
import { checkSpecLimits } from '@windlass/deployment-model';

export type Schema = {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: boolean | Schema;
  readonly required?: readonly string[];
  readonly maxItems?: number;
  readonly maxProperties?: number;
  readonly maxLength?: number;
};

export type Spec = Readonly<Record<string, unknown>>;

/**
 * One way to make a spec large: the path of a value, such as `containers.0.env.*.value`. `*` is a
 * list or map with many items, and `0` has one. A suffix such as `=a-` repeats that text in the value
 * and in the keys of maps.
 */
export type Part = string;

/** Regular expressions tend to backtrack on these. */
const repeatedTexts = ['.', '/', 'a-', '1', ' ', '$('];
/** The highest scale: the number of items, and hundreds of characters. */
const scaleMax = 500;
/** Values that other rules would reject early, by the name of their field. */
const validTexts: Readonly<Record<string, string>> = {
  image: 'nginx:1.27',
  schedule: '0 3 * * *',
  limits: '1',
  requests: '1',
  sizeLimit: '1Mi',
  fieldPath: 'metadata.name',
};

export type SpecGenerator = {
  readonly parts: readonly Part[];
  /** The largest spec with these parts that is within the limits. */
  readonly build: (parts: readonly Part[]) => Spec;
};

/** @param schemas `components.schemas` of the OpenAPI document */
export function createSpecGenerator(schemas: Readonly<Record<string, Schema>>): SpecGenerator {
  const root = inline(required(schemas['DeploymentSpec'], 'the schema of a spec'), schemas);
  const buildAt = (parts: readonly Part[], scale: number): Spec => {
    const values = parts.map((part) => {
      const [path = '', text] = part.split('=');
      return buildValue(root, path.split('.'), { name: '', index: 0, scale, text });
    });
    // Without pods, the cluster has less to do.
    return { ...Object(values.reduce(mergeValues)), replicas: 0 };
  };
  return {
    parts: listParts(root, []),
    build: (parts) => {
      const fits = (scale: number) => checkSpecLimits(buildAt(parts, scale)).length === 0;
      return buildAt(parts, findHighestScale(fits));
    },
  };
}

/** A binary search from below, because nested lists at a high scale would fill the memory. */
function findHighestScale(fits: (scale: number) => boolean): number {
  let fitting = 1;
  let tooHigh = scaleMax + 1;
  while (tooHigh - fitting > 1) {
    const scale = Math.min(2 * fitting, Math.floor((fitting + tooHigh) / 2));
    if (fits(scale)) fitting = scale;
    else tooHigh = scale;
  }
  return fitting;
}

/** Replaces the references. The schema of a spec has no cycles. */
function inline(schema: Schema, schemas: Readonly<Record<string, Schema>>): Schema {
  return JSON.parse(JSON.stringify(schema), (_name, value: Schema | null) => {
    const target = schemas[value?.$ref?.split('/').at(-1) ?? ''];
    return target === undefined ? value : inline(target, schemas);
  });
}

function getItemSchema({ items, additionalProperties: values }: Schema): Schema | undefined {
  return items ?? (typeof values === 'object' ? values : undefined);
}

function listParts(schema: Schema, path: readonly string[]): readonly Part[] {
  const item = getItemSchema(schema);
  if (item !== undefined) return ['*', '0'].flatMap((step) => listParts(item, [...path, step]));
  if (schema.properties !== undefined)
    return Object.entries(schema.properties).flatMap(([name, each]) =>
      listParts(each, [...path, name]),
    );
  const part = path.join('.');
  if (path.includes('*')) return [part];
  const isFreeText = schema.type?.includes('string') === true && schema.enum === undefined;
  return isFreeText ? repeatedTexts.map((text) => `${part}=${text}`) : [];
}

type Place = {
  /** The name of the field. */
  readonly name: string;
  /** The index in the nearest long list. Names have it, so that mounts match volumes. */
  readonly index: number;
  readonly scale: number;
  readonly text: string | undefined;
};

/** Builds the value at `path`, and the required fields along the way. */
function buildValue(schema: Schema, path: readonly string[], place: Place): unknown {
  const [step, ...rest] = path;
  if (getItemSchema(schema) !== undefined) return buildCollection(schema, path, place);
  if (schema.properties === undefined) return buildScalar(schema, place);
  const members = Object.entries(schema.properties).flatMap(([name, member]) => {
    if (name === step) return [[name, buildValue(member, rest, { ...place, name })]];
    if (!schema.required?.includes(name)) return [];
    return [[name, buildValue(member, [], { ...place, name, text: undefined })]];
  });
  return Object.fromEntries(members);
}

function buildCollection(
  schema: Schema,
  [step, ...rest]: readonly string[],
  place: Place,
): unknown {
  const item = required(getItemSchema(schema), 'the schema of the items');
  const length = Math.min(place.scale, schema.maxItems ?? schema.maxProperties ?? scaleMax);
  const places =
    step === '*' ? Array.from({ length }, (_, index) => ({ ...place, index })) : [place];
  if (schema.items !== undefined) return places.map((each) => buildValue(item, rest, each));
  const prefix = ['limits', 'requests'].includes(place.name) ? 'example.com/' : '';
  const toKey = (each: Place) => prefix + String(buildScalar({}, { ...each, name: '' }));
  return Object.fromEntries(places.map((each) => [toKey(each), buildValue(item, rest, each)]));
}

function buildScalar(schema: Schema, { name, index, scale, text }: Place): unknown {
  if (schema.enum !== undefined) return schema.enum[0];
  if (text !== undefined) {
    const length = Math.min(schema.maxLength ?? Infinity, scale * 130);
    // The last character makes most patterns fail as late as possible.
    return '!'.padStart(length, text);
  }
  if (schema.type?.includes('integer')) return index + 1;
  if (schema.type === 'boolean') return true;
  if (schema.type === 'object') return {};
  return validTexts[name] ?? (/^(?:mountPath|path)$/.test(name) ? `/${name}${index}` : `n${index}`);
}

/** Merges lists by index. */
function mergeValues(left: unknown, right: unknown): unknown {
  if (Array.isArray(left) && Array.isArray(right)) {
    const length = Math.max(left.length, right.length);
    return Array.from({ length }, (_, index) => mergeValues(left[index], right[index]));
  }
  if (!isObject(left) || !isObject(right)) return left ?? right;
  const names = Object.keys({ ...left, ...right });
  return Object.fromEntries(names.map((name) => [name, mergeValues(left[name], right[name])]));
}
