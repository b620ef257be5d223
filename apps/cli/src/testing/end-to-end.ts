/** The command line with a real single pod and cluster, set up like the local stack. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  locateServers,
  runExample,
  type TestKubernetes,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { startPod } from './pod.ts';
import { runWindlass } from './run.ts';

export type EndToEndPod = {
  readonly url: string;
  /** The default namespace, and that of the context `us`. */
  readonly namespace: string;
  /** The namespace of the context `eu`. */
  readonly otherNamespace: string;
};

/** Call `start` in `beforeAll`, and `stop` in `afterAll`. */
export function createEndToEnd() {
  const folder = temporaryFolder();
  const cleanups = new AsyncDisposableStack();
  cleanups.defer(() => folder.remove());
  /** The environment in which the command line takes the pod for the local stack. */
  const env = { WINDLASS_CHECKOUT: folder.path, STACK: 'b', XDG_CONFIG_HOME: folder.path };
  /** The environment with the contexts `us`, `eu` and `down`, whose API is unreachable. */
  const regions = { XDG_CONFIG_HOME: join(folder.path, 'regions') };
  let cluster: TestKubernetes;

  async function start(settings: Readonly<Record<string, string>> = {}): Promise<EndToEndPod> {
    const servers = await Promise.all([
      testPostgres(),
      testNats(),
      testKubernetes({ kubedb: true }),
      testKubernetes(),
    ]);
    for (const { drop } of servers) cleanups.defer(drop);
    const [database, nats, first, other] = servers;
    cluster = first;
    const { url, stop } = await startPod(database, nats, {
      KUBECONFIG: cluster.kubeconfigPath,
      DEFAULT_NAMESPACE: cluster.namespace,
      NAMESPACE_ALLOW_LIST: `${cluster.namespace},${other.namespace}`,
      ...settings,
    });
    cleanups.defer(stop);
    const pod = { url, namespace: cluster.namespace, otherNamespace: other.namespace };
    const port = Number(new URL(url).port);
    writeStackState(folder.path, port);
    writeContexts(regions.XDG_CONFIG_HOME, port, pod);
    // The pod listens before its other apps have started, and this process loads the commands on
    // their first use. Either can block for longer than the deadline of the tests' first pings.
    const warmUp = () => windlass('apply -f - --dry-run', '{deployment: first, image: "shop:1"}');
    await eventually(warmUp, { deadlineMs: 90_000 });
    return pod;
  }

  /** Returns the output of a command that must succeed. */
  async function windlass(line: string, stdin?: string | Buffer): Promise<string> {
    const { code, stdout, stderr } = await runWindlass(line, env, stdin);
    if (code !== 0) throw new Error(`"${line}" exited with ${code}: ${stderr}`);
    return stdout;
  }

  /** Returns the exit code, followed by all output. */
  async function failing(line: string, stdin?: string | Buffer): Promise<string> {
    const { code, stdout, stderr } = await runWindlass(line, env, stdin);
    return `${code} ${stdout}${stderr}`;
  }

  function kubectl(command: string): Promise<string> {
    const { namespace, kubeconfigPath } = cluster;
    const script = `${locateServers().path('kubectl')} --cache-dir=. -n ${namespace} ${command}`;
    return runExample(script, { cwd: folder.path, env: { KUBECONFIG: kubeconfigPath } });
  }

  return {
    folder,
    env,
    regions,
    start,
    stop: () => cleanups.disposeAsync(),
    windlass,
    failing,
    kubectl,
  };
}

/** Writes the same state file as the local stack. */
function writeStackState(checkout: string, api: number): void {
  mkdirSync(join(checkout, '.windlass/b'), { recursive: true });
  const state = JSON.stringify({ plan: { ports: { api } } });
  writeFileSync(join(checkout, '.windlass/b/state.json'), state);
}

function writeContexts(configHome: string, port: number, pod: EndToEndPod): void {
  const url = `http://127.0.0.1:${port}`;
  const contexts = [
    { name: 'us', url, user: 'admin', namespace: pod.namespace },
    { name: 'down', url: 'http://127.0.0.1:1' },
    { name: 'eu', url, user: 'admin', namespace: pod.otherNamespace },
  ];
  mkdirSync(join(configHome, 'windlass'), { recursive: true });
  writeFileSync(join(configHome, 'windlass/config.yaml'), JSON.stringify({ contexts }));
}
