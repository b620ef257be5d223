/**
 * Describes each API call in terms of client-node. transport.ts sends it.
 *
 * All kinds use CustomObjectsApi, because it passes JSON on unchanged. The typed APIs and
 * KubernetesObjectApi drop the fields that their version doesn't know.
 */
import type { CustomObjectsApi, V1APIResourceList, VersionApi } from '@kubernetes/client-node';
import { assert } from '@windlass/base';
import type { KubeObject } from '@windlass/kube-model';
import type { CallSubject } from './kube-error.ts';
import { logBytesDefault, logBytesMax, logLinesMax, watchGraceMs } from './limits.ts';
import type { KubeInput, KubeVersion } from './objects.ts';
import {
  checkKey,
  checkNamespace,
  collectionPath,
  getApiVersion,
  objectPath,
  pods,
  type Resource,
} from './resources.ts';

/** Identifies an object. The namespace is null only for resources without one. */
export type ObjectKey = { readonly namespace: string | null; readonly name: string };

export type ListSelection = {
  /** Null for all namespaces. */
  readonly namespace: string | null;
  /** Such as `app.kubernetes.io/managed-by=windlass`. */
  readonly labelSelector?: string;
  /** Such as `metadata.name=web`. */
  readonly fieldSelector?: string;
};

export type WriteOptions = {
  /** Name of the owner of the written fields. */
  readonly fieldManager: string;
  /** True: Kubernetes validates the request and responds as usual, but writes nothing. */
  readonly dryRun?: boolean;
};

export type ApplyOptions = WriteOptions & {
  /** Takes over the fields of other managers. */
  readonly force?: boolean;
  /** It is a conflict if the object exists. Unlike after `create`, a later apply can remove fields. */
  readonly mustNotExist?: boolean;
};

export type DeleteOptions = {
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
  /** Default: Background, which deletes the object immediately, and its dependents later. */
  readonly propagationPolicy?: 'Foreground' | 'Background' | 'Orphan';
  readonly dryRun?: boolean;
};

export type LogOptions = {
  readonly container?: string;
  /** Number of lines from the end, at most 100,000. */
  readonly tailLines?: number;
  /** The oldest lines are cut to fit this. Default: 256 KiB, at most 4 MiB. */
  readonly limitBytes?: number;
  /** Cuts the newest lines instead, and doesn't count them. */
  readonly keepsStart?: boolean;
  readonly sinceSeconds?: number;
  /** RFC 3339. Kubernetes rounds it down to a second. */
  readonly sinceTime?: string;
  /** Returns the log of the container's previous run. */
  readonly previous?: boolean;
  readonly timestamps?: boolean;
};

/** `cutLines` older lines didn't fit, entirely or in part. */
export type PodLog = { readonly text: string; readonly cutLines: number };

/** With `hasEnded`, the stream only has the lines that exist already. */
export type FollowLogOptions = Omit<LogOptions, 'limitBytes' | 'keepsStart'> & {
  readonly hasEnded?: boolean;
};

export type Limits = {
  /** From now to the last byte of the response. */
  readonly deadlineMs: number;
  readonly signal: AbortSignal | null;
};

export type Apis = {
  readonly objects: CustomObjectsApi;
  readonly version: VersionApi;
  readonly readText: (path: string, bytesMax: number) => Promise<string>;
  readonly readLastLines: (path: string, bytesMax: number) => Promise<PodLog>;
};

export type Call<Value> = {
  readonly subject: CallSubject;
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly headers?: Readonly<Record<string, string>>;
  /** Makes exactly one request. */
  readonly send: (apis: Apis) => Promise<unknown>;
  /** Only a sanity check, to detect responses that don't come from an API server. */
  readonly isExpected: (response: unknown) => response is Value;
};

/** A GET with a streaming response. */
export type StreamRequest = {
  readonly subject: CallSubject;
  readonly pool: 'watches' | 'logs';
  /** Path and query below the API server's root. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** From the start of the response. Null: no limit. */
  readonly durationMsMax: number | null;
};

/** Returns only the metadata, which is a tenth of the bytes. For lists and watches of names. */
const metadataListType = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';
const metadataType = 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1';

export function getCall<Kind extends KubeObject>(
  resource: Resource<Kind>,
  key: ObjectKey,
): Call<Kind> {
  const { namespace, name } = key;
  checkKey(resource, namespace, name);
  const request = { ...resource, name };
  return {
    subject: toSubject('get', resource, key),
    method: 'GET',
    send: ({ objects }) =>
      namespace === null
        ? objects.getClusterCustomObject(request)
        : objects.getNamespacedCustomObject({ ...request, namespace }),
    isExpected: isOfKind(resource),
  };
}

type ListResponse<Kind> = {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly Kind[] | null;
};

export function listCall<Kind extends KubeObject>(
  resource: Resource<Kind>,
  selection: ListSelection & { readonly metadataOnly: boolean },
  page: { readonly limit: number; readonly continue: string | null },
): Call<ListResponse<Kind>> {
  const { namespace } = selection;
  checkNamespace(resource, namespace);
  const request = {
    ...resource,
    ...toSelectors(selection),
    limit: page.limit,
    ...(page.continue === null ? {} : { _continue: page.continue }),
  };
  return {
    subject: toSubject('list', resource, { namespace, name: '' }),
    method: 'GET',
    headers: selection.metadataOnly ? { Accept: metadataListType } : {},
    send: ({ objects }) =>
      namespace === null
        ? objects.listClusterCustomObject(request)
        : objects.listNamespacedCustomObject({ ...request, namespace }),
    isExpected: (list): list is ListResponse<Kind> =>
      has(list, 'metadata') &&
      // Measurements aren't stored, so they have no version.
      (has(list.metadata, 'resourceVersion') || resource.group === 'metrics.k8s.io') &&
      has(list, 'items') &&
      (list.items === null || Array.isArray(list.items)),
  };
}

export function createCall<Kind extends KubeObject>(
  resource: Resource<Kind>,
  object: KubeInput,
  options: WriteOptions,
): Call<Kind> {
  const key = toKey(resource, object);
  const { namespace } = key;
  checkNamespace(resource, namespace);
  const request = { ...resource, ...toWriteParameters(options), body: toBody(resource, object) };
  return {
    subject: toSubject('create', resource, key),
    method: 'POST',
    send: ({ objects }) =>
      namespace === null
        ? objects.createClusterCustomObject(request)
        : objects.createNamespacedCustomObject({ ...request, namespace }),
    isExpected: isOfKind(resource),
  };
}

/** The revision of an empty etcd, so no object has it. */
const unusedResourceVersion = '1';

/**
 * Server-side apply. With a resourceVersion in the metadata, it is a conflict if the object has
 * changed since. The uid makes it a conflict if the object was deleted. With the version alone,
 * Kubernetes would create it again.
 */
export function applyCall<Kind extends KubeObject>(
  resource: Resource<Kind>,
  object: KubeInput,
  options: ApplyOptions,
): Call<Kind> {
  const { uid, resourceVersion } = object.metadata;
  const both = (resourceVersion === undefined) === (uid === undefined);
  assert(both, 'an apply needs both metadata.uid and metadata.resourceVersion, or neither');
  const version = options.mustNotExist ? { resourceVersion: unusedResourceVersion } : {};
  const body = toBody(resource, { ...object, metadata: { ...object.metadata, ...version } });
  return patchCall('apply', resource, toKey(resource, object), body, options);
}

const patchTypes = {
  apply: 'application/apply-patch+yaml',
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
} as const;

export function patchCall<Kind extends KubeObject>(
  type: keyof typeof patchTypes,
  resource: Resource<Kind>,
  key: ObjectKey,
  body: object,
  options: WriteOptions & { readonly force?: boolean; readonly subresource?: 'status' },
): Call<Kind> {
  const { namespace, name } = key;
  checkKey(resource, namespace, name);
  const force = type === 'apply' && options.force ? { force: true } : {};
  const request = { ...resource, ...toWriteParameters(options), ...force, name, body };
  const status = options.subresource === 'status' ? 'Status' : '';
  return {
    subject: toSubject(type === 'apply' ? 'apply' : 'patch', resource, key),
    method: 'PATCH',
    headers: { 'Content-Type': patchTypes[type] },
    send: ({ objects }) =>
      namespace === null
        ? objects[`patchClusterCustomObject${status}`](request)
        : objects[`patchNamespacedCustomObject${status}`]({ ...request, namespace }),
    isExpected: isOfKind(resource),
  };
}

/** The response is a Status or the object, depending on the kind. */
export function deleteCall(
  resource: Resource,
  key: ObjectKey,
  options: DeleteOptions,
): Call<KubeObject> {
  const { namespace, name } = key;
  checkKey(resource, namespace, name);
  const body = {
    propagationPolicy: options.propagationPolicy ?? 'Background',
    ...(options.preconditions === undefined ? {} : { preconditions: options.preconditions }),
    ...(options.dryRun ? { dryRun: ['All'] } : {}),
  };
  const request = { ...resource, name, body: { apiVersion: 'v1', kind: 'DeleteOptions', ...body } };
  return {
    subject: toSubject('delete', resource, key),
    method: 'DELETE',
    send: ({ objects }) =>
      namespace === null
        ? objects.deleteClusterCustomObject(request)
        : objects.deleteNamespacedCustomObject({ ...request, namespace }),
    isExpected: (left): left is KubeObject => has(left, 'kind'),
  };
}

export const versionCall: Call<KubeVersion> = {
  subject: { verb: 'get', resource: 'version', kind: '', target: '' },
  method: 'GET',
  send: ({ version }) => version.getCode(),
  isExpected: (info): info is KubeVersion => has(info, 'gitVersion') && Boolean(info.gitVersion),
};

export function documentCall(path: string): Call<string> {
  return {
    subject: { verb: 'get', resource: path, kind: '', target: '' },
    method: 'GET',
    send: ({ readText }) => readText(path, logBytesMax),
    isExpected: (text) => typeof text === 'string',
  };
}

/** Lists the kinds that the API server has for a group and version. */
export function discoveryCall({ group, version, plural, kind }: Resource): Call<V1APIResourceList> {
  return {
    subject: { verb: 'discover', resource: plural, kind, target: `${group}/${version}` },
    method: 'GET',
    send: ({ objects }) => objects.getAPIResources({ group, version }),
    isExpected: (list): list is V1APIResourceList =>
      has(list, 'resources') && Array.isArray(list.resources),
  };
}

/** Watches the metadata of objects that change after a resource version. */
export function watchRequest(
  resource: Resource,
  selection: ListSelection,
  resourceVersion: string,
  timeoutSeconds: number,
): StreamRequest {
  const query = new URLSearchParams({
    watch: 'true',
    allowWatchBookmarks: 'true',
    resourceVersion,
    timeoutSeconds: String(timeoutSeconds),
    ...toSelectors(selection),
  });
  return {
    subject: toSubject('watch', resource, { namespace: selection.namespace, name: '' }),
    pool: 'watches',
    path: `${collectionPath(resource, selection.namespace)}?${query.toString()}`,
    headers: { Accept: metadataType },
    durationMsMax: timeoutSeconds * 1_000 + watchGraceMs,
  };
}

export function podLogsCall(key: ObjectKey, options: LogOptions): Call<PodLog> {
  const limitBytes = options.limitBytes ?? logBytesDefault;
  assert(limitBytes > 0 && limitBytes <= logBytesMax, `limitBytes must be 1 to ${logBytesMax}`);
  // The limit of Kubernetes cuts the end of a log, which has the reason for a crash.
  const query = new URLSearchParams(options.keepsStart ? { limitBytes: String(limitBytes) } : {});
  const path = toLogPath(key, options, query);
  return {
    subject: toSubject('logs', pods, key),
    method: 'GET',
    send: ({ readLastLines }) => readLastLines(path, limitBytes),
    isExpected: (log): log is PodLog => has(log, 'text'),
  };
}

export function followLogsRequest(key: ObjectKey, options: FollowLogOptions): StreamRequest {
  const path = toLogPath(key, options, new URLSearchParams({ follow: String(!options.hasEnded) }));
  return { subject: toSubject('logs', pods, key), pool: 'logs', path, durationMsMax: null };
}

function toLogPath(key: ObjectKey, options: FollowLogOptions, query: URLSearchParams): string {
  if (options.tailLines !== undefined) {
    const inBounds = options.tailLines >= 0 && options.tailLines <= logLinesMax;
    assert(inBounds, `tailLines must be 0 to ${logLinesMax}`);
    query.set('tailLines', String(options.tailLines));
  }
  if (options.container !== undefined) query.set('container', options.container);
  if (options.sinceSeconds !== undefined) query.set('sinceSeconds', String(options.sinceSeconds));
  if (options.sinceTime !== undefined) query.set('sinceTime', options.sinceTime);
  if (options.previous) query.set('previous', 'true');
  if (options.timestamps) query.set('timestamps', 'true');
  return `${objectPath(pods, key.namespace, key.name)}/log?${query.toString()}`;
}

export function toSubject(verb: string, resource: Resource, key: ObjectKey): CallSubject {
  const target = key.namespace === null ? key.name : `${key.namespace}/${key.name}`;
  return { verb, resource: resource.plural, kind: resource.kind, target };
}

function toKey(resource: Resource, object: KubeInput): ObjectKey {
  const { name, namespace } = object.metadata;
  assert(name !== undefined && name !== '', `${resource.plural}: metadata.name is missing`);
  return { namespace: namespace ?? null, name };
}

function toBody(resource: Resource, object: KubeInput): object {
  return { ...object, apiVersion: getApiVersion(resource), kind: resource.kind };
}

/** Kubernetes rejects unknown fields (Strict). Otherwise, it would ignore a misspelt field. */
function toWriteParameters({ fieldManager, dryRun }: WriteOptions) {
  return { fieldManager, fieldValidation: 'Strict', ...(dryRun ? { dryRun: 'All' } : {}) };
}

function toSelectors({ labelSelector, fieldSelector }: ListSelection) {
  return {
    ...(labelSelector ? { labelSelector } : {}),
    ...(fieldSelector ? { fieldSelector } : {}),
  };
}

function isOfKind<Kind extends KubeObject>({ kind }: Resource<Kind>) {
  return (object: unknown): object is Kind =>
    has(object, 'kind') &&
    object.kind === kind &&
    has(object, 'metadata') &&
    typeof object.metadata === 'object' &&
    object.metadata !== null;
}

function has<Field extends string>(value: unknown, field: Field): value is Record<Field, unknown> {
  return typeof value === 'object' && value !== null && field in value;
}
