/** The two teams of `fairness`, and their requests. */
import { connectKube, deployments, type KubeClient, namespaces } from '@windlass/kube';
import { createLog, createMetrics } from '@windlass/telemetry';

const noisyMembers = Array.from({ length: 40 }, (_, index) => `noisy-${index}`);
export const quietMember = 'quiet-0';
export const createPath = '/api/v1/deployments/requests/create';

/** The members take turns, so that no limit per user stops the team. */
export function getNoisyMember(index: number): string {
  return `noisy-${index % noisyMembers.length}`;
}

/** Creates the namespaces `noisy` and `quiet`. The caller closes the client. */
export async function createTeams(kubeconfigPath: string): Promise<KubeClient> {
  const log = createLog({ app: 'bench', level: 'warn', format: 'text' });
  const kube = await connectKube({
    kubeconfigPath,
    context: null,
    log,
    metrics: createMetrics('bench'),
  });
  for (const [name, users] of Object.entries({ noisy: noisyMembers, quiet: [quietMember] })) {
    const labels = { 'windlass.dev/team': name };
    const annotations = { 'windlass.dev/users': users.join(',') };
    await kube.create(
      namespaces,
      { metadata: { name, labels, annotations } },
      { fieldManager: 'bench' },
    );
  }
  return kube;
}

export async function countDeployments(kube: KubeClient, namespace: string): Promise<number> {
  return (await kube.listAll(deployments, { namespace })).items.length;
}

/** Creates a deployment, and returns its request's ID. @throws Error unless it reaches SUCCESS */
export async function deploy(url: string, user: string, fields: object): Promise<string> {
  const response = await fetch(`${url}${createPath}?wait=applied&timeoutSeconds=60`, {
    method: 'POST',
    headers: { 'x-user-id': user, 'content-type': 'application/json' },
    body: JSON.stringify({ image: 'nginx:1.27', ...fields }),
  });
  const text = await response.text();
  const { id, status } = JSON.parse(text);
  if (status !== 'SUCCESS') throw new Error(`the change of ${user} did not succeed: ${text}`);
  return id;
}
