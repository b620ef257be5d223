/** Starts the real operator outside the cluster. */
import { mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import {
  freePorts,
  logSize,
  plainEnv,
  type ServerProcess,
  startProcess,
  whenReady,
  writeCertificates,
} from '@windlass/testkit';

export type OperatorOptions = {
  /** The path of its program. */
  readonly manager: string;
  readonly kubeconfigPath: string;
  /** For its certificates and its log. */
  readonly folder: string;
  /** The operator connects to each socket in this folder. */
  readonly pluginsFolder: string;
  readonly signal: AbortSignal;
};

export type Operator = {
  readonly process: ServerProcess;
  readonly webhookPort: number;
  /** CA certificate of the webhooks, as PEM. */
  readonly authority: string;
};

/** It first reads its own program, and waits for the API server. */
const startDeadlineMs = 60_000;
const stopDeadlineMs = 10_000;
const probeDeadlineMs = 2_000;

/** @throws ServerStartError with the end of its log */
export async function startOperator(options: OperatorOptions): Promise<Operator> {
  const { folder, manager, kubeconfigPath, signal } = options;
  const certificatesDir = join(folder, 'certificates');
  await writeCertificates(certificatesDir, { servers: ['apiserver'], clients: {} });
  linkProgram(folder, manager);
  const [webhookPort = 0] = await freePorts(1);
  const logFile = join(folder, 'operator.log');
  const logOffset = logSize(logFile);
  const server = await startProcess({
    name: 'cloudnative-pg',
    command: manager,
    args: ['controller', '--metrics-bind-address=0', `--webhook-port=${webhookPort}`],
    env: {
      ...plainEnv(),
      KUBECONFIG: kubeconfigPath,
      WEBHOOK_CERT_DIR: certificatesDir,
      PLUGIN_SOCKET_DIR: options.pluginsFolder,
    },
    workDir: folder,
    logFile,
    pidFile: join(folder, 'operator.pid'),
    stopSignal: 'SIGTERM',
    stopDeadlineMs,
  });
  const authority = readFileSync(join(certificatesDir, 'ca.crt'), 'utf8');
  const check = () => isReady(webhookPort, authority);
  await whenReady({ process: server, logOffset, deadlineMs: startDeadlineMs, signal, check });
  return { process: server, webhookPort, authority };
}

/** The operator hashes the instance manager's binary, and expects it in its working folder. */
function linkProgram(folder: string, manager: string): void {
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const link = join(folder, 'operator', `manager_${architecture}`);
  mkdirSync(join(folder, 'operator'), { recursive: true });
  rmSync(link, { force: true });
  symlinkSync(manager, link);
}

function isReady(port: number, ca: string): Promise<boolean> {
  return new Promise((resolve) => {
    const request = get(
      { host: '127.0.0.1', port, path: '/readyz', ca, agent: false, timeout: probeDeadlineMs },
      (response) => {
        response.resume();
        resolve(response.statusCode === 200);
      },
    );
    request.once('timeout', () => request.destroy());
    request.once('error', () => resolve(false));
  });
}
