/**
 * Address and authorization for the next request. client-node supports many ways to authenticate
 * (certificates, tokens, rotating files, exec plugins, OIDC). Running them for each request would
 * cost more than the request itself, so the result is cached for a few seconds.
 */

import type { RequestOptions } from 'node:https';
import { type Clock, formatDuration, raceDeadline } from '@windlass/base';
import { findEgressProxy } from '@windlass/proxy';
import { type Connections, createConnections } from './connections.ts';
import type { KubeconfigSource } from './kubeconfig-source.ts';
import { credentialsDeadlineMs, credentialsMaxAgeMs, credentialsReloadMs } from './limits.ts';
import { type ClusterLogin, loadLogin } from './login.ts';

export type Access = {
  /** URL of the API server, without a slash at the end. It may have a path. */
  readonly server: string;
  /** Contains Authorization, if there is any. */
  readonly headers: Readonly<Record<string, string>>;
};

export type Credentials = {
  /** Settles within credentialsDeadlineMs. */
  readonly access: () => Access | Promise<Access>;
  /** Call this after a 401, so that the credentials are reloaded before the next request. */
  readonly invalidate: () => void;
  /** These use the certificates of the last `access`. */
  readonly connections: Connections;
};

/** Loads the credentials once, so that an invalid configuration fails at startup. */
export async function openCredentials(
  source: KubeconfigSource,
  clock: Pick<Clock, 'monotonicMs'>,
  podRoot = '',
): Promise<Credentials> {
  const connections = createConnections();
  let login = loadLogin(source, podRoot);
  // Keeps the context of the startup. Otherwise, `kubectl config use-context` could move a running
  // process to another cluster.
  const context = source.kubeconfigPath === null ? null : login.config.getCurrentContext();
  let loginAtMs = clock.monotonicMs();
  let loaded: { readonly access: Access; readonly atMs: number } | null = null;
  let loading: Promise<Access> | null = null;
  let wasRejected = false;

  const load = async (): Promise<Access> => {
    const nowMs = clock.monotonicMs();
    // The login caches the result of a plugin or token endpoint, so it is only replaced after a
    // 401. Plain files are cheap to read again, and may have been replaced.
    const reloadDue = wasRejected && nowMs - loginAtMs >= credentialsReloadMs;
    if (reloadDue || !login.keepsState) {
      login = loadLogin({ ...source, context }, podRoot);
      loginAtMs = nowMs;
      wasRejected = false;
    }
    const options = await authenticate(login);
    const { server, proxyUrl } = login.cluster;
    const isDecided = source.kubeconfigPath === null || Boolean(proxyUrl);
    connections.configure(options, isDecided ? proxyUrl : findEgressProxy(new URL(server))?.href);
    const access = {
      server: new URL(server).href.replace(/\/$/, ''),
      headers: toAuthorizationHeader(options),
    };
    loaded = { access, atMs: clock.monotonicMs() };
    return access;
  };
  const access = (): Access | Promise<Access> => {
    const fresh = loaded !== null && clock.monotonicMs() - loaded.atMs < credentialsMaxAgeMs;
    if (loaded !== null && fresh && !wasRejected) return loaded.access;
    loading ??= load().finally(() => {
      loading = null;
    });
    return loading;
  };
  await access();
  return {
    access,
    invalidate: () => {
      wasRejected = true;
    },
    connections,
  };
}

/** Doesn't stop a plugin that hangs. The next request runs it again. */
async function authenticate({ config }: ClusterLogin): Promise<RequestOptions> {
  const options: RequestOptions = {};
  await raceDeadline(config.applyToHTTPSOptions(options), credentialsDeadlineMs, () => {
    throw new Error(
      `loading the credentials timed out after ${formatDuration(credentialsDeadlineMs)}`,
    );
  });
  return options;
}

function toAuthorizationHeader({ auth, headers }: RequestOptions): Record<string, string> {
  if (typeof auth === 'string') {
    return { Authorization: `Basic ${Buffer.from(auth).toString('base64')}` };
  }
  const value = headers && 'Authorization' in headers ? headers['Authorization'] : null;
  // Token files often end with a line break, which isn't allowed in a header.
  return typeof value === 'string' ? { Authorization: value.trim() } : {};
}
