/**
 * Address, headers and connection pools for the next call. There are many ways to authenticate
 * (certificates, tokens, rotating files, exec plugins, OIDC). Doing this for each call would cost
 * more than the call, so the result is cached for a few seconds. The pools live longer: they are
 * only replaced when certificates have changed.
 */
import { createHash } from 'node:crypto';
import http from 'node:http';
import https from 'node:https';
import tls from 'node:tls';
import { type Clock, raceDeadline } from '@windlass/base';
import {
  callSocketsMax,
  credentialsDeadlineMs,
  credentialsMaxAgeMs,
  credentialsReloadMs,
  idleSocketMs,
  logSocketsMax,
  tcpKeepAliveMs,
  watchSocketsMax,
} from './limits.ts';
import { type ClusterLogin, KubeconfigError, type KubeconfigSource } from './login.ts';
import { podLogin, serviceAccountFolder } from './pod-login.ts';

/** What one HTTP exchange needs. */
export type Access = {
  readonly secure: boolean;
  readonly host: string;
  readonly port: number;
  /** Path before the path of every call. Empty for most clusters. */
  readonly basePath: string;
  /** Contains Authorization, if there is any. */
  readonly headers: Readonly<Record<string, string>>;
  readonly pools: Pools;
};

/** Calls, watches and followed logs have their own sockets, so that they can't block each other. */
export type Pools = {
  readonly calls: http.Agent;
  readonly watches: http.Agent;
  readonly logs: http.Agent;
};

export type Credentials = {
  /** Settles within credentialsDeadlineMs. */
  readonly access: () => Access | Promise<Access>;
  /** The API server refused the credentials: loads them again before the next call. */
  readonly refused: () => void;
  /** Closes all sockets. */
  readonly close: () => void;
};

type Loaded = { readonly access: Access; readonly atMs: number };

/** Loads the credentials once, so that an invalid configuration fails at startup. */
export async function openCredentials(
  source: KubeconfigSource,
  clock: Pick<Clock, 'monotonicMs'>,
  accountFolder = serviceAccountFolder,
): Promise<Credentials> {
  let login = await loadLogin(source, accountFolder);
  // Keeps the context of the startup. Otherwise, `kubectl config use-context` could move a running
  // process to another cluster.
  const pinned: KubeconfigSource = { ...source, context: login.context };
  let loginAtMs = clock.monotonicMs();
  let loaded: Loaded | null = null;
  let loading: Promise<Access> | null = null;
  let wasRefused = false;
  let closed = false;
  let fingerprint = '';

  const load = async (): Promise<Access> => {
    const nowMs = clock.monotonicMs();
    // The login caches the result of a plugin or token endpoint, so it is only replaced after a
    // refusal. Plain files are cheap to read again, and may have been replaced.
    const reloadDue = wasRefused && nowMs - loginAtMs >= credentialsReloadMs;
    if (reloadDue || !login.keepsState) {
      login = await loadLogin(pinned, accountFolder);
      loginAtMs = nowMs;
      wasRefused = false;
    }
    const options = await askWithDeadline(login);
    const server = serverOf(login);
    const newFingerprint = fingerprintOf(server, options);
    let pools = loaded?.access.pools;
    if (pools === undefined || newFingerprint !== fingerprint) {
      const previous = pools;
      pools = makePools(server, options);
      fingerprint = newFingerprint;
      if (previous !== undefined) retire(previous);
    }
    if (closed) destroy(pools);
    const access = { ...server, headers: authorization(options), pools };
    loaded = { access, atMs: clock.monotonicMs() };
    return access;
  };
  const access = (): Access | Promise<Access> => {
    const fresh = loaded !== null && clock.monotonicMs() - loaded.atMs < credentialsMaxAgeMs;
    if (loaded !== null && fresh && !wasRefused) return loaded.access;
    loading ??= load().finally(() => {
      loading = null;
    });
    return loading;
  };
  await access();
  return {
    access,
    refused: () => {
      wasRefused = true;
    },
    close: () => {
      closed = true;
      if (loaded !== null) destroy(loaded.access.pools);
    },
  };
}

/**
 * Loads client-node only for a kubeconfig. In each pod, it would cost about 30 MiB, and half a
 * second of a core at startup (docs/design-decisions/0027-pods-without-client-node.md).
 */
async function loadLogin(source: KubeconfigSource, accountFolder: string): Promise<ClusterLogin> {
  const { kubeconfigPath } = source;
  if (kubeconfigPath === null) return podLogin(source, accountFolder);
  const { kubeconfigLogin } = await import('./kubeconfig-login.ts');
  return kubeconfigLogin({ ...source, kubeconfigPath });
}

/** Doesn't stop a plugin that hangs. The next call asks again. */
async function askWithDeadline(login: ClusterLogin): Promise<https.RequestOptions> {
  return raceDeadline(login.ask(), credentialsDeadlineMs, () => {
    throw new Error(`no credentials within ${credentialsDeadlineMs} ms`);
  });
}

type Server = Pick<Access, 'secure' | 'host' | 'port' | 'basePath'> & {
  readonly proxyUrl: string | null;
};

function serverOf({ proxyUrl, server }: ClusterLogin): Server {
  const url = new URL(server);
  const secure = url.protocol === 'https:';
  if (proxyUrl !== null && !/^https?:/.test(proxyUrl)) {
    throw new KubeconfigError('proxy-url: only http:// and https:// proxies are supported');
  }
  return {
    secure,
    // Node needs the address of an IPv6 host without brackets.
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: url.port === '' ? (secure ? 443 : 80) : Number(url.port),
    basePath: url.pathname.replace(/\/$/, ''),
    proxyUrl,
  };
}

function authorization(options: https.RequestOptions): Record<string, string> {
  if (typeof options.auth === 'string') {
    return { Authorization: `Basic ${Buffer.from(options.auth).toString('base64')}` };
  }
  const { headers } = options;
  const value = headers && 'Authorization' in headers ? headers['Authorization'] : null;
  // Token files often end with a line break, which isn't allowed in a header.
  return typeof value === 'string' ? { Authorization: value.trim() } : {};
}

/** Changes when the pools must be replaced. A hash, to keep keys out of long-lived strings. */
function fingerprintOf(server: Server, options: https.RequestOptions): string {
  const hash = createHash('sha256');
  hash.update(JSON.stringify([server, options.servername, options.rejectUnauthorized]));
  for (const part of [options.ca, options.cert, options.key].flat()) {
    hash.update('\0');
    if (typeof part === 'string' || Buffer.isBuffer(part)) hash.update(part);
  }
  return hash.digest('hex');
}

function makePools(server: Server, options: https.RequestOptions): Pools {
  const common: https.AgentOptions = {
    keepAlive: true,
    keepAliveMsecs: tcpKeepAliveMs,
    timeout: idleSocketMs,
    // Reuses the most recent socket first, so that surplus sockets become idle and are closed.
    scheduling: 'lifo',
    ...(server.proxyUrl === null
      ? {}
      : { proxyEnv: { HTTP_PROXY: server.proxyUrl, HTTPS_PROXY: server.proxyUrl } }),
  };
  if (!server.secure) {
    return {
      calls: new http.Agent({ ...common, maxSockets: callSocketsMax }),
      watches: new http.Agent({ ...common, maxSockets: watchSocketsMax }),
      logs: new http.Agent({ ...common, maxSockets: logSocketsMax }),
    };
  }
  const secure: https.AgentOptions = {
    ...common,
    // Created once, because parsing the certificates is the most expensive part of a handshake.
    secureContext: tls.createSecureContext({
      ca: options.ca,
      cert: options.cert,
      key: options.key,
    }),
    rejectUnauthorized: options.rejectUnauthorized ?? true,
    ...(options.servername === undefined ? {} : { servername: options.servername }),
  };
  return {
    calls: new https.Agent({ ...secure, maxSockets: callSocketsMax }),
    watches: new https.Agent({ ...secure, maxSockets: watchSocketsMax }),
    logs: new https.Agent({ ...secure, maxSockets: logSocketsMax }),
  };
}

/** Closes idle sockets now, and the others when their exchange ends. */
function retire(pools: Pools): void {
  for (const agent of Object.values(pools)) {
    agent.maxFreeSockets = 0;
    closeIdleSockets(agent);
  }
}

function destroy(pools: Pools): void {
  for (const agent of Object.values(pools)) agent.destroy();
}

/** After a silently dropped connection, the idle sockets are probably dead too. */
export function closeIdleSockets(agent: http.Agent): void {
  for (const sockets of Object.values(agent.freeSockets)) {
    for (const socket of sockets?.slice() ?? []) socket.destroy();
  }
}
