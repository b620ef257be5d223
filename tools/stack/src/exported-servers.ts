/**
 * A shell often exports the servers of other work, such as KUBECONFIG. The stack must not run its
 * demo there, so it only uses servers that are named on make's command line or in .env.
 */

const serverVariables =
  /^(?:KUBECONFIG|DATABASE_URL(?:_FILE)?|NATS_URL|LOCKMGR_ADDRESS|AWS_ENDPOINT_URL.*|OTEL_EXPORTER_.*ENDPOINT)$/;

function namesServer(name: string, value: string): boolean {
  if (name === 'STREAMS') return value === 'aws';
  // In a pod, Kubernetes sets these for each Service, as in KUBERNETES_PORT=tcp://10.96.0.1:443.
  if (name.endsWith('_PORT')) return value.startsWith('tcp://');
  return serverVariables.test(name) && value !== '';
}

/** The names of the variables to ignore, sorted. Make lists its command line in MAKEFLAGS. */
export function listExportedServers(env: NodeJS.ProcessEnv): string[] {
  const words = (env['MAKEFLAGS'] ?? '').split(/(?<!\\) /);
  const named = new Set(words.map((word) => word.split(/:*=/)[0]));
  return Object.keys(env)
    .filter((name) => namesServer(name, env[name] ?? '') && !named.has(name))
    .sort();
}
