/** The parts of the spec's JSON Schema that describe a container: the main one, or an init container. */
import { databaseKeys } from '@windlass/deployment-model';
import { Type } from 'typebox';
import { integer, label, oneOf, subdomain, text } from '../../http/schemas/primitives.ts';

/** Limits of the lists: enough for one container, and small enough to keep requests small. */
const environmentSourcesMax = 32;
const environmentMax = 256;
const argumentsMax = 128;
const capabilitiesMax = 64;
export const volumesMax = 32;
/** Maximum bytes of a variable, argument or annotation. An environment can hold many of these. */
export const valueLengthMax = 32_768;
export const pathLengthMax = 1_024;
/** Kubernetes' own limit. */
const idMax = 2_147_483_647;

/** [host[:port]/]path[:tag][@digest], as in registries. An IPv6 address is in brackets. */
const imagePattern =
  '^(?:(?:[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?|\\[[0-9A-Fa-f:]+\\])(?::[0-9]{1,5})?/)?' +
  '[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*(?:/[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*)*' +
  '(?::[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?(?:@[A-Za-z][A-Za-z0-9]*:[0-9a-fA-F]{32,})?$';

export const closed = { additionalProperties: false } as const;

export const imageSchema = Type.String({
  description: 'Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`.',
  minLength: 1,
  maxLength: 512,
  pattern: imagePattern,
  'x-form': 'an image reference without spaces, such as nginx:1.27',
});

const configurationKey = Type.String({
  description: 'Key within the object.',
  minLength: 1,
  maxLength: 253,
  pattern: '^[-._a-zA-Z0-9]+$',
  'x-form': "letters, digits, '-', '_' and '.', such as password",
});

const keyReference = (kind: string) =>
  Type.Object(
    {
      name: subdomain(`Name of the ${kind}.`),
      key: configurationKey,
      optional: Type.Optional(
        Type.Boolean({
          description: 'Starts the pod even if the object or the key does not exist.',
        }),
      ),
    },
    { ...closed, description: `The value is a key of a ${kind}.` },
  );

const environmentVariable = Type.Object(
  {
    name: Type.String({
      minLength: 1,
      maxLength: 253,
      pattern: '^[ -<>-~]+$',
      'x-form': "printable ASCII characters other than '=', such as LOG_LEVEL",
    }),
    value: Type.Optional(text('Literal value.', valueLengthMax)),
    secretKeyRef: Type.Optional(keyReference('Secret')),
    configMapKeyRef: Type.Optional(keyReference('ConfigMap')),
    database: Type.Optional(
      Type.Object(
        {
          name: label('Name of a database that Windlass manages.'),
          key: oneOf('The connection detail that the variable gets.', databaseKeys),
        },
        {
          ...closed,
          description:
            'The API fills in value or secretKeyRef from this database, and replaces those that were sent.',
        },
      ),
    ),
  },
  {
    ...closed,
    description:
      'Exactly one of value, secretKeyRef, configMapKeyRef and database. Responses have both database and the field that was filled in.',
  },
);

const quantity = Type.String({
  minLength: 1,
  maxLength: 64,
  pattern: '^[-+.0-9A-Za-z]+$',
  'x-form': 'a quantity such as 100m or 128Mi',
  'x-coerce': true,
});

const quantities = (description: string) =>
  Type.Unsafe<Record<string, string>>({
    type: 'object',
    description,
    maxProperties: 16,
    additionalProperties: quantity,
  });

export function commandLine(description: string, minItems = 0) {
  return Type.Array(text('One argument.', valueLengthMax), {
    description,
    minItems,
    maxItems: argumentsMax,
  });
}

const mountProperties = {
  mountPath: text('Absolute path in the container.', pathLengthMax, 1),
  subPath: Type.Optional(text('Path within the volume.', pathLengthMax, 1)),
  readOnly: Type.Optional(Type.Boolean()),
};

export const volume = Type.Object(
  {
    name: label('Name of the volume. Items with the same name mount the same volume.'),
    ...mountProperties,
    configMap: Type.Optional(
      Type.Object(
        { name: subdomain('Name of the ConfigMap.'), optional: Type.Optional(Type.Boolean()) },
        closed,
      ),
    ),
    secret: Type.Optional(
      Type.Object(
        { secretName: subdomain('Name of the Secret.'), optional: Type.Optional(Type.Boolean()) },
        closed,
      ),
    ),
    emptyDir: Type.Optional(
      Type.Object(
        {
          medium: Type.Optional(oneOf('Memory: uses a tmpfs.', ['Memory'])),
          sizeLimit: Type.Optional(quantity),
        },
        closed,
      ),
    ),
  },
  { ...closed, description: 'Exactly one of configMap, secret and emptyDir.' },
);

const capabilities = Type.Array(
  Type.String({
    minLength: 1,
    maxLength: 64,
    pattern: '^[A-Z0-9_]+$',
    'x-form': "capital letters, digits and '_', such as NET_BIND_SERVICE",
  }),
  {
    maxItems: capabilitiesMax,
  },
);

export const securityContext = Type.Object(
  {
    privileged: Type.Optional(Type.Boolean()),
    allowPrivilegeEscalation: Type.Optional(Type.Boolean()),
    runAsNonRoot: Type.Optional(Type.Boolean()),
    runAsUser: Type.Optional(integer('User ID.', 0, idMax)),
    runAsGroup: Type.Optional(integer('Group ID.', 0, idMax)),
    fsGroup: Type.Optional(integer('Group ID of volumes.', 0, idMax)),
    readOnlyRootFilesystem: Type.Optional(Type.Boolean()),
    capabilities: Type.Optional(
      Type.Object({ add: Type.Optional(capabilities), drop: Type.Optional(capabilities) }, closed),
    ),
    seccompProfile: Type.Optional(
      Type.Object(
        {
          type: oneOf('Kind of profile.', ['RuntimeDefault', 'Unconfined', 'Localhost']),
          localhostProfile: Type.Optional(
            text('Path of the profile on the node.', pathLengthMax, 1),
          ),
        },
        closed,
      ),
    ),
  },
  { ...closed, description: 'Must meet the configured Pod Security Standard.' },
);

const objectReference = (kind: string) =>
  Type.Object(
    {
      name: subdomain(`Name of the ${kind}.`),
      optional: Type.Optional(
        Type.Boolean({ description: 'Starts the pod even if the object does not exist.' }),
      ),
    },
    closed,
  );

const environmentSource = Type.Object(
  {
    prefix: Type.Optional(text('Prefix for the name of each variable.', 253, 1)),
    secretRef: Type.Optional(objectReference('Secret')),
    configMapRef: Type.Optional(objectReference('ConfigMap')),
  },
  { ...closed, description: 'Exactly one of secretRef and configMapRef.' },
);

/** The optional fields that the main container and init containers have in common. */
export const containerProperties = {
  env: Type.Optional(
    Type.Array(environmentVariable, {
      maxItems: environmentMax,
      description: 'Environment variables.',
    }),
  ),
  envFrom: Type.Optional(
    Type.Array(environmentSource, {
      maxItems: environmentSourcesMax,
      description: 'Secrets and ConfigMaps whose keys all become environment variables.',
    }),
  ),
  resources: Type.Optional(
    Type.Object(
      {
        requests: Type.Optional(quantities('Reserved resources, such as {"cpu": "100m"}.')),
        limits: Type.Optional(quantities('Maximum resources.')),
      },
      closed,
    ),
  ),
  command: Type.Optional(commandLine('Replaces the entry point of the image.')),
  args: Type.Optional(commandLine('Replaces the arguments of the image.')),
};

const { fsGroup: _fsGroup, ...containerSecurity } = securityContext.properties;

export const initContainer = Type.Object(
  {
    name: label('Name of the container, unique within the pod.'),
    image: imageSchema,
    ...containerProperties,
    volumeMounts: Type.Optional(
      Type.Array(
        Type.Object({ name: label('Name of one of the `volumes`.'), ...mountProperties }, closed),
        { maxItems: volumesMax },
      ),
    ),
    securityContext: Type.Optional(
      Type.Object(containerSecurity, {
        ...closed,
        description:
          'Must meet the configured Pod Security Standard. User, group and seccomp profile default to those of the main container.',
      }),
    ),
  },
  closed,
);
