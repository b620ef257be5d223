/**
 * Maps an app's settings to the values of its chart, for docs/reference/settings.md and for the
 * part of values.schema.json with which Helm rejects unknown settings. Read next: settings.ts.
 */
import {
  type AnySettings,
  type Setting,
  type SettingsDefinition,
  toFileKey,
} from '@windlass/config';
import { isRecord, type Json } from './json.ts';
import type { Row } from './reference.ts';

/** The path of a setting in a chart's values. */
export type ChartValue = {
  /** Such as `settings.LOG_LEVEL`. */
  readonly path: string;
  readonly setting: Setting<unknown>;
  /** Its JSON schema. Null if the chart has its own value for it. */
  readonly schema: Json | null;
};

/** Where the format or the default of a chart's value isn't that of the app. */
const chartNotes: Readonly<Record<string, string>> = {
  'settings.APPLICATION_NAME': "by default the release's name",
  'settings.NATS_URL': 'default `nats://nats:4222`',
  'secrets.DATABASE_URL': 'default `{secret: windlass-database, key: url}`',
  'http.host': 'default `::`',
  'http.probesPort': 'default `8001`',
  listenHost: 'default `::`',
  'shutdown.graceSeconds': 'default `10` for lockmgr',
  'lock.locksMax': 'default `150000`',
  'region.peers': 'a list of `{regionId, host, port}`',
  'clientAuth.mode': 'default `enforce` with `clientAuth.enabled`',
  'clientAuth.sharedPrefixes': 'as `{prefix: [tenant]}`',
  'clientAuth.readers': 'default `[windlass]`',
  'clientAuth.shares': 'as `{tenant: percentage}`',
};

/**
 * Settings for which a chart has its own values, such as ports and periods of the pod. Null: the
 * chart or Kubernetes sets it, not the user.
 */
const ownValues: Readonly<Record<string, string | null>> = {
  POD_NAMESPACE: null,
  CHART_RISKS: null,
  HTTP_HOST: 'http.host',
  HTTP_PORT: 'http.port',
  PROBES_PORT: 'http.probesPort',
  SHUTDOWN_GRACE_MS: 'shutdown.graceSeconds',
};

/** The lock manager's chart sets the names and the data folder of its nodes itself. */
const lockmgrValues: typeof ownValues = {
  CONFIG_FILE: null,
  NODE_NAME: null,
  KUBERNETES_NODE_NAME: null,
  LOCKMGR_PEERS: null,
  DATA_FOLDER: null,
  // One value for all pods would give all of them the same address.
  ADVERTISED_ADDRESS: null,
  HTTP_HOST: 'listenHost',
  GRPC_HOST: 'listenHost',
  HTTP_PORT: 'service.actuatorPort',
  GRPC_PORT: 'service.grpcPort',
  REGION_ID: 'region.id',
  REGION_PEERS: 'region.peers',
  REGION_PORT: 'service.regionPort',
  SHUTDOWN_GRACE_MS: 'shutdown.graceSeconds',
  CLIENT_AUTH_MODE: 'clientAuth.mode',
  CLIENT_AUTH_KUBERNETES_URL: null,
  CLIENT_AUTH_KUBERNETES_CA_FILE: null,
  CLIENT_AUTH_KUBERNETES_TOKEN: null,
  CLIENT_AUTH_OIDC_ISSUER: 'clientAuth.oidc.issuer',
  CLIENT_AUTH_OIDC_AUDIENCE: 'clientAuth.oidc.audience',
  CLIENT_AUTH_OIDC_TENANT_CLAIM: 'clientAuth.oidc.tenantClaim',
  CLIENT_AUTH_SHARED_PREFIXES: 'clientAuth.sharedPrefixes',
  CLIENT_AUTH_READERS: 'clientAuth.readers',
  CLIENT_AUTH_SHARES: 'clientAuth.shares',
  CLIENT_AUTH_GLOBAL_TENANTS: 'clientAuth.globalTenants',
};

/** The lease consumer's chart sets some values itself, and groups others under `consumer`. */
const leaseConsumerValues: typeof ownValues = {
  ...ownValues,
  STREAM_NAME: 'consumer.stream.name',
  INITIAL_SHARD_COUNT: 'consumer.stream.initialShardCount',
  ENABLE_DYNAMIC_MAX_LEASES: 'consumer.app.enableDynamicMaxLeases',
  WORKER_ID: null,
  STATEFULSET_NAME: null,
  STATEFULSET_NAMESPACE: null,
};

function findOwnValue(app: string, { env }: Setting<unknown>): string | null | undefined {
  if (app === 'lease-consumer') return leaseConsumerValues[env];
  if (app !== 'lockmgr-node') return ownValues[env];
  return /^(?:RAFT|LOCK)_/.test(env) ? toFileKey(env) : lockmgrValues[env];
}

/** The settings that an app's chart accepts, in the order of their definition. */
export function chartValues(definition: SettingsDefinition<AnySettings>): readonly ChartValue[] {
  return Object.values(definition.settings).flatMap((setting) => {
    const own = findOwnValue(definition.app, setting);
    if (own === null) return [];
    if (own !== undefined) return { path: own, setting, schema: null };
    if (setting.secret) {
      const schema = { $ref: '#/definitions/secretSource' };
      return { path: `secrets.${setting.env}`, setting, schema };
    }
    if (setting.env.endsWith('_FILE') || setting.env === 'KUBECONFIG') {
      return { path: `files.${setting.env}`, setting, schema: { $ref: '#/definitions/source' } };
    }
    const schema: Json = JSON.parse(JSON.stringify(setting.schema));
    return { path: `settings.${setting.env}`, setting, schema };
  });
}

/** An app's rows in settings.md. They only name a chart's value if it is unusual. */
export function toSettingRows(definition: SettingsDefinition<AnySettings>): readonly Row[] {
  const values = chartValues(definition);
  return Object.values(definition.settings).map((setting) => {
    const value = values.find((each) => each.setting === setting);
    const ownPath = value?.schema === null ? `\`${value.path}\`` : '';
    const notes = value === undefined ? ['automatic'] : [ownPath, chartNotes[value.path]];
    const note = notes.filter(Boolean).join(', ');
    const type = setting.secret ? 'secret' : setting.type.replace('whole number', 'integer');
    const absent = setting.absent.kind === 'required' ? 'required' : '';
    return {
      owner: definition.app,
      name: `\`${setting.env}\``,
      cells: [
        value?.path.startsWith('files.') === true ? 'file' : type,
        setting.defaultText === '' ? absent : `\`${setting.defaultText}\``,
      ],
      description: note === '' ? setting.description : `${setting.description} Chart: ${note}.`,
    };
  });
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
