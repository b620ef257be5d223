/**
 * Servers on the usual ports of PostgreSQL and NATS, as after `kubectl port-forward`. The stack never
 * uses one automatically, because it may hold real data.
 */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { makeCommand } from '../print.ts';
import { preferredPorts, type StackSettings } from '../settings.ts';

/**
 * Lines that say which settings select these servers. Empty if there are none, or if the user has
 * chosen a server or a port.
 *
 * @param hasServer whether a program that isn't part of a stack listens on the port
 */
export async function describeOtherServers(
  settings: StackSettings,
  hasServer: (port: number) => Promise<boolean>,
): Promise<readonly string[]> {
  const { postgres, nats } = preferredPorts;
  const variables: string[] = [];
  if ((settings.databaseUrl ?? settings.postgresPort) === null && (await hasServer(postgres))) {
    // The public password of deploy/kubernetes/postgres.
    variables.push(`DATABASE_URL=postgres://windlass:windlass@127.0.0.1:${postgres}/windlass`);
  }
  if ((settings.natsUrl ?? settings.natsPort) === null && (await hasServer(nats))) {
    variables.push(`NATS_URL=nats://127.0.0.1:${nats}`);
  }
  if (variables.length === 0) return [];
  // Otherwise, the local worker would apply that cluster's requests to the simulated one.
  if (settings.kubeconfig === null) {
    const path = join(homedir(), '.kube', 'config');
    variables.push(`KUBECONFIG=${path}  # if you forward the ports from this cluster`);
  }
  const restart = makeCommand(settings.stack, 'restart');
  return [
    `The stack starts its own servers, with its own data. To use yours instead, add this to .env, and run ${restart}:`,
    ...variables.map((variable) => `  ${variable}`),
  ];
}
