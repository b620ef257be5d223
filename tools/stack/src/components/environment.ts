/** Builds the environment of the stack's apps. Pure. */
import { stackMarker } from '../processes/marker.ts';

/** Addresses of the stack's servers. Null if the user's own variables name the server. */
export type Connections = {
  readonly databaseUrl: string | null;
  readonly natsUrl: string | null;
  readonly kubeconfig: string | null;
};

export type EnvironmentInput = {
  /** The user's environment, including the variables from .env. */
  readonly base: Readonly<Record<string, string | undefined>>;
  readonly connections: Connections;
  /** Absolute path of the stack's folder. */
  readonly folder: string;
  /** Null for a process that doesn't listen. */
  readonly port: number | null;
  /** Variables for this component only. They override all others. */
  readonly overrides?: Readonly<Record<string, string>>;
};

/** Apps finish their work in flight within this time, so that `make stop` stays short. */
export const appGraceMs = 8_000;

/** Settings for the user's own servers. They must not reach the stack's servers. */
const userDatabaseSettings = /^(?:DATABASE_(?:URL.*|TLS_.*)|PG[A-Z_]+)$/;
const userNatsSettings = /^NATS_(?:URL|TLS_.*|CREDENTIALS_FILE|TOKEN.*)$/;
/** A credential that no app needs. */
const tourSettings = /^TOUR_TOKEN/;
const userClusterSettings = /^(?:KUBECONFIG|KUBE_CONTEXT)$/;

/** The admin of a stack that accepts any user name. */
export const localAdmin = 'admin';

/** False with a real proxy or identity provider, where there must be no default admin. */
export function acceptsAnyUser(base: EnvironmentInput['base']): boolean {
  const proxySettings = ['TRUSTED_PROXIES', 'PROXY_SHARED_SECRET', 'PROXY_SHARED_SECRET_FILE'];
  return base['AUTH_MODE'] !== 'jwt' && proxySettings.every((name) => (base[name] ?? '') === '');
}

/**
 * The user's environment, so that all settings of the apps work, plus the addresses of the stack's
 * servers. Apps always listen on loopback only.
 */
export function appEnvironment(input: EnvironmentInput): Record<string, string> {
  const { base, connections, folder, port } = input;
  const dropped: RegExp[] = [tourSettings];
  if (connections.databaseUrl !== null) dropped.push(userDatabaseSettings);
  if (connections.natsUrl !== null) dropped.push(userNatsSettings);
  if (connections.kubeconfig !== null) dropped.push(userClusterSettings);

  const environment: Record<string, string> = {
    LOG_FORMAT: 'json',
    NO_COLOR: '1',
    SHUTDOWN_GRACE_MS: String(appGraceMs),
    // To see a database repaired, users shouldn't have to wait for five minutes.
    RECONCILE_INTERVAL: '10',
    // The stand-in for KubeStash doesn't read this secret.
    BACKUP_ENCRYPTION_SECRET: 'default/windlass-backups',
    // The local cluster has no metrics server, and no ingress controller.
    ...(connections.kubeconfig !== null && {
      IGNORE_MISSING_METRICS: 'true',
      IGNORE_INGRESS_ADDRESS: 'true',
    }),
    // Its pods are simulated, so they can't take each other's locks.
    ...(connections.kubeconfig !== null && { POD_FIELDS_ALLOWED: 'locks' }),
    ...(acceptsAnyUser(base) ? { ADMIN_USERS: localAdmin, GROUPS_HEADER: 'X-User-Groups' } : {}),
  };
  for (const [name, value] of Object.entries(base)) {
    if (value !== undefined && !dropped.some((each) => each.test(name))) environment[name] = value;
  }
  environment[stackMarker] = folder;
  environment['HTTP_HOST'] = '127.0.0.1';
  if (port !== null) environment['HTTP_PORT'] = String(port);
  if (connections.databaseUrl !== null) environment['DATABASE_URL'] = connections.databaseUrl;
  if (connections.natsUrl !== null) environment['NATS_URL'] = connections.natsUrl;
  if (connections.kubeconfig !== null) environment['KUBECONFIG'] = connections.kubeconfig;
  return { ...environment, ...input.overrides };
}
