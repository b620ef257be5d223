/** Starts the stand-in for the KubeDB operator (tools/kubedb-stand-in) for a cluster. */
import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { plainEnv, startProcess } from './keeper.ts';
import { portOrFree } from './ports.ts';
import { isHealthy, logSize, retryTakenPort, whenReady } from './starting.ts';
import type { ServerOptions, ServerProcess } from './types.ts';

const mainModule = fileURLToPath(
  new URL('../../../../../tools/kubedb-stand-in/src/main.ts', import.meta.url),
);

/** It first creates resource definitions. The API server then needs seconds to serve them. */
const startDeadlineMs = 90_000;
/** It stops its databases one after the other. */
const stopDeadlineMs = 25_000;

export type KubeDbOptions = ServerOptions & {
  readonly kubeconfigPath: string;
  /** How long each phase of a database takes. Default: 500. */
  readonly stepMs?: number;
};

export type RunningKubeDb = {
  readonly process: ServerProcess;
  readonly stop: () => Promise<void>;
};

export function startKubeDbStandIn(options: KubeDbOptions): Promise<RunningKubeDb> {
  return retryTakenPort(options.port, async () => {
    const { dataDir, logFile, kubeconfigPath, stepMs } = options;
    mkdirSync(dataDir, { recursive: true });
    const port = await portOrFree(options.port);
    const logOffset = logSize(logFile);
    const server = await startProcess({
      name: 'kubedb-stand-in',
      command: process.execPath,
      args: [mainModule],
      env: {
        ...plainEnv(),
        KUBECONFIG: kubeconfigPath,
        HTTP_PORT: String(port),
        OPERATOR_DATA: dataDir,
        // All test files share this stand-in.
        ...(stepMs === undefined ? {} : { STAND_IN_STEP_MS: String(stepMs) }),
      },
      workDir: dataDir,
      logFile,
      pidFile: `${dataDir}.pid`,
      stopSignal: 'SIGTERM',
      stopDeadlineMs,
    });
    await whenReady({
      process: server,
      logOffset,
      deadlineMs: startDeadlineMs,
      signal: options.signal,
      check: () => isHealthy(`http://127.0.0.1:${port}/ready`),
    });
    return { process: server, stop: async () => void (await server.stop()) };
  });
}
