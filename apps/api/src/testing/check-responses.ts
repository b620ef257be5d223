/** Compares each response of an API in this process with openapi.json, whoever sent the request. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { OpenapiDocument } from '../generate-openapi.ts';

const channel = 'http.server.response.finish';
export const { paths }: OpenapiDocument = JSON.parse(
  readFileSync(new URL('../../openapi.json', import.meta.url), 'utf8'),
);

/** As in OpenAPI, a path without parameters is matched first. */
const routes = Object.entries(paths)
  .toSorted(([left], [right]) => left.split('{').length - right.split('{').length)
  .map(([path, methods]) => ({
    path,
    methods,
    pattern: new RegExp(`^${path.replaceAll(/\{\w+\}/g, '[^/?]+')}(?:\\?|$)`),
  }));

/** Returns a function that stops checking, and throws if a status or media type wasn't declared. */
export function checkResponses(port: number): () => void {
  const undeclared = new Set<string>();
  const check = (message: unknown) => {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- as Node documents it
    const { request, response } = message as { request: IncomingMessage; response: ServerResponse };
    if (request.socket.localPort !== port) return;
    const method = request.method?.toLowerCase() ?? '';
    const route = routes.find(
      ({ pattern, methods }) => method in methods && pattern.test(request.url ?? ''),
    );
    if (route === undefined) return;
    // getHeader doesn't return what was passed to writeHead.
    const [, type] =
      /^content-type: ([^;\r]+)/im.exec(String(Reflect.get(response, '_header'))) ?? [];
    const declared = route.methods[method]?.responses[response.statusCode];
    const types =
      declared && '$ref' in declared
        ? ['application/problem+json']
        : Object.keys(declared?.content ?? {});
    if (declared === undefined || (type !== undefined && !types.includes(type))) {
      undeclared.add(`${request.method} ${route.path}: ${response.statusCode} ${type}`);
    }
  };
  subscribe(channel, check);
  return () => {
    unsubscribe(channel, check);
    if (undeclared.size > 0) throw new Error(`not in openapi.json:\n${[...undeclared].join('\n')}`);
  };
}
