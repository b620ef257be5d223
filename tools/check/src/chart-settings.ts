/**
 * Generates the parts of a chart that describe an app's settings, from config.ts: the table in the
 * chart's README, and the part of values.schema.json with which Helm rejects unknown settings. Read
 * next: settings.ts, deploy/README.md.
 */
import {
  type AnySettings,
  type Setting,
  type SettingsDefinition,
  toFileKey,
} from '@windlass/config';
import { isRecord, type Json } from './json.ts';

/** The path of a setting in a chart's values. */
export type ChartValue = {
  /** Such as `settings.LOG_LEVEL`. */
  readonly path: string;
  readonly setting: Setting<unknown>;
  /** Its JSON schema. Null if the chart has its own value for it. */
  readonly schema: Json | null;
  /** For the table: the accepted values, and the default. */
  readonly form: string;
  readonly fallback: string;
};

const portForm = 'whole number from 1 to 65535';
const secretForm = '`{secret, key}`';
const fileForm = '`{secret, key}` or `{configMap, key}`';

/** Where the default of a chart's value isn't that of the app. */
const ownDefaults: Readonly<Record<string, string>> = {
  APPLICATION_NAME: "the release's name",
  LOCK_LOCKS_MAX: '`500000`',
  NATS_URL: '`nats://nats:4222`',
};

type OwnValue = (
  setting: Setting<unknown>,
) => Pick<ChartValue, 'path' | 'form' | 'fallback'> | null;

/**
 * Settings for which a chart has its own values, such as ports and periods of the pod. Null: the
 * chart or Kubernetes sets it, not the user.
 */
const ownValues: Readonly<Record<string, OwnValue>> = {
  POD_NAMESPACE: () => null,
  HTTP_HOST: () => ({ path: 'http.host', form: 'text', fallback: '`0.0.0.0`' }),
  HTTP_PORT: ({ defaultText }) => ({
    path: 'http.port',
    form: portForm,
    fallback: `\`${defaultText}\``,
  }),
  SHUTDOWN_GRACE_MS: ({ defaultText }) => ({
    path: 'shutdown.graceSeconds',
    form: 'whole number of seconds',
    fallback: `\`${defaultText.replace(/s$/, '')}\``,
  }),
};

const listenHost: OwnValue = () => ({ path: 'listenHost', form: 'text', fallback: '`0.0.0.0`' });

/** A top-level value, with the same name in the chart's settings file. */
const inFile: OwnValue = (setting) => ({
  path: toFileKey(setting.env),
  form: setting.type,
  fallback: describeDefault(setting),
});

const inClientAuth =
  (path: string, form?: string, fallback?: string): OwnValue =>
  (setting) => ({
    path: `clientAuth.${path}`,
    form: form ?? setting.type,
    fallback: fallback ?? describeDefault(setting),
  });

/** The lock manager's chart sets the names and the data folder of its nodes itself. */
const lockmgrValues: typeof ownValues = {
  CONFIG_FILE: () => null,
  NODE_NAME: () => null,
  LOCKMGR_PEERS: () => null,
  DATA_FOLDER: () => null,
  // One value for all pods would give all of them the same address.
  ADVERTISED_ADDRESS: () => null,
  HTTP_HOST: () => null,
  GRPC_HOST: listenHost,
  HTTP_PORT: () => ({ path: 'service.actuatorPort', form: portForm, fallback: '`8080`' }),
  GRPC_PORT: () => ({ path: 'service.grpcPort', form: portForm, fallback: '`9090`' }),
  REGION_ID: inFile,
  REGION_PEERS: () => ({
    path: 'region.peers',
    form: 'list of `{regionId, host, port}`',
    fallback: '`[]`',
  }),
  REGION_PORT: () => ({ path: 'service.regionPort', form: portForm, fallback: '`9091`' }),
  SHUTDOWN_GRACE_MS: () => ({
    path: 'shutdown.graceSeconds',
    form: 'whole number of seconds',
    fallback: '`10`',
  }),
  CLIENT_AUTH_MODE: inClientAuth('mode', '`audit`, `enforce`', '`enforce`'),
  CLIENT_AUTH_KUBERNETES_URL: () => null,
  CLIENT_AUTH_KUBERNETES_CA_FILE: () => null,
  CLIENT_AUTH_KUBERNETES_TOKEN: () => null,
  CLIENT_AUTH_OIDC_ISSUER: inClientAuth('oidc.issuer'),
  CLIENT_AUTH_OIDC_AUDIENCE: inClientAuth('oidc.audience'),
  CLIENT_AUTH_OIDC_TENANT_CLAIM: inClientAuth('oidc.tenantClaim'),
  CLIENT_AUTH_SHARED_PREFIXES: inClientAuth('sharedPrefixes', '`{prefix: [tenant, …]}`'),
  CLIENT_AUTH_READERS: inClientAuth('readers', 'list of tenants', '`[windlass]`'),
  CLIENT_AUTH_SHARES: inClientAuth('shares', '`{tenant: percentage}`'),
  CLIENT_AUTH_GLOBAL_TENANTS: inClientAuth('globalTenants'),
};

const inConsumer =
  (path: string): OwnValue =>
  (setting) => ({
    path: `consumer.${path}`,
    form: setting.type,
    fallback: describeDefault(setting),
  });

/** The lease consumer's chart sets some values itself, and groups others under `consumer`. */
const leaseConsumerValues: typeof ownValues = {
  ...ownValues,
  STREAM_NAME: inConsumer('stream.name'),
  INITIAL_SHARD_COUNT: inConsumer('stream.initialShardCount'),
  ENABLE_DYNAMIC_MAX_LEASES: inConsumer('app.enableDynamicMaxLeases'),
  WORKER_ID: () => null,
  STATEFULSET_NAME: () => null,
  STATEFULSET_NAMESPACE: () => null,
};

function findOwnValue(app: string, { env }: Setting<unknown>): OwnValue | undefined {
  if (app === 'lease-consumer') return leaseConsumerValues[env];
  if (app !== 'lockmgr-node') return ownValues[env];
  return /^(?:RAFT|LOCK)_/.test(env) ? inFile : lockmgrValues[env];
}

/** The settings that an app's chart accepts, in the order of their definition. */
export function chartValues(definition: SettingsDefinition<AnySettings>): readonly ChartValue[] {
  return Object.values(definition.settings).flatMap((setting) => {
    const own = findOwnValue(definition.app, setting)?.(setting);
    if (own === null) return [];
    if (own !== undefined) return { ...own, setting, schema: null };
    const fallback = describeDefault(setting);
    if (setting.secret) {
      const schema = { $ref: '#/definitions/secretSource' };
      return { path: `secrets.${setting.env}`, setting, schema, form: secretForm, fallback };
    }
    if (setting.env.endsWith('_FILE') || setting.env === 'KUBECONFIG') {
      const schema = { $ref: '#/definitions/source' };
      return { path: `files.${setting.env}`, setting, schema, form: fileForm, fallback };
    }
    const schema: Json = JSON.parse(JSON.stringify(setting.schema ?? valueSchema(setting.type)));
    return { path: `settings.${setting.env}`, setting, schema, form: setting.type, fallback };
  });
}

/** The table for a chart's README. */
export function chartTable(definition: SettingsDefinition<AnySettings>): string {
  const rows = chartValues(definition).map(
    ({ path, setting, form, fallback }) =>
      `| \`${path}\` | ${form} | ${fallback} | ${setting.description} |`,
  );
  return ['| value | takes | default | what it does |', '|---|---|---|---|', ...rows, ''].join(
    '\n',
  );
}

/** The schema with the settings of this definition. Null if it isn't the schema of a chart. */
export function updateSchema(
  schema: Json,
  definition: SettingsDefinition<AnySettings>,
): Json | null {
  if (!isRecord(schema) || !isRecord(schema['properties'])) return null;
  const properties = { ...schema['properties'] };
  for (const group of ['settings', 'secrets', 'files']) {
    const present = properties[group];
    if (!isRecord(present)) return null;
    const prefix = `${group}.`;
    const entries = chartValues(definition)
      .filter(({ path }) => path.startsWith(prefix))
      .map(({ path, schema: value }) => [path.slice(prefix.length), value] as const);
    properties[group] = { ...present, properties: Object.fromEntries(entries) };
  }
  return { ...schema, properties };
}

/**
 * The schema of a chart value in YAML's own types, based on the setting's type. It finds simple
 * mistakes. The app may still reject a value that passes here.
 */
export function valueSchema(type: string): Json {
  if (type.startsWith('whole number')) return { type: 'integer', ...range(type) };
  if (type.startsWith('duration')) {
    return { type: ['string', 'integer'], minimum: 0, pattern: '^[0-9]+(ms|s|m|h)?$' };
  }
  if (type === '`true` or `false`') return { type: 'boolean' };
  if (/^`[^`]+`(?:, `[^`]+`)*$/.test(type)) return { enum: type.replaceAll('`', '').split(', ') };
  if (type.startsWith('list of ')) {
    return { type: ['string', 'array'], items: { type: 'string' } };
  }
  const schemes = /^URLs?(?: separated by commas)? \((.+)\)$/.exec(type)?.[1];
  if (schemes !== undefined) {
    return { type: 'string', pattern: `^(${schemes.split(' or ').join('|')})` };
  }
  return { type: 'string', minLength: 1 };
}

function range(type: string): { readonly minimum?: number; readonly maximum?: number } {
  const from = /(?: from | of at least )(-?\d+)/.exec(type)?.[1];
  const to = /(?: to | of at most )(-?\d+)/.exec(type)?.[1];
  return {
    ...(from === undefined ? {} : { minimum: Number(from) }),
    ...(to === undefined ? {} : { maximum: Number(to) }),
  };
}

function describeDefault(setting: Setting<unknown>): string {
  const own = ownDefaults[setting.env];
  if (own !== undefined) return own;
  if (setting.defaultText !== '') return `\`${setting.defaultText}\``;
  return setting.absent.kind === 'required' ? 'required' : 'optional';
}
