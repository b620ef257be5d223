import { describe, expect, it } from 'vitest';
import { classifyKubeError, errorTable, findErrorRow, type KubeErrorKind } from './error-table.ts';
import {
  errorFromResponse,
  errorWithoutResponse,
  type KubeError,
  NoResponse,
} from './kube-error.ts';

const subject = { verb: 'apply', resource: 'deployments', kind: 'Deployment', target: 'a/web' };

type StatusFields = {
  readonly reason?: string;
  readonly message?: string;
  readonly details?: object;
};

/** A response of the API server. */
function response(code: number, fields: StatusFields = {}): KubeError {
  const status = { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, ...fields };
  return errorFromResponse(subject, code, {}, JSON.stringify(status));
}

/** A response of a proxy or load balancer. */
function page(code: number, body = '<html>gateway</html>'): KubeError {
  return errorFromResponse(subject, code, {}, body);
}

function noResponse(reason: NoResponse, code?: string): KubeError {
  const cause = code === undefined ? undefined : Object.assign(new Error('socket'), { code });
  return errorWithoutResponse(subject, reason, 'nothing', cause);
}

const about = (kind: string, name = 'web') => ({ details: { name, kind } });

/** Row, situation, error, and the expected kind. Every row has at least one case. */
const cases: readonly (readonly [string, string, KubeError, KubeErrorKind])[] = [
  ['aborted', 'the caller stopped it', noResponse(NoResponse.Aborted), 'transient'],
  [
    'response-too-large',
    'a response over the limit',
    noResponse(NoResponse.ResponseTooLarge),
    'permanent',
  ],
  ['no-response', 'the deadline', noResponse(NoResponse.DeadlineExceeded), 'transient'],
  ['no-response', 'truncated JSON', noResponse(NoResponse.MalformedResponse), 'transient'],
  ['no-response', 'an older list', noResponse(NoResponse.StaleResponse), 'transient'],
  ['no-response', 'a plugin that failed', noResponse(NoResponse.CredentialsFailed), 'transient'],
  ...[
    'ECONNREFUSED',
    'ECONNRESET',
    'EPIPE',
    'ETIMEDOUT',
    'EHOSTUNREACH',
    'ENOTFOUND',
    'EAI_AGAIN',
    'EPROTO',
    'CERT_HAS_EXPIRED',
    'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  ].map(
    (code) =>
      ['no-response', code, noResponse(NoResponse.ConnectionFailed, code), 'transient'] as const,
  ),
  ['unauthenticated', '401', response(401, { reason: 'Unauthorized' }), 'transient'],
  [
    'admission-warming-up',
    'an API server that just started',
    response(403, {
      reason: 'Forbidden',
      message: 'deployments.apps "web" is forbidden: not yet ready to handle request',
    }),
    'transient',
  ],
  [
    'quota-warming-up',
    'a quota without a status',
    response(403, {
      reason: 'Forbidden',
      message:
        'deployments.apps "web" is forbidden: status unknown for quota: q, resources: count/deployments.apps',
    }),
    'transient',
  ],
  [
    'rbac-warming-up',
    'a binding before its role',
    response(403, {
      reason: 'Forbidden',
      message:
        'deployments.apps "web" is forbidden: User "w" cannot patch resource "deployments" in API group "apps" in the namespace "a": RBAC: clusterrole.rbac.authorization.k8s.io "w" not found',
    }),
    'transient',
  ],
  ['forbidden', 'no permission', response(403, { reason: 'Forbidden' }), 'permanent'],
  [
    'forbidden',
    'over quota',
    response(403, {
      reason: 'Forbidden',
      message: 'deployments.apps "web" is forbidden: exceeded quota: q, requested: count=1',
    }),
    'permanent',
  ],
  [
    'forbidden',
    'a terminating namespace',
    response(403, {
      reason: 'Forbidden',
      message:
        'deployments.apps "web" is forbidden: unable to create new content in namespace a because it is being terminated',
    }),
    'permanent',
  ],
  [
    'object-not-found',
    'no such object',
    response(404, { reason: 'NotFound', ...about('deployments') }),
    'not-found',
  ],
  [
    'something-else-not-found',
    'no such namespace',
    response(404, { reason: 'NotFound', ...about('namespaces', 'a') }),
    'permanent',
  ],
  ['path-not-found', 'no such resource', page(404, '404 page not found\n'), 'transient'],
  ['path-not-found', "a proxy's page", page(404), 'transient'],
  [
    'already-exists',
    'a POST of an existing object',
    response(409, { reason: 'AlreadyExists', ...about('deployments') }),
    'already-exists',
  ],
  [
    'conflict-about-something-else',
    'a race for one quota',
    response(409, { reason: 'Conflict', ...about('resourcequotas', 'q') }),
    'transient',
  ],
  [
    'conflict',
    'a stale version',
    response(409, { reason: 'Conflict', ...about('deployments') }),
    'conflict',
  ],
  [
    'conflict',
    'a precondition, which names the kind instead of the resource',
    response(409, { reason: 'Conflict', ...about('Deployment') }),
    'conflict',
  ],
  [
    'conflict',
    'fields of another manager, which names nothing',
    response(409, {
      reason: 'Conflict',
      details: { causes: [{ reason: 'FieldManagerConflict' }] },
    }),
    'conflict',
  ],
  ['gone', 'an expired continue token', response(410, { reason: 'Expired' }), 'gone'],
  ['gone', 'a compacted version', response(410, { reason: 'Gone' }), 'gone'],
  ['request-timeout', '408', page(408), 'transient'],
  ['too-early', '425', page(425), 'transient'],
  ['too-many-requests', '429', response(429, { reason: 'TooManyRequests' }), 'transient'],
  [
    'too-large-for-etcd',
    "etcd's limit on a request",
    response(500, { message: 'etcdserver: request is too large' }),
    'permanent',
  ],
  [
    'too-large-for-etcd',
    "gRPC's limit on a message",
    response(500, {
      message:
        'rpc error: code = ResourceExhausted desc = trying to send message larger than max (3000000 vs. 2097152)',
    }),
    'permanent',
  ],
  [
    'unknown-field-in-apply',
    'a field that the schema lacks',
    response(500, {
      message:
        'failed to create typed patch object (a/web; apps/v1, Kind=Deployment): .nope: field not declared in schema',
    }),
    'permanent',
  ],
  [
    'webhook-failed',
    'a webhook is down',
    response(500, {
      reason: 'InternalError',
      message: 'Internal error occurred: failed calling webhook "w.example": connection refused',
    }),
    'transient',
  ],
  ['server-error', '500', response(500, { reason: 'InternalError' }), 'transient'],
  [
    'server-error',
    'no leader',
    response(500, { message: 'etcdserver: leader changed' }),
    'transient',
  ],
  [
    'server-error',
    'a slow etcd',
    response(500, { message: 'etcdserver: request timed out' }),
    'transient',
  ],
  ['server-error', '502', page(502), 'transient'],
  ['server-error', '503', response(503, { reason: 'ServiceUnavailable' }), 'transient'],
  ['server-error', '504', response(504, { reason: 'Timeout' }), 'transient'],
  ...[400, 405, 406, 413, 415, 422].map(
    (code) => ['client-error', String(code), response(code), 'permanent'] as const,
  ),
  ['not-kubernetes', 'a redirect to a login', page(302), 'transient'],
];

describe('the error table', () => {
  it.each(cases)('%s: %s', (name, _case, error, kind) => {
    expect(findErrorRow(error).name).toBe(name);
    expect(classifyKubeError(error)).toBe(kind);
  });

  it('has a case for every row, and no duplicate row names', () => {
    const names = errorTable.map((row) => row.name);
    expect(new Set(cases.map(([name]) => name))).toEqual(new Set(names));
    expect(new Set(names).size).toBe(names.length);
  });

  it('ends with a row that matches everything', () => {
    const { name: _name, kind: _kind, because: _because, ...conditions } = errorTable.at(-1) ?? {};
    expect(conditions).toEqual({});
  });

  it('rethrows other errors', () => {
    const bug = new TypeError('undefined is not a function');
    expect(() => classifyKubeError(bug)).toThrow(bug);
  });

  it("keeps Kubernetes' own message, causes and Retry-After", () => {
    const body = JSON.stringify({
      kind: 'Status',
      code: 422,
      reason: 'Invalid',
      message: 'Deployment.apps "web" is invalid: spec.replicas',
      details: {
        name: 'web',
        kind: 'Deployment',
        causes: [{ field: 'spec.replicas', reason: 'FieldValueInvalid', message: 'must be >= 0' }],
      },
    });
    const error = errorFromResponse(subject, 422, { 'retry-after': '3' }, body);
    expect(error).toMatchObject({
      status: 422,
      reason: 'Invalid',
      message: 'Deployment.apps "web" is invalid: spec.replicas',
      causes: [{ field: 'spec.replicas', reason: 'FieldValueInvalid', message: 'must be >= 0' }],
      retryAfterMs: 3_000,
      about: 'object',
      operation: 'apply deployments a/web',
    });
  });

  it('limits the size of errors', () => {
    expect(page(500, 'x'.repeat(100_000)).message.length).toBe(2_048);
    const causes = Array.from({ length: 1_000 }, () => ({ message: 'bad' }));
    expect(response(422, { details: { causes } }).causes.length).toBe(32);
  });

  it.each([
    ['Retry-After in the Status', response(429, { details: { retryAfterSeconds: 2 } }), 2_000],
    ['none', response(429), null],
    [
      'a date, which Kubernetes never sends',
      errorFromResponse(subject, 429, { 'retry-after': 'Wed, 21 Oct 2026 07:28:00 GMT' }, ''),
      null,
    ],
  ])('reads %s', (_case, error, retryAfterMs) => {
    expect(error.retryAfterMs).toBe(retryAfterMs);
  });
});

it.each([
  ['secrets', 'set rbac.secrets=true'],
  ['clusters', 'check rbac.databases and rbac.namespaces'],
])('names the chart value that grants access to %s', (resource, advice) => {
  const message = `${resource} is forbidden: User "api" cannot create resource "${resource}"`;
  expect(response(403, { reason: 'Forbidden', message }).message).toContain(advice);
});
