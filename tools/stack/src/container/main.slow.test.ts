/** Runs the program of Compose's service `cluster` as a process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  eventually,
  freePorts,
  isHealthy,
  locateServers,
  succeed,
  temporaryFolder,
} from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { stackFolder } from '../state/folder.ts';

it('serves its teams under its name, and keeps them', { timeout: 400_000 }, async () => {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  chmodSync(folder.path, 0o711);
  const [port = 0, operatorPort = 0] = await freePorts(2);
  const kubeconfig = join(folder.path, 'kubeconfig');
  const env = {
    ...process.env,
    SERVER_NAME: 'cluster',
    API_SERVER_PORT: String(port),
    OPERATOR_PORT: String(operatorPort),
    DATA_FOLDER: folder.path,
    EXPORT_FILE: kubeconfig,
  };
  const whileRunning = async <Value>(work: () => Promise<Value>): Promise<Value> => {
    const main = fileURLToPath(new URL('main.ts', import.meta.url));
    const child = spawn(process.execPath, [main], { env, stdio: 'ignore' });
    const exited = once(child, 'exit');
    try {
      const isReady = () => isHealthy(`http://127.0.0.1:${operatorPort}/ready`);
      await eventually(isReady, { deadlineMs: 180_000 });
      return await work();
    } finally {
      child.kill();
      expect(await exited).toEqual([0, null]);
    }
  };
  // No DNS server knows the name here, but the certificate must still have it.
  const kubectl = (...args: readonly string[]) =>
    succeed(locateServers().path('kubectl'), [
      `--kubeconfig=${kubeconfig}`,
      `--server=https://127.0.0.1:${port}`,
      '--tls-server-name=cluster',
      `--cache-dir=${folder.path}/cache`,
      ...args,
    ]);

  const pool = await whileRunning(async () => {
    await kubectl('create', 'configmap', 'kept', '--namespace=shop');
    return kubectl('get', 'namespaces', '-l=windlass.dev/pool=shop-preview', '--output=name');
  });
  expect(pool).toContain('namespace/shop-preview-1\nnamespace/shop-preview-2');
  expect(readFileSync(kubeconfig, 'utf8')).toContain(`"https://cluster:${port}"`);

  const { data } = stackFolder('cluster', folder.path);
  const leftover = join(data, 'kubedb/notes-x7k2p/data/postmaster.pid');
  mkdirSync(dirname(leftover), { recursive: true });
  writeFileSync(leftover, `${process.pid}\n`);
  const names = await whileRunning(() => kubectl('get', 'configmaps', '--namespace=shop'));
  expect(names).toContain('kept');
  expect(existsSync(leftover)).toBe(false);
});
