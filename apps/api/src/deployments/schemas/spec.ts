/**
 * The JSON Schema of a deployment's spec. @windlass/deployment-model then checks the rules that a
 * schema can't express, such as unique names and fields that exclude each other.
 */
import type { DeploymentSpec } from '@windlass/deployment-model';
import { type TSchema, Type } from 'typebox';
import { integer, label, oneOf, subdomain, text } from '../../http/schemas/primitives.ts';
import {
  closed,
  commandLine,
  containerProperties,
  imageSchema,
  initContainer,
  pathLengthMax,
  securityContext,
  valueLengthMax,
  volume,
  volumesMax,
} from './container.ts';

/** Limits of the lists: enough for one container, and small enough to keep requests small. */
const portsMax = 64;
const membersMax = 64;
const pullSecretsMax = 16;
const initContainersMax = 16;
const tolerationsMax = 32;
/** A prefix of 253 characters, a slash, and a name of 63. */
const qualifiedNameLengthMax = 317;
const secondsMax = 86_400;
export const replicasSchema = integer('Number of pods.', 0, 1_000);

const protocol = oneOf('Transport protocol; TCP by default.', ['TCP', 'UDP', 'SCTP']);
const portNumber = integer('Port number.', 1, 65_535);
const portNamePattern = '^[a-z0-9-]+$';
const portNameForm = "lowercase letters, digits and '-', such as http";
const portName = Type.String({
  description: 'Port name, unique within its list.',
  minLength: 1,
  maxLength: 15,
  pattern: portNamePattern,
  'x-form': portNameForm,
});

function portNumberOrName(description: string) {
  return Type.Unsafe<number | string>({
    type: ['integer', 'string'],
    minimum: 1,
    maximum: 65_535,
    minLength: 1,
    maxLength: 15,
    pattern: portNamePattern,
    'x-form': portNameForm,
    description,
  });
}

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

const probe = (description: string) =>
  Type.Object(
    {
      httpGet: Type.Optional(
        Type.Object(
          {
            path: Type.Optional(text('Path; / by default.', pathLengthMax)),
            port: portNumberOrName('Port, by number or name.'),
            scheme: Type.Optional(oneOf('HTTP by default.', ['HTTP', 'HTTPS'])),
          },
          closed,
        ),
      ),
      tcpSocket: Type.Optional(
        Type.Object({ port: portNumberOrName('Port, by number or name.') }, closed),
      ),
      grpc: Type.Optional(
        Type.Object(
          {
            port: portNumber,
            service: Type.Optional(text('Name of the gRPC service to check.', 253)),
          },
          closed,
        ),
      ),
      exec: Type.Optional(Type.Object({ command: commandLine('Command to run.', 1) }, closed)),
      initialDelaySeconds: Type.Optional(integer('Seconds before the first check.', 0, secondsMax)),
      periodSeconds: Type.Optional(integer('Seconds between checks.', 1, secondsMax)),
      timeoutSeconds: Type.Optional(integer('Timeout of a check, in seconds.', 1, secondsMax)),
      successThreshold: Type.Optional(
        integer('Successes in a row until the probe succeeds.', 1, 1_000),
      ),
      failureThreshold: Type.Optional(
        integer('Failures in a row until the probe fails.', 1, 1_000),
      ),
    },
    { ...closed, description: `${description} Exactly one of httpGet, tcpSocket, grpc and exec.` },
  );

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
          targetPort: Type.Optional(
            portNumberOrName("The container's port. Default: the same port."),
          ),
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

const toleration = Type.Object(
  {
    key: Type.Optional(text('Key of the taint.', qualifiedNameLengthMax, 1)),
    operator: Type.Optional(oneOf('Equal by default. Exists: any value.', ['Equal', 'Exists'])),
    value: Type.Optional(text('Value of the taint.', 63)),
    effect: Type.Optional(
      oneOf('Default: all effects.', ['NoSchedule', 'PreferNoSchedule', 'NoExecute']),
    ),
    tolerationSeconds: Type.Optional(
      integer('Seconds until the pod is evicted (NoExecute). Default: never.', 0, secondsMax),
    ),
  },
  closed,
);

function textMap(description: string, maxLength: number) {
  return Type.Unsafe<Record<string, string>>({
    type: 'object',
    description,
    maxProperties: membersMax,
    additionalProperties: text('Value.', maxLength),
  });
}

/** The fields that users can set, except image and replicas, which the bodies define themselves. */
export const specProperties = {
  ports: Type.Optional(
    Type.Array(
      Type.Object(
        {
          name: Type.Optional(portName),
          containerPort: portNumber,
          protocol: Type.Optional(protocol),
          hostPort: Type.Optional(portNumber),
        },
        closed,
      ),
      { maxItems: portsMax, description: 'Ports that the container listens on.' },
    ),
  ),
  ...containerProperties,
  livenessProbe: Type.Optional(probe('Restarts the container when it fails.')),
  readinessProbe: Type.Optional(probe('Sends no traffic to the pod while it fails.')),
  startupProbe: Type.Optional(probe('Delays the other probes until it succeeds.')),
  labels: Type.Optional(textMap('Labels of the deployment and its pods.', 63)),
  annotations: Type.Optional(
    textMap('Annotations of the deployment and its pods.', valueLengthMax),
  ),
  volumes: Type.Optional(
    Type.Array(volume, { maxItems: volumesMax, description: 'Volumes and their mounts.' }),
  ),
  initContainers: Type.Optional(
    Type.Array(initContainer, {
      maxItems: initContainersMax,
      description: 'Containers that run to completion, in this order, before the main one starts.',
    }),
  ),
  nodeSelector: Type.Optional(textMap('Labels that a node must have to run the pods.', 63)),
  tolerations: Type.Optional(
    Type.Array(toleration, {
      maxItems: tolerationsMax,
      description: 'Taints of nodes that the pods accept. Never those of the control plane.',
    }),
  ),
  serviceAccountName: Type.Optional(subdomain('Service account that the pods run as.')),
  imagePullSecrets: Type.Optional(
    Type.Array(subdomain('Name of a Secret.'), {
      maxItems: pullSecretsMax,
      description: 'Secrets for pulling the image.',
    }),
  ),
  securityContext: Type.Optional(securityContext),
  strategy: Type.Optional(strategy),
  minReadySeconds: Type.Optional(
    integer('Seconds that a pod must be ready before it counts as available.', 0, secondsMax),
  ),
  progressDeadlineSeconds: Type.Optional(
    integer('Seconds without progress after which a rollout is Degraded.', 1, secondsMax),
  ),
  revisionHistoryLimit: Type.Optional(integer('Old replica sets that are kept.', 0, 100)),
  terminationGracePeriodSeconds: Type.Optional(
    integer('Seconds that a pod has to shut down.', 0, secondsMax),
  ),
  service: Type.Optional(service),
  ingress: Type.Optional(ingress),
};

/** All fields that users can set. The type check fails if one of DeploymentSpec is missing here. */
const writableProperties = {
  image: imageSchema,
  replicas: replicasSchema,
  ...specProperties,
} satisfies Partial<Record<keyof DeploymentSpec, TSchema>>;

/** Only operations set these. */
const operatedProperties = {
  paused: Type.Optional(Type.Boolean({ description: 'The rollout is paused.' })),
  restartedAt: Type.Optional(Type.String({ description: 'When a restart was last requested.' })),
};

/** A spec in a response. */
export const deploymentSpecSchema = Type.Unsafe<DeploymentSpec>(
  Type.Object(
    { ...writableProperties, ...operatedProperties },
    { $id: 'DeploymentSpec', description: 'The spec of a deployment.' },
  ),
);

/** The spec must match this after a PATCH. */
export const mergedSpecSchema = Type.Object(
  { ...writableProperties, ...operatedProperties },
  closed,
);

type Members = Readonly<Record<string, JsonSchema>>;
type JsonSchema = {
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly properties?: Members;
  readonly additionalProperties?: boolean | JsonSchema;
  readonly required?: readonly string[];
};

/**
 * The members of a JSON merge patch (RFC 7396) for a spec. Each one is optional and can be null, at
 * every level. Lists are replaced as a whole.
 */
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- TypeBox's schemas are JSON Schema
export const specPatchProperties = mapMembers(writableProperties as unknown as Members);

function mapMembers(properties: Members): Record<string, JsonSchema> {
  return Object.fromEntries(
    Object.entries(properties).map(([name, schema]) => [name, nullable(schema)]),
  );
}

function nullable(schema: JsonSchema): JsonSchema {
  const { required: _required, ...rest } = schema;
  const types = typeof schema.type === 'string' ? [schema.type] : (schema.type ?? []);
  return {
    ...rest,
    type: [...types, 'null'],
    ...(schema.enum === undefined ? {} : { enum: [...schema.enum, null] }),
    ...(schema.properties === undefined ? {} : { properties: mapMembers(schema.properties) }),
    ...(typeof schema.additionalProperties === 'object'
      ? { additionalProperties: nullable(schema.additionalProperties) }
      : {}),
  };
}
