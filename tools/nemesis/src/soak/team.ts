/** The team that uses shells, tunnels and previews. Its namespaces and its pod last for the whole run. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type KubeClient, namespaces } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { type Api, isRolledOut, logIn } from './login.ts';

const team = 'soak';
/** The members are in these groups, so each can be a new user. */
export const groups = ['soak-developers'];

/** KWOK runs the commands of shells on this machine, so it only allows them in a random namespace. */
const namespace = `soak-${randomBytes(12).toString('hex')}`;
/** A deployment whose pod has a shell, and returns whatever it receives on this port. */
export const echo = { identifier: `echo.${namespace}`, port: 7 };
/**
 * KWOK keeps a command, or its connection to the port, after the client has left. So both end by
 * themselves after this time, which is longer than any client stays.
 */
const echoSeconds = 30;
/** macOS has no `timeout`. */
export const echoCommand = ['perl', '-e', `alarm ${echoSeconds}; exec 'cat'`];

export const pool = 'soak-preview';
/** Enough for the open previews, and as many that are closing. */
const poolNamespaces = [1, 2, 3, 4].map((number) => `${pool}-${number}`);
/** Long enough to deploy, and short enough to expire within a round. */
export const previewLifetimeMs = 18_000;

export const teamNamespaces = [namespace, ...poolNamespaces];

/** The apps have just started, and may not have read the teams yet. */
const setUpMs = 120_000;

/** Starts the server behind the pod's port, until this process exits. Returns the objects for KWOK. */
export async function startEchoServer(): Promise<readonly object[]> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.setTimeout(echoSeconds * 1_000, () => socket.destroy());
    socket.pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { address, port } = server.address() as AddressInfo;
  const selector = { matchNamespaces: [namespace] };
  return Object.entries({
    ClusterExec: { selector, execs: [{ local: {} }] },
    ClusterPortForward: { selector, forwards: [{ ports: [echo.port], target: { address, port } }] },
  }).map(([kind, spec]) => ({
    apiVersion: 'kwok.x-k8s.io/v1alpha1',
    kind,
    metadata: { name: namespace },
    spec,
  }));
}

export async function createTeam(kube: KubeClient, api: Api): Promise<void> {
  await createNamespaces(kube);
  await eventually(() => deployEcho(api), { deadlineMs: setUpMs });
}

async function createNamespaces(kube: KubeClient): Promise<void> {
  const labels = { 'windlass.dev/team': team };
  const annotations = { 'windlass.dev/groups': groups.join() };
  const ofPool = poolNamespaces.map((name) => ({
    name,
    labels: { ...labels, 'windlass.dev/pool': pool },
    annotations: {
      ...annotations,
      'windlass.dev/hosts': `*.${pool}.example.net`,
      'windlass.dev/preview-hours': String(previewLifetimeMs / 3_600_000),
    },
  }));
  for (const metadata of [{ name: namespace, labels, annotations }, ...ofPool])
    await kube.create(namespaces, { metadata }, { fieldManager: 'soak' });
}

async function deployEcho(api: Api): Promise<true> {
  const { send } = await logIn(api, { name: team, groups }, AbortSignal.timeout(setUpMs));
  const path = `deployments/${echo.identifier}?wait=rollout`;
  const reply = await send('PUT', path, { image: 'nginx:1.27' });
  if (isRolledOut(reply)) return true;
  throw new Error(`${echo.identifier} is not healthy: ${reply.status} ${reply.text}`);
}
