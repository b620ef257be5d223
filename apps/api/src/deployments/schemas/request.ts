/** Deployment requests: their bodies, and the response for a row. */
import {
  type DeploymentSpec,
  ingressUrl,
  Operation,
  RequestStatus,
  RequestType,
} from '@windlass/deployment-model';
import { isRejection, revisionCodes } from '@windlass/deployment-model/revision-codes';
import type { RequestRecord } from '@windlass/deployment-store';
import { type Static, Type } from 'typebox';
import type { CallerTeams } from '../../common/http/caller.ts';
import { type Earlier, earlierProperty } from '../../common/http/earlier.ts';
import { pageSchema } from '../../common/http/page.ts';
import { nextSteps } from '../../common/http/schemas/diagnosis.ts';
import { namespaceSchema } from '../../common/http/schemas/parameters.ts';
import {
  codeOf,
  nullableText,
  nullableTimestamp,
  oneOf,
  qualifiedName,
  reference,
  teamSchema,
  timestamp,
} from '../../common/http/schemas/primitives.ts';
import { revisionErrorSchema, warningsSchema } from './findings.ts';
import { dataWarningSchema } from './release.ts';
import { specPatchProperties, specProperties } from './spec.ts';

export const identifierSchema = qualifiedName(
  'A name that is unique among all users, such as web, or name.namespace, such as web.shop. In both cases, the Deployment in Kubernetes is called web.',
);

export type PutBody = Omit<DeploymentSpec, 'paused' | 'replicas' | 'restartedAt'> & {
  readonly namespace?: string;
  readonly replicas?: number;
};
export type CreateBody = PutBody & { readonly identifier: string };

const createBodySchema = {
  $id: 'CreateDeploymentRequest',
  type: 'object',
  additionalProperties: false,
  required: ['identifier', 'image'],
  properties: { identifier: identifierSchema, namespace: namespaceSchema, ...specProperties },
  description: 'A new deployment. Defaults: the configured namespace, and 1 replica.',
  examples: [
    { identifier: 'web', image: 'nginx:1.27' },
    {
      identifier: 'shop',
      image: 'ghcr.io/acme/shop:2.4.1',
      namespace: 'shop',
      replicas: 3,
      ports: [{ name: 'http', containerPort: 8080 }],
      env: [
        { name: 'LOG_LEVEL', value: 'info' },
        { name: 'DB_PASSWORD', secretKeyRef: { name: 'shop-db', key: 'password' } },
      ],
      resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '256Mi' } },
      readinessProbe: { httpGet: { path: '/ready', port: 'http' }, periodSeconds: 5 },
      service: { ports: [{ port: 80, targetPort: 'http' }] },
    },
  ],
};

export const createBodyReference = reference<CreateBody>('CreateDeploymentRequest');

export const putBodySchema = {
  $id: 'PutDeploymentRequest',
  type: 'object',
  additionalProperties: false,
  required: ['image'],
  properties: { namespace: namespaceSchema, ...specProperties, earlier: earlierProperty },
  description:
    'The desired state of a deployment. Without namespace or replicas, an existing one keeps its own, and a new one gets the configured namespace and 1 replica, or `autoscale.min`.',
  examples: [{ image: 'nginx:1.27', replicas: 2 }],
  'x-verbatim': true,
};

export const putBodyReference = reference<PutBody & { readonly earlier?: Earlier }>(
  'PutDeploymentRequest',
);

export type PatchBody = Readonly<Record<string, unknown>>;
const patchBodySchema = Type.Unsafe<PatchBody>({
  $id: 'PatchDeploymentRequest',
  type: 'object',
  additionalProperties: false,
  minProperties: 1,
  description:
    'A JSON merge patch (RFC 7396) of the spec: null removes a field, and lists are replaced as a whole. You can repeat identifier and namespace, but not change them.',
  properties: { identifier: identifierSchema, namespace: namespaceSchema, ...specPatchProperties },
  examples: [{ image: 'nginx:1.28' }, { replicas: 3, env: null }],
});

export const patchBodyReference = reference<PatchBody>('PatchDeploymentRequest');

/** The result of a wait. */
export const WaitOutcome = {
  /** `wait=applied`: the request has the status SUCCESS. `wait=rollout`: the pods work, but there is minor drift. */
  Applied: 'applied',
  /** The request has the status FAILURE. */
  Failed: 'failed',
  /** `wait=rollout`: the health that the deployment settled on. */
  Healthy: 'healthy',
  Degraded: 'degraded',
  Suspended: 'suspended',
  /** The pods work, but an object that they or their requests need is missing or was changed. */
  Drifted: 'drifted',
  /** The deployment has 0 replicas, so nothing shows whether the change works. */
  Unverified: 'unverified',
  /** The deployment was deleted, as requested. */
  Deleted: 'deleted',
  /** A later revision, or an edit in the cluster, has replaced this revision. */
  Superseded: 'superseded',
  /** Timed out. The request continues. */
  Timeout: 'timeout',
  /** The server is shutting down. The request continues. */
  Interrupted: 'interrupted',
} as const;
export type WaitOutcome = (typeof WaitOutcome)[keyof typeof WaitOutcome];

const rejections = Object.keys(revisionCodes).filter(isRejection);
const codeDescription = `Only with the outcome \`failed\`: why the awaited revision has failed. Later versions can add codes. These codes are rejections of valid input: ${rejections.join(', ')}.`;

const requestSchema = Type.Object(
  {
    id: Type.String({ format: 'uuid', description: 'Generated by the server.' }),
    requestId: Type.String({ description: 'The X-Request-ID with which it was created.' }),
    userId: Type.String({ description: 'The user who created it.' }),
    identifier: Type.String({ description: 'Name of the deployment.' }),
    namespace: Type.String({ description: 'Kubernetes namespace.' }),
    team: teamSchema,
    type: oneOf('The type of the newest revision.', Object.values(RequestType)),
    operation: oneOf('The operation of the newest revision.', Object.values(Operation)),
    status: oneOf(
      'CREATED: accepted. SUCCESS: applied to the cluster. FAILURE: failed, see `error`.',
      Object.values(RequestStatus),
    ),
    revision: Type.Integer({ description: 'Increases by one with every change.' }),
    spec: reference<DeploymentSpec>('DeploymentSpec'),
    url: nullableText('The address of the `ingress` in the spec; null if it has none.'),
    error: revisionErrorSchema('Why it failed; null: it did not fail.'),
    deadLettered: Type.Boolean({ description: 'True if it failed and is in the dead letters.' }),
    attempts: Type.Integer({ description: 'Attempts to apply the newest revision.' }),
    createdAt: timestamp('When it was created.'),
    updatedAt: timestamp('When it last changed.'),
    completedAt: nullableTimestamp('When the newest revision finished; null until then.'),
    dataWarning: Type.Optional(dataWarningSchema),
    waited: Type.Optional(
      Type.Object(
        {
          outcome: oneOf('The result of the wait.', Object.values(WaitOutcome)),
          code: Type.Optional(codeOf<string>(codeDescription, revisionCodes)),
          health: Type.Optional(Type.String({ description: "The deployment's health, if known." })),
          reason: Type.Optional(Type.String({ description: 'Why it has that health.' })),
          message: Type.Optional(Type.String({ description: 'The reason as text.' })),
          next: Type.Optional(nextSteps),
          warnings: Type.Optional(warningsSchema('The warnings of the revision, if it has any.')),
        },
        { description: 'Only with ?wait.' },
      ),
    ),
  },
  {
    $id: 'DeploymentRequest',
    description: 'A deployment request.',
    examples: [
      {
        id: '01930f0e-8c5a-7d2b-9d6e-0a4f5b1c2d3e',
        requestId: 'create-web-1',
        userId: 'alice',
        identifier: 'web',
        namespace: 'default',
        team: null,
        type: 'CREATE',
        operation: 'CREATE',
        status: 'CREATED',
        revision: 1,
        spec: { image: 'nginx:1.27', replicas: 1 },
        url: null,
        error: null,
        deadLettered: false,
        attempts: 0,
        createdAt: '2026-01-05T10:00:00.000Z',
        updatedAt: '2026-01-05T10:00:00.000Z',
        completedAt: null,
      },
    ],
  },
);
type DeploymentRequest = Static<typeof requestSchema>;
export type Waited = NonNullable<DeploymentRequest['waited']>;

const requestListSchema = pageSchema<DeploymentRequest>(
  'DeploymentRequestList',
  'DeploymentRequest',
);

export function presentRequest(record: RequestRecord, teams: CallerTeams): DeploymentRequest {
  return {
    id: record.id,
    requestId: record.idempotencyKey,
    userId: record.userId,
    identifier: record.identifier,
    namespace: record.namespace,
    team: teams.findTeam(record.namespace),
    type: record.type,
    operation: record.operation,
    status: record.status,
    revision: record.revision,
    spec: record.spec,
    url: ingressUrl(record.spec.ingress),
    error: record.error,
    deadLettered: record.deadLettered,
    attempts: record.attempts,
    createdAt: record.createdAt.toISOString(),
    updatedAt: record.updatedAt.toISOString(),
    completedAt: record.completedAt?.toISOString() ?? null,
  };
}

export const requestSchemas = [
  createBodySchema,
  putBodySchema,
  patchBodySchema,
  requestSchema,
  requestListSchema,
];
