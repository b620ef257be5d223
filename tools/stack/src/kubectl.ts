/**
 * Runs kubectl for one cluster. For the user's own cluster, it prefers the user's own kubectl.
 * Otherwise it uses the pinned version.
 */
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { locateServers } from '@windlass/testkit';
import { errorMessage, errorOutput } from './system-errors.ts';

export type Kubectl = {
  /** Runs kubectl and returns its output. If it fails, rejects with its error message. */
  readonly run: (...args: readonly string[]) => Promise<string>;
  /** Creates an object, and fails if it exists. */
  readonly create: (object: object) => Promise<string>;
};

/** Each call is short. This limit is for a cluster that doesn't respond. */
const deadlineMs = 30_000;

/**
 * The user's kubectl supports the user's authentication plugins, and avoids compiling ours. If it
 * is the one in tools/bin, it is compiled now, and shows its progress.
 */
export function hasOwnKubectl(): boolean {
  const args = ['version', '--client', '--output=json'];
  return spawnSync('kubectl', args, { stdio: ['ignore', 'ignore', 'inherit'] }).status === 0;
}

/** @param cluster if a path or context is null, kubectl uses its default */
export function kubectl(cluster: {
  readonly isExternal: boolean;
  readonly kubeconfig: string | null;
  readonly context: string | null;
}): Kubectl {
  const program =
    cluster.isExternal && hasOwnKubectl() ? 'kubectl' : locateServers().path('kubectl');
  const base: string[] = [`--request-timeout=${deadlineMs / 1_000}s`];
  if (cluster.context !== null) base.push(`--context=${cluster.context}`);
  const env = { ...process.env };
  if (cluster.kubeconfig !== null) env['KUBECONFIG'] = cluster.kubeconfig;
  const call = async (args: readonly string[], input: string | null) => {
    try {
      const options = { env, encoding: 'utf8', timeout: deadlineMs } as const;
      const running = promisify(execFile)(program, [...base, ...args], options);
      // If kubectl exits before it has read the input, its own error says why.
      if (input !== null) running.child.stdin?.on('error', () => undefined).end(input);
      return (await running).stdout.trim();
    } catch (error) {
      const message = errorOutput(error) || errorMessage(error);
      throw new Error(`kubectl ${args.join(' ')}: ${message}`, { cause: error });
    }
  };
  return {
    run: (...args) => call(args, null),
    create: (object) => call(['create', '--filename=-'], JSON.stringify(object)),
  };
}

/** Names the cluster of a kubeconfig, so that the user sees which one is used. */
export async function describeCluster(kubeconfig: string, context: string | null): Promise<string> {
  const { run } = kubectl({ isExternal: true, kubeconfig, context });
  const used = context ?? (await run('config', 'current-context'));
  const server = await run(
    'config',
    'view',
    '--minify',
    '-o',
    'jsonpath={.clusters[0].cluster.server}',
  );
  return `context ${used} at ${server} (KUBECONFIG=${kubeconfig})`;
}
