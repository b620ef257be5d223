/** Lets the routes of a server share one compiler for their schemas. */
import { isDeepStrictEqual } from 'node:util';

/**
 * Fastify asks for a new compiler for each plugin, or even each route. Each compiler would read and
 * compile the shared schemas again. The returned function reuses its last compiler, unless the
 * arguments differ, as after another call of addSchema.
 */
export function reuseCompiler<Args extends readonly unknown[], Compiler>(
  create: (...args: Args) => Compiler,
): (...args: Args) => Compiler {
  let last: { readonly args: Args; readonly compiler: Compiler } | null = null;
  return (...args) => {
    if (last === null || !isDeepStrictEqual(last.args, args)) {
      last = { args, compiler: create(...args) };
    }
    return last.compiler;
  };
}
