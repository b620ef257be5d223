/**
 * Commands against the test cluster. main.ts has set KUBECONFIG to a file that contains only the
 * chosen context, so no command can reach another cluster.
 */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, freePorts, isFree, succeed } from '@windlass/testkit';

/** Helm waits for five minutes. Its own error is more helpful than ours. */
export const commandDeadlineMs = 360_000;
/** The first pod of an image includes its download. */
export const podTimeout = '--timeout=5m';
/** Delay before kubectl is restarted after its pod has gone. */
const reconnectMs = 500;

/** Returns the standard output. @throws with the output, if the exit code isn't 0 */
export function kubectl(...args: readonly string[]): Promise<string> {
  return succeed('kubectl', args, { deadlineMs: commandDeadlineMs });
}

/** Returns the standard output. @throws with the output, if the exit code isn't 0 */
export function helm(...args: readonly string[]): Promise<string> {
  return succeed('helm', args, { deadlineMs: commandDeadlineMs });
}

export async function apply(...items: readonly object[]): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await succeed('kubectl', ['apply', '--server-side', '--filename=-'], { input });
}

/** `removeAll` deletes the namespaces with this label. */
export const testLabel = 'windlass.dev/cluster-test';

/** Resolves when the namespace accepts pods. */
export async function createNamespace(name: string): Promise<void> {
  await apply({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels: { [testLabel]: '' } },
  });
  await eventually(() => kubectl('-n', name, 'get', 'serviceaccount', 'default'));
}

const forwards = new Set<AbortController>();

/**
 * Forwards a local port to a Service until `stopForwards`, and returns the port. kubectl stays with
 * one pod. After that pod has gone, one connection fails, and the next one reaches another pod.
 */
export async function forward(namespace: string, service: string, port: number): Promise<number> {
  const [local = 0] = await freePorts(1);
  const args = ['-n', namespace, 'port-forward', `service/${service}`, `${local}:${port}`];
  // Otherwise, kubectl settles for IPv6 if `isFree` holds the port at that moment.
  args.push('--address=127.0.0.1');
  const stop = new AbortController();
  forwards.add(stop);
  const keepRunning = async ({ signal } = stop) => {
    while (!signal.aborted) {
      const child = spawn('kubectl', args, { signal, stdio: 'ignore' });
      await new Promise((resolve) => child.once('exit', resolve).once('error', resolve));
      await sleep(reconnectMs);
    }
  };
  void keepRunning();
  await eventually(async () => !(await isFree(local)));
  return local;
}

export function stopForwards(): void {
  for (const stop of forwards) stop.abort();
  forwards.clear();
}
