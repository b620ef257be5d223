/** A single pod as a process, for the command line to talk to. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  fewerCollectionsFlag,
  getAppProgram,
  plainEnv,
  type TestNats,
  type TestPostgres,
  waitForReadyApi,
} from '@windlass/testkit';

export type Pod = { readonly url: string; readonly stop: () => Promise<void> };

/** The user `admin` is an admin. `settings` must have `KUBECONFIG`. */
export async function startPod(
  database: TestPostgres,
  nats: TestNats,
  settings: Readonly<Record<string, string>>,
): Promise<Pod> {
  const env = {
    ...plainEnv(),
    LOG_FORMAT: 'text',
    HTTP_PORT: '0',
    DATABASE_URL: database.url,
    NATS_URL: nats.url,
    NATS_SUBJECT_PREFIX: nats.prefix,
    IGNORE_MISSING_METRICS: 'true',
    IGNORE_INGRESS_ADDRESS: 'true',
    DEFAULT_MIN_READY_SECONDS: '0',
    BACKUP_ENCRYPTION_SECRET: 'default/windlass-backups',
    ADMIN_USERS: 'admin',
    ...settings,
  };
  const program = await getAppProgram('single-pod');
  const child = spawn(process.execPath, [fewerCollectionsFlag, program], { env });
  const stop = async () => {
    if (child.kill()) await once(child, 'exit');
  };
  let log = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text: Buffer) => {
      log += text.toString();
    });
  }
  const url = await waitForReadyApi(() => log).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { url, stop };
}
