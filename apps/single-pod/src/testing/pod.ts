/** A single pod as a process, on real servers. */
import { spawn } from 'node:child_process';
import {
  fewerCollectionsFlag,
  getAppProgram,
  plainEnv,
  type TestKubernetes,
  type TestNats,
  type TestPostgres,
  waitForReadyApi,
} from '@windlass/testkit';

const main = await getAppProgram('single-pod');

export type Pod = {
  readonly name: string;
  readonly output: () => string;
  readonly exited: Promise<number | null>;
  readonly signal: (signal: NodeJS.Signals) => void;
  /** Resolves once the pod has been ready. */
  readonly url: () => Promise<string>;
};

type Servers = {
  readonly database: TestPostgres;
  readonly nats: TestNats;
  readonly cluster: TestKubernetes;
};

export function startPod(
  name: string,
  { database, nats, cluster }: Servers,
  env: Readonly<Record<string, string>> = {},
): Pod {
  const child = spawn(process.execPath, [fewerCollectionsFlag, main], {
    env: {
      ...plainEnv(),
      LOG_FORMAT: 'text',
      HTTP_PORT: '0',
      HOSTNAME: name,
      DATABASE_URL: database.url,
      NATS_URL: nats.url,
      NATS_SUBJECT_PREFIX: nats.prefix,
      KUBECONFIG: cluster.kubeconfigPath,
      DEFAULT_NAMESPACE: cluster.namespace,
      RECONCILE_INTERVAL: '1',
      IGNORE_MISSING_METRICS: 'true',
      IGNORE_INGRESS_ADDRESS: 'true',
      DEFAULT_MIN_READY_SECONDS: '0',
      BACKUP_ENCRYPTION_SECRET: 'default/windlass-backups',
      ...env,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  let readyUrl: Promise<string> | null = null;
  return {
    name,
    output: () => output,
    exited: new Promise((resolve) => child.once('close', resolve)),
    signal: (signal) => void child.kill(signal),
    url: () => {
      readyUrl ??= waitForReadyApi(() => output);
      return readyUrl;
    },
  };
}
