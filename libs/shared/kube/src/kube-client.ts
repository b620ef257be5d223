/**
 * The Kubernetes client: typed calls through client-node, with limits. It doesn't retry,
 * except for a GET on a socket that the server had just closed. The caller decides about retries,
 * with classifyKubeError.
 */

import { StringDecoder } from 'node:string_decoder';
import { type Clock, systemClock } from '@windlass/base';
import type { KubeObject } from '@windlass/kube-model';
import type { Log, Metrics } from '@windlass/telemetry';
import type { WebSocket } from 'ws';
import {
  type ApplyOptions,
  applyCall,
  createCall,
  type DeleteOptions,
  deleteCall,
  discoveryCall,
  documentCall,
  type FollowLogOptions,
  followLogsRequest,
  getCall,
  type Limits,
  type ListSelection,
  type LogOptions,
  type ObjectKey,
  type PodLog,
  patchCall,
  podLogsCall,
  versionCall,
  type WriteOptions,
} from './calls.ts';
import { KubeError } from './kube-error.ts';
import { getKubeMetrics, type KubeMetrics } from './kube-metrics.ts';
import type { KubeconfigSource } from './kubeconfig-source.ts';
import { callDeadlineDefaultMs, pageLimit, pagesMax } from './limits.ts';
import { readPage, readPages } from './list-pages.ts';
import type { JsonPatchOperation, KubeInput, KubeList, KubeVersion } from './objects.ts';
import { redact } from './redact.ts';
import type { Resource } from './resources.ts';
import type { SocketRequest } from './socket.ts';
import type { Transport } from './transport.ts';

export type CallOptions = {
  /** From now to the last byte of the response. Default: 15 s. */
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
};

/** All methods throw a KubeError if they fail. See classifyKubeError. */
export type KubeClient = {
  readonly get: <Kind extends KubeObject>(
    resource: Resource<Kind>,
    options: ObjectKey & CallOptions,
  ) => Promise<Kind>;
  /** One page, with 500 objects by default, or fewer if they are large. Always up to date (a quorum read). */
  readonly list: <Kind extends KubeObject>(
    resource: Resource<Kind>,
    options: ListSelection &
      CallOptions & { readonly limit?: number; readonly continue?: string | null },
  ) => Promise<KubeList<Kind>>;
  /** All pages of one snapshot. The deadline is per page. Fails above itemsMax objects. */
  readonly listAll: <Kind extends KubeObject>(
    resource: Resource<Kind>,
    options: ListSelection & CallOptions & { readonly itemsMax?: number },
  ) => Promise<KubeList<Kind>>;
  /** Name and version of all objects in one snapshot. About 300 bytes each, whatever their size. */
  readonly listMetadata: (
    resource: Resource,
    options: ListSelection & CallOptions,
  ) => Promise<readonly KubeObject[]>;
  /** POST: fails with already-exists, and never changes an existing object. */
  readonly create: <Kind extends KubeObject>(
    resource: Resource<Kind>,
    object: KubeInput,
    options: WriteOptions & CallOptions,
  ) => Promise<Kind>;
  /**
   * Server-side apply. Set both metadata.uid and metadata.resourceVersion, or neither. With them,
   * it is a conflict if the object has changed or was deleted. Without them, it creates a missing
   * object.
   */
  readonly apply: <Kind extends KubeObject>(
    resource: Resource<Kind>,
    object: KubeInput,
    options: ApplyOptions & CallOptions,
  ) => Promise<Kind>;
  readonly jsonPatch: <Kind extends KubeObject>(
    resource: Resource<Kind>,
    key: ObjectKey,
    operations: readonly JsonPatchOperation[],
    options: WriteOptions & CallOptions & { readonly subresource?: 'status' },
  ) => Promise<Kind>;
  /** JSON Merge Patch (RFC 7396). With a resourceVersion, it fails if the object has changed. */
  readonly mergePatch: <Kind extends KubeObject>(
    resource: Resource<Kind>,
    key: ObjectKey,
    patch: object,
    options: WriteOptions & CallOptions,
  ) => Promise<Kind>;
  /** Returns the object if something, such as a finalizer, delays its deletion. Else null. */
  readonly delete: (
    resource: Resource,
    key: ObjectKey,
    options?: DeleteOptions & CallOptions,
  ) => Promise<KubeObject | null>;
  readonly podLogs: (options: ObjectKey & LogOptions & CallOptions) => Promise<PodLog>;
  /**
   * Streams the log until the container exits, only as fast as the caller reads it. The deadline
   * only applies to opening the stream. Abort the signal to close it: the iteration then throws.
   */
  readonly followPodLogs: (
    options: ObjectKey & FollowLogOptions & CallOptions & { readonly signal: AbortSignal },
  ) => Promise<AsyncIterable<string>>;
  /**
   * Returns a paused socket, which the caller must close. Never ping it: if Kubernetes closes the
   * connection with an unread ping, the rest of the output is lost.
   */
  readonly openSocket: (options: SocketRequest & CallOptions) => Promise<WebSocket>;
  /**
   * Whether the cluster has this kind. Custom resources may be missing, and be installed later.
   * Throws if the kind exists, but we may not list it: in this namespace, or in all.
   */
  readonly serves: (
    resource: Resource,
    options?: { readonly namespace?: string | null } & CallOptions,
  ) => Promise<boolean>;
  /** Reads a path that isn't a resource, such as /openid/v1/jwks. */
  readonly getDocument: (path: string, options: CallOptions) => Promise<string>;
  /** For readiness: checks that the API server responds. */
  readonly version: (options?: CallOptions) => Promise<KubeVersion>;
  /** Closes all sockets, even those in use. Calls in flight fail, and so do later ones. */
  readonly close: () => void;
  /** Only for listAndWatch. */
  readonly internals: {
    readonly transport: Transport;
    readonly metrics: KubeMetrics;
    readonly log: Log;
    readonly clock: Clock;
  };
};

export type KubeClientOptions = KubeconfigSource & {
  readonly log: Log;
  readonly metrics: Metrics;
};

/**
 * Reads the configuration and the credentials. Sends no request yet.
 *
 * @throws {KubeconfigError} if the kubeconfig or its context isn't usable
 */
export async function connectKube(options: KubeClientOptions): Promise<KubeClient> {
  // client-node is only loaded here, so that a process without a cluster doesn't pay for it.
  const { openCredentials } = await import('./credentials.ts');
  const { createTransport } = await import('./transport.ts');
  const credentials = await openCredentials(options, systemClock);
  const metrics = getKubeMetrics(options.metrics);
  const transport = createTransport(credentials, metrics);
  return {
    ...createReadMethods(transport),
    ...createWriteMethods(transport),
    followPodLogs: async (call) =>
      decode(await transport.stream(followLogsRequest(call, call), toLimits(call))),
    openSocket: async (call) =>
      (await import('./socket.ts')).openSocket(credentials, call, toLimits(call)),
    close: credentials.connections.close,
    internals: { transport, metrics, log: options.log, clock: systemClock },
  };
}

function createReadMethods(
  transport: Transport,
): Pick<
  KubeClient,
  'get' | 'list' | 'listAll' | 'listMetadata' | 'podLogs' | 'serves' | 'version' | 'getDocument'
> {
  const readAll = async <Kind extends KubeObject>(
    resource: Resource<Kind>,
    options: ListSelection & CallOptions & { readonly itemsMax?: number },
    metadataOnly: boolean,
  ): Promise<KubeList<Kind>> => {
    const all = { ...options, metadataOnly, itemsMax: options.itemsMax ?? pageLimit * pagesMax };
    const items: Kind[] = [];
    const resourceVersion = await readPages(transport, resource, all, toLimits(options), {
      begin: () => items.splice(0),
      page: (page) => items.push(...page),
    });
    return { items, resourceVersion, continue: null };
  };
  return {
    get: async (resource, options) =>
      redact(resource, await transport.call(getCall(resource, options), toLimits(options))),
    list: (resource, options) =>
      readPage(transport, resource, { ...options, metadataOnly: false }, toLimits(options), {
        limit: options.limit ?? pageLimit,
        continue: options.continue ?? null,
      }),
    listAll: (resource, options) => readAll(resource, options, false),
    listMetadata: async (resource, options) => (await readAll(resource, options, true)).items,
    podLogs: async (options) => transport.call(podLogsCall(options, options), toLimits(options)),
    serves: async (resource, options = {}) => {
      try {
        const { resources } = await transport.call(discoveryCall(resource), toLimits(options));
        if (!resources.some(({ name }) => name === resource.plural)) return false;
        const selection = { namespace: options.namespace ?? null, metadataOnly: true };
        await readPage(transport, resource, selection, toLimits(options), onePageOfOne);
        return true;
      } catch (error) {
        if (error instanceof KubeError && error.status === 404) return false;
        throw error;
      }
    },
    getDocument: (path, options) => transport.call(documentCall(path), toLimits(options)),
    version: (options = {}) => transport.call(versionCall, toLimits(options)),
  };
}

function createWriteMethods(
  transport: Transport,
): Pick<KubeClient, 'create' | 'apply' | 'jsonPatch' | 'mergePatch' | 'delete'> {
  return {
    create: (resource, object, options) =>
      transport.call(createCall(resource, object, options), toLimits(options)),
    apply: (resource, object, options) =>
      transport.call(applyCall(resource, object, options), toLimits(options)),
    jsonPatch: (resource, key, operations, options) =>
      transport.call(patchCall('json', resource, key, operations, options), toLimits(options)),
    mergePatch: (resource, key, patch, options) =>
      transport.call(patchCall('merge', resource, key, patch, options), toLimits(options)),
    delete: async (resource, key, options = {}) => {
      const remaining = await transport.call(deleteCall(resource, key, options), toLimits(options));
      // For some kinds, the response contains the deleted object.
      return remaining.metadata?.deletionTimestamp === undefined ? null : remaining;
    },
  };
}

const onePageOfOne = { limit: 1, continue: null };

/** A character may be split between two chunks. */
async function* decode(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoder = new StringDecoder('utf8');
  for await (const chunk of chunks) yield decoder.write(chunk);
}

function toLimits({ deadlineMs = callDeadlineDefaultMs, signal }: CallOptions): Limits {
  return { deadlineMs, signal: signal ?? null };
}
