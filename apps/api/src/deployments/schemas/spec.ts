/**
 * The JSON Schema of a deployment's spec. @windlass/deployment-model then checks the rules that a
 * schema can't express, such as unique names and fields that exclude each other.
 */
import { Type } from 'typebox';
import { integer, label, oneOf, subdomain } from '../../http/schemas/primitives.ts';
import { type JsonSchema, mapProperties, podProperties, podSchemas } from './pod.ts';

const closed = { additionalProperties: false } as const;
const portsMax = 64;
const pathLengthMax = 1_024;
const secondsMax = 86_400;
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
    path: Type.Optional(
      Type.String({
        description: 'Matches this path and all below it; / by default.',
        maxLength: pathLengthMax,
        // Controllers copy the path into their configuration, where other characters have a meaning.
        pattern: '^/[-._/A-Za-z0-9]*$',
        'x-form': "a path of letters, digits, '/', '-', '_' and '.', such as /shop",
      }),
    ),
  },
  { ...closed, description: 'An Ingress of the same name, for the first port of `service`.' },
);

/** The fields that users can set. */
export const specProperties: Readonly<Record<string, object>> = {
  ...podProperties,
  replicas: replicasSchema,
  strategy,
  minReadySeconds: integer(
    'Seconds that a pod must be ready before it counts as available.',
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
