/**
 * Runs the programs of ./clients in pods, where they use the cluster's DNS and Services as a user's
 * program does. They are bundled and copied into a stock image of Node.js.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundleProgram, eventually, succeed, temporaryFolder } from '@windlass/testkit';
import { apply, createNamespace, kubectl, podTimeout } from './cluster.ts';
import { images } from './settings.ts';

export type ClientPod = {
  readonly ip: string;
  /**
   * Starts `clients/<program>.ts`, and resolves when it has printed its first line. A program works
   * until its standard input is closed. Then it prints its result as one line of JSON, and exits.
   */
  readonly start: <Result>(program: string, ...args: readonly string[]) => Promise<Client<Result>>;
};

type Client<Result> = {
  /** Stops the program, and returns its result. @throws with its output, if it has failed */
  readonly finish: () => Promise<Result>;
};

/** The token for the lock manager, in each pod. */
export const lockTokenFile = '/var/run/lockmgr/token';
/** The shortest lifetime that Kubernetes allows. */
const tokenSeconds = 600;
/** The limit of a suite. It also stops the programs of a run that was killed. */
const podSecondsMax = 1_200;

/** @param nodeName by default, the scheduler chooses */
export async function createClientPod(
  name: string,
  namespace = 'windlass-clients',
  nodeName?: string,
): Promise<ClientPod> {
  await createNamespace(namespace);
  const container = {
    name,
    image: images.node,
    command: ['sleep', String(podSecondsMax)],
    // So that a busy node doesn't distort what the client measures.
    resources: { requests: { cpu: '100m' } },
    volumeMounts: [{ name: 'token', mountPath: dirname(lockTokenFile) }],
  };
  const serviceAccountToken = {
    audience: 'lockmgr',
    path: 'token',
    expirationSeconds: tokenSeconds,
  };
  const volumes = [{ name: 'token', projected: { sources: [{ serviceAccountToken }] } }];
  await apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace },
    spec: {
      nodeName,
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      containers: [container],
      volumes,
    },
  });
  await kubectl('-n', namespace, 'wait', `pod/${name}`, '--for=condition=Ready', podTimeout);
  const ip = await kubectl(
    '-n',
    namespace,
    'get',
    'pod',
    name,
    '--output=jsonpath={.status.podIP}',
  );
  return { ip, start: (program, ...args) => start(namespace, name, program, args) };
}

async function start<Result>(
  namespace: string,
  pod: string,
  program: string,
  args: readonly string[],
): Promise<Client<Result>> {
  const exec = ['-n', namespace, 'exec', '--stdin', pod, '--'];
  const path = `/tmp/${program}.mjs`;
  const copy = `cat >${path}.$$ && mv ${path}.$$ ${path}`;
  await succeed('kubectl', [...exec, 'sh', '-c', copy], { input: await bundle(program) });
  const child = spawn('kubectl', [...exec, 'node', path, ...args]);
  const closed = once(child, 'close');
  let [stdout, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  // If the program has exited, `finish` reports why.
  child.stdin.on('error', () => undefined);
  const failure = (what: string) => new Error(`${program} in ${pod} ${what}\n${stderr}${stdout}`);
  await eventually(() => {
    if (!stdout.includes('\n')) throw failure("hasn't started");
  });
  return {
    finish: async () => {
      child.stdin.end();
      const [exitCode] = await closed;
      if (exitCode !== 0) throw failure(`exited with ${exitCode}`);
      return JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
    },
  };
}

async function bundle(program: string): Promise<string> {
  const folder = temporaryFolder();
  try {
    const file = join(folder.path, 'main.mjs');
    await bundleProgram(join(import.meta.dirname, 'clients', `${program}.ts`), file);
    return readFileSync(file, 'utf8');
  } finally {
    folder.remove();
  }
}
