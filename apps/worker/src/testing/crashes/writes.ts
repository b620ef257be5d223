/** Wraps a worker's dependencies, so that each write goes through the explorer. */
import { type KubeClient, KubeError, type Resource } from '@windlass/kube';

export type Write = {
  readonly target: 'kubernetes' | 'postgres';
  /** The same in each run, so it has no IDs. */
  readonly label: string;
  /** The error that the worker gets if the connection breaks before the response. */
  readonly createLostResponse: () => Error;
};

/** Decides whether and when `send` is called, and what the worker gets. */
export type Intercept = <Response>(
  write: Write,
  send: () => Promise<Response>,
) => Promise<Response>;

/** Dry runs change nothing, so they count as reads. */
export function interceptKube(kube: KubeClient, intercept: Intercept): KubeClient {
  function write<Response>(
    verb: string,
    { plural }: Resource,
    options: object | undefined,
    send: () => Promise<Response>,
  ): Promise<Response> {
    if (options !== undefined && 'dryRun' in options && options.dryRun) return send();
    const label = `${verb} ${plural}`;
    const createLostResponse = () =>
      new KubeError({ operation: label, status: 0, reason: '', message: 'socket hang up' });
    return intercept({ target: 'kubernetes', label, createLostResponse }, send);
  }
  return {
    ...kube,
    create: (kind, object, options) =>
      write('create', kind, options, () => kube.create(kind, object, options)),
    apply: (kind, object, options) =>
      write('apply', kind, options, () => kube.apply(kind, object, options)),
    jsonPatch: (kind, key, patch, options) =>
      write('jsonPatch', kind, options, () => kube.jsonPatch(kind, key, patch, options)),
    mergePatch: (kind, key, patch, options) =>
      write('mergePatch', kind, options, () => kube.mergePatch(kind, key, patch, options)),
    delete: (kind, key, options) =>
      write('delete', kind, options, () => kube.delete(kind, key, options)),
  };
}

/** Each method counts as one write, except for `reads`. So a new method is never overlooked. */
export function interceptStore<Store extends object>(
  store: Store,
  intercept: Intercept,
  reads: readonly (keyof Store)[] = [],
): Store {
  const createLostResponse = () => new Error('Connection terminated unexpectedly');
  const writes = Object.entries(store)
    .filter(([label]) => !reads.some((read) => read === label))
    .map(([label, method]) => [
      label,
      (...inputs: unknown[]) =>
        intercept({ target: 'postgres', label, createLostResponse }, () => method(...inputs)),
    ]);
  return { ...store, ...Object.fromEntries(writes) };
}
