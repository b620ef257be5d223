/** Compiles the schemas of requests. Only paths, queries and headers convert strings to numbers. */
import { assert } from '@windlass/base';
import { Ajv, type AnySchema, type Options, type ValidateFunction } from 'ajv';
import addFormats from 'ajv-formats';
import { coerceKeyword, coerceScalars } from './coerce-scalars.ts';
import { rejectInfinity } from './finite-only.ts';

/** Schemas that the app's routes share, by `$id`. */
export type SharedSchemas = Readonly<Record<string, AnySchema | AnySchema[]>>;

export type SchemaOptions = {
  /** Keywords that aren't part of JSON Schema, but that the schemas contain, such as `x-order`. */
  readonly keywords?: readonly string[];
  /** Formats in addition to ajv-formats. */
  readonly formats?: Readonly<Record<string, RegExp | ((text: string) => boolean)>>;
};

/** Annotations of OpenAPI, which don't affect the validation. */
const annotationKeywords = ['example', 'discriminator', 'xml', 'externalDocs'];

/** Describes a schema's pattern in words that follow "must be": `a percentage such as 25%`. */
export const formKeyword = 'x-form';

/** Set it to true in a shared schema to send its values as they are, without a compiled serializer. */
export const verbatimKeyword = 'x-verbatim';

/**
 * ajv's generated code copies all earlier errors after each invalid `$ref`. For a list of invalid
 * items, that takes quadratic time.
 */
function appendErrorsInPlace(code: string): string {
  return code.replaceAll(/vErrors\.concat\(([\w.]+)\)/g, '(vErrors.push(...$1), vErrors)');
}

const commonOptions: Options = {
  // Reports all errors at once. The size of the body limits their number.
  allErrors: true,
  // ajv's optimizer only shortens the generated code, and slows down the start.
  code: { process: appendErrorsInPlace, optimize: false },
  // Adds the schema to each error, because it has the description of its pattern.
  verbose: true,
  removeAdditional: false,
  useDefaults: true,
  // Strict mode already rejects unknown keywords. The meta-schema would only slow down the start.
  validateSchema: false,
  strict: true,
  // Off, because `anyOf: [{ required: ['a'] }, { required: ['b'] }]` is valid.
  strictRequired: false,
  strictTypes: false,
  strictTuples: false,
};

/** A validator compiler for Fastify, with the schemas that the app shared with addSchema. */
export function createValidatorCompiler(
  sharedSchemas: SharedSchemas,
  options: SchemaOptions,
): (route: unknown) => ValidateFunction {
  const exact = newAjv(sharedSchemas, options, { coerceTypes: false });
  const coercing = newAjv(sharedSchemas, options, { coerceTypes: 'array' });
  return (route) => {
    // Fastify's types don't match the parameter that it passes: the schema, and where it belongs.
    assert(isRouteSchema(route), 'Fastify compiles the schema of a part of a request');
    if (route.httpPart === 'body') return coerceScalars(exact.compile(route.schema));
    return rejectInfinity(coercing.compile(route.schema));
  };
}

function isRouteSchema(
  route: unknown,
): route is { readonly schema: AnySchema; readonly httpPart?: string } {
  return typeof route === 'object' && route !== null && 'schema' in route;
}

function newAjv(
  sharedSchemas: SharedSchemas,
  { keywords = [], formats = {} }: SchemaOptions,
  options: Options,
): Ajv {
  const ajv = new Ajv({ ...commonOptions, ...options });
  addFormats.default(ajv);
  const ownKeywords = [formKeyword, coerceKeyword, verbatimKeyword];
  for (const keyword of [...annotationKeywords, ...ownKeywords, ...keywords]) {
    ajv.addKeyword(keyword);
  }
  for (const [name, format] of Object.entries(formats)) ajv.addFormat(name, format);
  for (const schema of Object.values(sharedSchemas)) ajv.addSchema(schema);
  return ajv;
}
