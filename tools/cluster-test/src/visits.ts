/** Requests to a site on port 8080, which the API server sends to a ready pod of its Service. */
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl } from './cluster.ts';

const visitPauseMs = 200;

/** @throws unless the request succeeds */
export function visit(namespace: string, service: string): Promise<string> {
  return kubectl('get', `--raw=/api/v1/namespaces/${namespace}/services/${service}:8080/proxy/`);
}

/** Returns a function that stops the requests, and returns each distinct response or error. */
export function keepVisiting(namespace: string, service: string): () => Promise<readonly string[]> {
  const responses = new Set<string>();
  const stop = new AbortController();
  const visiting = (async () => {
    while (!stop.signal.aborted) {
      responses.add(await visit(namespace, service).catch(String));
      await sleep(visitPauseMs);
    }
  })();
  return async () => {
    stop.abort();
    await visiting;
    return [...responses];
  };
}
