/** The body and the responses of the endpoints for files. */
import {
  documentStates,
  fileStates,
  type Prerequisite,
  waitReasons,
} from '@windlass/deployment-model';
import { type Static, Type } from 'typebox';
import { problemSchema } from '../common/http/dry-run.ts';
import { nextSteps } from '../common/http/schemas/diagnosis.ts';
import { timeoutSecondsSchema } from '../common/http/schemas/parameters.ts';
import {
  codeOf,
  idempotencyKey,
  nullableText,
  nullableTimestamp,
  oneOf,
  qualifiedName,
  reference,
  text,
  timestamp,
} from '../common/http/schemas/primitives.ts';
import type { DatabaseDryRun, DatabaseWithOperations } from '../databases/schemas/put.ts';
import { warningsSchema as databaseWarnings } from '../databases/schemas/warnings.ts';
import type { DryRun } from '../deployments/schemas/dry-run.ts';
import { warningsSchema } from '../deployments/schemas/findings.ts';
import { changeQuery } from '../deployments/schemas/parameters.ts';
import type { DeploymentRequest } from '../deployments/schemas/request.ts';
import { fileLimits } from './limits.ts';

const closed = { additionalProperties: false } as const;
const { documentsMax } = fileLimits;
const kind = oneOf('What the document describes.', ['deployment', 'database']);

export const dependsOnSchema = Type.Array(qualifiedName('A deployment or database of the file.'), {
  description:
    'The documents that must be healthy before this deployment changes. They must be applied together with it.',
  maxItems: 100,
});

const source = (description: string) => text(description, 1_000, 1);

const documentSchema = Type.Object(
  {
    kind,
    name: qualifiedName('As in the path of its PUT.'),
    body: Type.Unsafe<Readonly<Record<string, unknown>>>({
      type: 'object',
      additionalProperties: true,
      description: 'As in its PUT: a PutDeploymentRequest or a PutDatabase.',
    }),
    dependsOn: Type.Optional(dependsOnSchema),
    source: Type.Optional(
      source('A stable name for the file that has it, such as `shop/deploy/web.yaml`.'),
    ),
  },
  closed,
);

const fileBodySchema = Type.Object(
  {
    documents: Type.Array(documentSchema, { minItems: 1, maxItems: documentsMax }),
    sources: Type.Optional(
      Type.Array(source('A `source`. With a final slash, all those directly in that folder.'), {
        description:
          'The sources whose documents are all in this request. Their other deployments are `leftovers`. Default: those of the documents.',
        maxItems: documentsMax * 2,
      }),
    ),
    allowUnchecked: Type.Optional(
      Type.Boolean({ description: "Accepts the file even if the cluster can't check it now." }),
    ),
    runJobs: Type.Optional(
      Type.Boolean({
        description:
          'In a preview: whether cron jobs run, in this and all later changes. Default: as before, and false in a new preview.',
      }),
    ),
    assumeDeleted: Type.Optional(
      Type.Array(qualifiedName('A deployment that you may delete.'), {
        description: 'Only with dryRun: their hosts and their part of the quotas count as free.',
        maxItems: documentsMax,
      }),
    ),
  },
  {
    ...closed,
    $id: 'ApplyFile',
    description: 'Deployments and databases that are released together.',
    examples: [
      {
        documents: [
          { kind: 'deployment', name: 'api', body: { image: 'shop/api:2.4' } },
          { kind: 'deployment', name: 'web', body: { image: 'shop/web:2.4' }, dependsOn: ['api'] },
        ],
      },
    ],
  },
);
export type FileBody = Static<typeof fileBodySchema>;
export const fileBodyReference = reference<FileBody>('ApplyFile');

const { acceptRisk, dryRun } = changeQuery.properties;
export const applyQuery = Type.Object({ acceptRisk, dryRun }, closed);

export const fileParams = Type.Object({
  id: idempotencyKey('The ID of a file, or the X-Request-ID that you sent.'),
});

export const fileWaitQuery = Type.Object(
  {
    wait: Type.Optional(
      oneOf('Delays the response while the state is `progressing`.', ['rollout']),
    ),
    timeoutSeconds: timeoutSecondsSchema,
  },
  closed,
);

const index = Type.Integer({ description: 'The position of the document in the request, from 0.' });
const name = Type.String({ description: 'As it is stored: `web` or `web.shop`.' });

const prerequisiteSchema = Type.Object(
  {
    index,
    kind,
    name,
    until: oneOf('healthy includes a deployment without replicas, and a degraded database.', [
      'applied',
      'healthy',
    ]),
    reason: codeOf<Prerequisite['reason']>('Later versions may add reasons.', waitReasons),
  },
  { $id: 'Prerequisite', description: 'Another document of the file that a deployment waits for.' },
);

const leftoverSchema = Type.Object(
  {
    name,
    namespace: Type.String(),
    source: Type.String({ description: 'Where it was last applied from.' }),
    next: nextSteps,
  },
  {
    $id: 'Leftover',
    description:
      'A deployment that an earlier apply of the same source had, and this one lacks. It keeps running.',
  },
);

const documentProperties = {
  index,
  kind,
  name,
  namespace: Type.String(),
  changed: Type.Boolean({
    description: 'Whether the file adds a revision, an operation or a setting.',
  }),
  waitsFor: Type.Array(reference<Prerequisite>('Prerequisite')),
  warnings: Type.Array(Type.Union([warningsSchema('').items, databaseWarnings.items]), {
    description: "Problems that don't stop the change.",
  }),
  suspendedJobs: Type.Optional(
    Type.Array(Type.String(), { description: 'The cron jobs that its preview suspends.' }),
  ),
};

const fileProperties = {
  checked: Type.Boolean({ description: 'False if the cluster was unavailable for the check.' }),
  leftovers: Type.Array(reference<Static<typeof leftoverSchema>>('Leftover')),
};

const inOrder = {
  description: 'Databases first, and then deployments in the order of their waits.',
};

const fileDryRunSchema = Type.Object(
  {
    valid: Type.Boolean({ description: 'True if no document has a problem.' }),
    ...fileProperties,
    documents: Type.Array(
      Type.Object({
        ...documentProperties,
        isNew: Type.Boolean({ description: 'Whether it would be created.' }),
        isPaused: Type.Boolean({ description: 'If so, no pod would run the change.' }),
        message: Type.String({
          description: 'What it would wait for, for people. Otherwise empty.',
        }),
        problems: Type.Array(problemSchema),
        result: Type.Union(
          [reference<DryRun>('DryRun'), reference<DatabaseDryRun>('DatabaseDryRun'), Type.Null()],
          { description: "That of its PUT. Null if it is rejected, or wasn't checked." },
        ),
      }),
      inOrder,
    ),
  },
  {
    $id: 'FileDryRun',
    description: 'The result of a dry run. Nothing was changed.',
    'x-verbatim': true,
  },
);
export type FileDryRun = Static<typeof fileDryRunSchema>;

const versionsSchema = Type.Object(
  {
    revision: Type.Integer({ description: "The revision that has the document's spec." }),
    appliedRevision: Type.Union([Type.Integer(), Type.Null()], {
      description: 'The revision that was applied last. Null if none was.',
    }),
    appliedImage: nullableText('The image of that revision.'),
    earlierRevision: Type.Union([Type.Integer(), Type.Null()], {
      description:
        'The revision that undoes the file, and any unsuccessful files just before it. Null if the deployment is new or unchanged, or a later file has it.',
    }),
    isInLaterFile: Type.Boolean({ description: 'Whether a later file has this deployment too.' }),
  },
  { description: 'Only for a deployment.' },
);

const fileSchema = Type.Object(
  {
    id: Type.String({ format: 'uuid' }),
    requestId: Type.String({ description: 'The X-Request-ID with which it was accepted.' }),
    userId: Type.String(),
    state: oneOf(
      'As it is now. succeeded: all documents are `done`. failed: one has `failed`, and those that do not wait for it continue.',
      fileStates,
    ),
    createdAt: timestamp('When it was accepted.'),
    succeededAt: nullableTimestamp('When it first succeeded.'),
    ...fileProperties,
    documents: Type.Array(
      Type.Object({
        ...documentProperties,
        state: codeOf<keyof typeof documentStates>('As it is now.', documentStates),
        message: Type.String({ description: 'Its progress, for people. Its wording can change.' }),
        versions: Type.Optional(versionsSchema),
        failedOperation: Type.Optional(
          Type.String({ description: "The ID of the database's operation that has failed." }),
        ),
        result: Type.Union(
          [
            reference<DeploymentRequest>('DeploymentRequest'),
            reference<DatabaseWithOperations>('DatabaseWithOperations'),
          ],
          {
            description:
              'That of its PUT, as it is now. A request has `waited` once it has an outcome.',
          },
        ),
      }),
      inOrder,
    ),
  },
  { $id: 'AppliedFile', description: 'An accepted file, and its progress.', 'x-verbatim': true },
);
export type FileResponse = Static<typeof fileSchema>;

export const fileSchemas = [
  fileBodySchema,
  prerequisiteSchema,
  leftoverSchema,
  fileDryRunSchema,
  fileSchema,
];
