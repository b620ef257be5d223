/** Starts bare-route.ts as a separate process. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { eventually, freePorts } from '@windlass/testkit';

const bareRouteFile = fileURLToPath(new URL('bare-route.ts', import.meta.url));

/** Resolves when it responds. */
export async function startBareRoute(
  databaseUrl: string,
  poolMax: number,
): Promise<Disposable & { readonly url: string }> {
  const [port = 0] = await freePorts(1);
  const child = spawn(
    process.execPath,
    [bareRouteFile, databaseUrl, String(port), String(poolMax)],
    { stdio: ['ignore', 'inherit', 'inherit'] },
  );
  const kill = () => void child.kill('SIGKILL');
  const url = `http://127.0.0.1:${port}`;
  try {
    await eventually(async () => (await fetch(`${url}/`)).status === 404);
  } catch (error) {
    kill();
    throw error;
  }
  return { url, [Symbol.dispose]: kill };
}
