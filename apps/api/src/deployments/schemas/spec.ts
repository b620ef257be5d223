/**
 * The JSON Schema of a deployment's spec. @windlass/deployment-model then checks the rules that a
 * schema can't express, such as unique names and fields that exclude each other.
 */
import type { JobCommand } from '@windlass/deployment-model';
import {
  type TArray,
  type TInteger,
  type TOptional,
  type TString,
  type TUnsafe,
  Type,
} from 'typebox';
import { integer, label, oneOf, subdomain, text } from '../../common/http/schemas/primitives.ts';
import { type JsonSchema, mapProperties, podProperties, podSchemas } from './pod.ts';

const closed = { additionalProperties: false } as const;
const portsMax = 64;
const pathLengthMax = 1_024;
const secondsMax = 86_400;
const aliasesMax = 16;
const annotationsMax = 32;
const annotationLengthMax = 4_096;
const volumeClaimsMax = 16;
const filesMax = 32;
const cronJobsMax = 16;
export const replicasSchema = integer('Number of pods.', 0, 1_000);

const protocol = oneOf('Transport protocol; TCP by default.', ['TCP', 'UDP', 'SCTP']);
const portNumber = integer('Port number.', 1, 65_535);

const targetPort = Type.Unsafe<number | string>({
  type: ['integer', 'string'],
  minimum: 1,
  maximum: 65_535,
  description: "The container's port, by number or name. Default: the same port.",
});

function numberOrPercentage(description: string) {
  return Type.Unsafe<number | string>({
    type: ['integer', 'string'],
    minimum: 0,
    maximum: 1_000,
    maxLength: 8,
    pattern: '^[0-9]{1,4}%$',
    'x-form': 'a whole number or a percentage such as 25%',
    description,
  });
}

const strategy = Type.Object(
  {
    type: oneOf('How pods are replaced.', ['RollingUpdate', 'Recreate']),
    maxSurge: Type.Optional(numberOrPercentage('Extra pods during an update (RollingUpdate).')),
    maxUnavailable: Type.Optional(
      numberOrPercentage('Pods that may be missing during an update (RollingUpdate).'),
    ),
  },
  closed,
);

const service = Type.Object(
  {
    type: Type.Optional(oneOf('ClusterIP by default.', ['ClusterIP', 'NodePort', 'LoadBalancer'])),
    ports: Type.Array(
      Type.Object(
        {
          name: Type.Optional(label('Port name; required if there are several ports.')),
          port: portNumber,
          targetPort: Type.Optional(targetPort),
          protocol: Type.Optional(protocol),
          appProtocol: Type.Optional(
            text('A hint for proxies, such as http or kubernetes.io/h2c.', 316, 1),
          ),
        },
        closed,
      ),
      { minItems: 1, maxItems: portsMax },
    ),
  },
  { ...closed, description: 'A Service of the same name in front of the pods.' },
);

const ingress = Type.Object(
  {
    host: subdomain(
      "Host name. The annotation `windlass.dev/hosts` of the team's namespace must allow it.",
    ),
    aliases: Type.Optional(
      Type.Array(subdomain('Host name, with the same rules as `host`.'), {
        description: 'Further hosts, with the same path.',
        maxItems: aliasesMax,
      }),
    ),
    path: Type.Optional(
      Type.String({
        description: 'Matches this path and all below it; / by default.',
        maxLength: pathLengthMax,
        // Controllers copy the path into their configuration, where other characters have a meaning.
        pattern: '^/[-._/A-Za-z0-9]*$',
        'x-form': "a path of letters, digits, '/', '-', '_' and '.', such as /shop",
      }),
    ),
    annotations: Type.Optional(
      Type.Unsafe<Record<string, string>>({
        type: 'object',
        description:
          'For the ingress controller. INGRESS_ANNOTATION_ALLOW_LIST must have their names.',
        maxProperties: annotationsMax,
        additionalProperties: { type: 'string', maxLength: annotationLengthMax },
      }),
    ),
    tlsSecret: Type.Optional(subdomain('A Secret with the certificate for all hosts.')),
  },
  {
    ...closed,
    description: 'An Ingress or HTTPRoute of the same name, for the first port of `service`.',
  },
);

const autoscale = Type.Object(
  {
    min: integer('Minimum number of pods.', 1, 1_000),
    max: integer('Maximum number of pods.', 1, 1_000),
    cpu: integer("Target CPU usage, in percent of the pods' requests.", 1, 1_000),
  },
  { ...closed, description: 'An autoscaler of the same name. Excludes `replicas`.' },
);

const disruptionBudget = Type.Object(
  {
    maxUnavailable: Type.Optional(
      numberOrPercentage('Pods that may be evicted at a time; at least 1.'),
    ),
    minAvailable: Type.Optional(
      numberOrPercentage('Instead: pods that must stay; not all of them.'),
    ),
  },
  { ...closed, description: 'A PodDisruptionBudget of the same name.' },
);

const volumeClaims = Type.Array(
  Type.Object(
    {
      name: label('Name of the claim in its namespace.'),
      size: text('Such as 10Gi. A volume never shrinks.', 32, 1),
      storageClassName: Type.Optional(subdomain("Default: the cluster's default class.")),
      accessMode: Type.Optional(
        oneOf('ReadWriteOnce by default.', ['ReadWriteOnce', 'ReadWriteMany']),
      ),
    },
    closed,
  ),
  {
    maxItems: volumeClaimsMax,
    description:
      "PersistentVolumeClaims for `volumes`, in a team's namespace. They stay, unless you delete the deployment with its data.",
  },
);

export const files = Type.Array(
  Type.Object(
    {
      path: text('Absolute path in the main container.', pathLengthMax, 1),
      content: Type.String({ description: 'The text of the file.' }),
    },
    closed,
  ),
  { maxItems: filesMax, description: 'Read-only text files; at most 64 KiB together.' },
);

const words = (description: string) =>
  Type.Optional(Type.Array(Type.String(), { description, minItems: 1, maxItems: 256 }));

type JobCommandSchemas = {
  readonly command: TOptional<TArray<TString>>;
  readonly args: TOptional<TArray<TString>>;
  readonly resources: TOptional<TUnsafe<NonNullable<JobCommand['resources']>>>;
  readonly timeoutSeconds: TOptional<TInteger>;
};

/** The fields of a release, a job and a run. */
export function jobCommand(timeoutDefault: string, timeoutSecondsMax: number): JobCommandSchemas {
  return {
    command: words("Replaces the main container's command and arguments."),
    args: words("Arguments for `command`, or without it, for the image's ENTRYPOINT."),
    resources: Type.Optional(
      Type.Unsafe<NonNullable<JobCommand['resources']>>({ ...podProperties['resources'] }),
    ),
    timeoutSeconds: Type.Optional(
      integer(
        `Seconds until the command is stopped; ${timeoutDefault} by default.`,
        1,
        timeoutSecondsMax,
      ),
    ),
  };
}

const release = Type.Object(jobCommand('10 minutes', 3_600), {
  ...closed,
  description: 'A command that must succeed before pods with a new image start.',
});

const jobs = Type.Array(
  Type.Object(
    {
      name: label('Name of the job, unique within the deployment.'),
      schedule: text('When it runs, in cron format, such as "0 3 * * *".', 200, 1),
      timeZone: Type.Optional(text('Such as Europe/Berlin; UTC by default.', 64, 1)),
      suspend: Type.Optional(Type.Boolean({ description: 'If true, no new runs start.' })),
      ...jobCommand('one hour', secondsMax),
    },
    closed,
  ),
  {
    maxItems: cronJobsMax,
    description: "Commands that run on a schedule, in the deployment's pod.",
  },
);

/** The fields that users can set. */
export const specProperties: Readonly<Record<string, object>> = {
  ...podProperties,
  replicas: replicasSchema,
  strategy,
  minReadySeconds: integer(
    'Seconds that a new pod must stay ready before it replaces an old one. Default: 15, unless an admin has changed that.',
    0,
    secondsMax,
  ),
  // The maximum turns the deadline off.
  progressDeadlineSeconds: integer(
    'Seconds without progress after which a rollout is Degraded.',
    1,
    2 ** 31 - 1,
  ),
  revisionHistoryLimit: integer('Old replica sets that are kept.', 0, 2 ** 31 - 1),
  service,
  ingress,
  autoscale,
  disruptionBudget,
  preStopSleep: Type.Boolean({
    description: 'With `service`, containers sleep for 5 s before they stop, unless this is false.',
  }),
  defaultReadinessProbe: Type.Boolean({
    description:
      "With `service`, a container without a readiness probe gets one on the Service's first TCP target, unless this is false.",
  }),
  volumeClaims,
  files,
  locks: Type.Boolean({
    description:
      'Connects the main container to the lock manager, also in releases, jobs and runs. Sets LOCKS_ADDRESS, LOCKS_TOKEN_FILE, LOCKS_TENANT, and with TLS, LOCKS_CA_FILE. Keys must start with the namespace and a slash.',
  }),
  createServiceAccount: Type.Boolean({
    description:
      "Creates the account `serviceAccountName` if it is missing. Only in a team's namespace.",
  }),
  release,
  jobs,
};

/** The spec must match this after a PATCH. */
export const mergedSpecSchema = {
  ...closed,
  type: 'object',
  required: ['image', 'replicas'],
  properties: {
    ...specProperties,
    // Only operations set these.
    paused: { type: 'boolean', description: 'The rollout is paused.' },
    restartedAt: { type: 'string', description: 'When a restart was last requested.' },
  },
};

/** A spec in a response. It also keeps the fields that a newer version has stored. */
export const deploymentSpecSchema = {
  $id: 'DeploymentSpec',
  description: 'The spec of a deployment.',
  type: 'object',
  required: mergedSpecSchema.required,
  properties: mergedSpecSchema.properties,
  'x-verbatim': true,
};

/**
 * The members of a JSON merge patch (RFC 7396) for a spec. Each one is optional and can be null, at
 * every level. Lists are replaced as a whole.
 */
export const specPatchProperties = mapProperties(specProperties, toPatchSchema);

function toPatchSchema({ $ref, ...own }: JsonSchema): JsonSchema {
  const target = podSchemas.find(({ $id }) => `${$id}#` === $ref);
  // The spec has the descriptions. Here, they would only make the document longer.
  const { $id: _id, required: _required, description: _text, ...schema } = { ...target, ...own };
  const { type = [], enum: values, properties, additionalProperties } = schema;
  return {
    ...schema,
    type: [type, 'null'].flat(),
    ...(values && { enum: [...values, null] }),
    ...(properties && { properties: mapProperties(properties, toPatchSchema) }),
    ...(typeof additionalProperties === 'object' && {
      additionalProperties: toPatchSchema(additionalProperties),
    }),
  };
}
