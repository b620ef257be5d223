/** Compiles the schemas of the responses. */
import {
  type Options,
  type RouteDefinition,
  type Serializer,
  type SerializerCompiler,
  SerializerSelector,
} from '@fastify/fast-json-stringify-compiler';

/**
 * Creates a serializer compiler for Fastify, with the schemas that the app shared with addSchema.
 * Each schema is compiled only once. Most responses are the same problem document, and compiling it
 * for every route added a second of CPU time to the API's start.
 */
export function createSerializerCompiler(
  sharedSchemas: unknown,
  options?: Options,
): SerializerCompiler {
  const compile = SerializerSelector()(sharedSchemas, options);
  const compiled = new Map<string, Serializer>();
  return (route: RouteDefinition) => {
    const text = JSON.stringify(route.schema);
    const serializer = compiled.get(text) ?? compile(route);
    compiled.set(text, serializer);
    return serializer;
  };
}
