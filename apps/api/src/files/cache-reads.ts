/** The documents of a file read the same quotas, Secrets and classes, so each is only requested once. */
import { canonicalJson } from '@windlass/base';
import { classifyKubeError, type KubeClient, KubeError } from '@windlass/kube';

/** For one check. After the first sign of an outage, no further read waits for its deadline. */
export function cacheReads(kube: KubeClient): KubeClient {
  const results = new Map<string, Promise<unknown>>();
  let outage: KubeError | null = null;

  function once<Value>(key: string, read: () => Promise<Value>): Promise<Value> {
    if (outage !== null) return Promise.reject(outage);
    const result = results.getOrInsertComputed(key, () => read().catch(noteOutage));
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the key includes the call and its kind
    return result as Promise<Value>;
  }

  function noteOutage(error: unknown): never {
    // A kind that isn't installed also counts as transient.
    const isOutage =
      error instanceof KubeError &&
      classifyKubeError(error) === 'transient' &&
      error.status !== 404;
    if (isOutage) outage = error;
    throw error;
  }

  return {
    ...kube,
    get: (kind, options) => once(toKey('get', kind, options), () => kube.get(kind, options)),
    listAll: (kind, options) =>
      once(toKey('list', kind, options), () => kube.listAll(kind, options)),
    listMetadata: (kind, options) =>
      once(toKey('metadata', kind, options), () => kube.listMetadata(kind, options)),
  };
}

function toKey(call: string, kind: object, options: object): string {
  return canonicalJson([call, kind, { ...options, deadlineMs: null, signal: null }]);
}
