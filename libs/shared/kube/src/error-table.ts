/**
 * Defines what each failure of an API call means for the caller. This is the only place that
 * classifies Kubernetes errors. The first row that matches decides. A test covers every row, if
 * possible with the responses of a real API server.
 */
import { KubeError, NoResponse } from './kube-error.ts';

export const KubeErrorKind = {
  /** The object doesn't exist. */
  NotFound: 'not-found',
  /** An object with this name already exists. */
  AlreadyExists: 'already-exists',
  /** It has changed since it was read, or another manager owns a field and `force` isn't set. */
  Conflict: 'conflict',
  /** The resource version or continue token is too old, so list again. */
  Gone: 'gone',
  /** The same request would fail again. Give up, and report the message from Kubernetes. */
  Permanent: 'permanent',
  /** A retry may succeed, possibly after an admin has fixed the cause. */
  Transient: 'transient',
} as const;
export type KubeErrorKind = (typeof KubeErrorKind)[keyof typeof KubeErrorKind];

export type ErrorRow = {
  /** Name of the row, for the tests. */
  readonly name: string;
  readonly status?: number | { readonly from: number; readonly to: number };
  readonly reason?: string;
  readonly message?: RegExp;
  /** Whether the response is about the requested kind of object, or about another one. */
  readonly about?: 'object' | 'other';
  readonly kind: KubeErrorKind;
  readonly because: string;
};

export const errorTable: readonly ErrorRow[] = [
  {
    name: 'aborted',
    status: 0,
    reason: NoResponse.Aborted,
    kind: 'transient',
    because: 'the process is stopping; the work is repeated later',
  },
  {
    name: 'response-too-large',
    status: 0,
    reason: NoResponse.ResponseTooLarge,
    kind: 'permanent',
    because: 'a retry gets the same response',
  },
  {
    name: 'no-response',
    status: 0,
    kind: 'transient',
    because:
      'connection refused or reset (even in the TLS handshake), timed out, malformed, or no credentials: Kubernetes has not rejected the request',
  },
  {
    name: 'unauthenticated',
    status: 401,
    kind: 'transient',
    because:
      'our credentials have expired or are rotating (they are loaded again); the request itself was not checked, so it must not fail',
  },
  {
    name: 'admission-warming-up',
    status: 403,
    message: /not yet ready to handle request/,
    kind: 'transient',
    because:
      'after a start of the API server, admission plugins return 403 until their caches are filled',
  },
  {
    name: 'quota-warming-up',
    status: 403,
    message: /status unknown for quota/,
    kind: 'transient',
    because: 'a new quota has no status yet',
  },
  {
    name: 'rbac-warming-up',
    status: 403,
    message: /RBAC: .*not found/,
    kind: 'transient',
    because:
      'the API server knows a binding but not its role yet: it is starting, or roles are being applied',
  },
  {
    name: 'forbidden',
    status: 403,
    kind: 'permanent',
    because: 'not allowed, over quota, rejected by admission, or the namespace is being deleted',
  },
  {
    name: 'object-not-found',
    status: 404,
    reason: 'NotFound',
    about: 'object',
    kind: 'not-found',
    because: 'Kubernetes reports that this object does not exist',
  },
  {
    name: 'something-else-not-found',
    status: 404,
    reason: 'NotFound',
    about: 'other',
    kind: 'permanent',
    because: 'something that it belongs to is missing, usually the namespace',
  },
  {
    name: 'path-not-found',
    status: 404,
    kind: 'transient',
    because:
      "no such path: a custom resource that is not installed yet, or a proxy's page. Never means that the object does not exist",
  },
  {
    name: 'already-exists',
    status: 409,
    reason: 'AlreadyExists',
    kind: 'already-exists',
    because: 'an object with this name exists (it may be terminating)',
  },
  {
    name: 'conflict-about-something-else',
    status: 409,
    about: 'other',
    kind: 'transient',
    because: 'for example, two creations raced for one quota; the object itself has no conflict',
  },
  {
    name: 'conflict',
    status: 409,
    kind: 'conflict',
    because: 'read the object again, and decide again',
  },
  {
    name: 'gone',
    status: 410,
    kind: 'gone',
    because: 'the resource version or continue token was compacted',
  },
  {
    name: 'request-timeout',
    status: 408,
    kind: 'transient',
    because: 'the server stopped reading the request',
  },
  {
    name: 'too-early',
    status: 425,
    kind: 'transient',
    because: 'a proxy wants a retry after the TLS handshake',
  },
  {
    name: 'too-many-requests',
    status: 429,
    kind: 'transient',
    because: 'priority and fairness, or a budget; Retry-After has the delay',
  },
  {
    name: 'too-large-for-etcd',
    status: 500,
    message: /request is too large|message larger than max/,
    kind: 'permanent',
    because: 'etcd never accepts an object of this size',
  },
  {
    name: 'unknown-field-in-apply',
    status: 500,
    message: /field not declared in schema/,
    kind: 'permanent',
    because: 'server-side apply returns 500 for an unknown top-level field',
  },
  {
    name: 'webhook-failed',
    status: 500,
    message: /failed calling webhook/,
    kind: 'transient',
    because: 'an admission webhook is down',
  },
  {
    name: 'server-error',
    status: { from: 500, to: 599 },
    kind: 'transient',
    because: 'etcd has no leader, the server is overloaded or stopping, or a proxy has no server',
  },
  {
    name: 'client-error',
    status: { from: 400, to: 499 },
    kind: 'permanent',
    because:
      '400, 405, 406, 413, 415, 422 and similar: the request is invalid, and a retry does not help',
  },
  {
    name: 'not-kubernetes',
    kind: 'transient',
    because: 'redirects and similar come from a proxy, and do not mean that the request is invalid',
  },
];

/** Classifies the error of an API call. Anything except a KubeError is a bug, and is rethrown. */
export function classifyKubeError(error: unknown): KubeErrorKind {
  return findErrorRow(error).kind;
}

/** The row that matches, for logs and tests. */
export function findErrorRow(error: unknown): ErrorRow {
  if (!(error instanceof KubeError)) throw error;
  const row = errorTable.find((candidate) => matches(candidate, error));
  if (row === undefined) throw new Error('the last row of the error table matches everything');
  return row;
}

function matches(row: ErrorRow, error: KubeError): boolean {
  if (typeof row.status === 'number' && error.status !== row.status) return false;
  if (typeof row.status === 'object') {
    if (error.status < row.status.from || error.status > row.status.to) return false;
  }
  if (row.reason !== undefined && error.reason !== row.reason) return false;
  if (row.message !== undefined && !row.message.test(error.originalMessage)) return false;
  if (row.about !== undefined && error.about !== row.about) return false;
  return true;
}
