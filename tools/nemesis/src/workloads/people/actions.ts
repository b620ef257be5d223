/** Actions on a deployment: an API request that waits for its result, or kubectl with retries. */
import { newUuid, pause, type Random } from '@windlass/base';
import { getField } from '../api.ts';
import { type Clients, type Subject, untilDone } from './subject.ts';

/** Returns what went wrong, or null. */
type Action = (clients: Clients, subject: Subject, random: Random) => Promise<string | null>;

const tags = ['1.24', '1.25', '1.26', '1.27', '1.28'];
const replicasMax = 5;
const pollMs = 300;

const drawImage = (random: Random) => `nginx:${random.pick(tags)}`;
const drawReplicas = (random: Random) => random.integer(1, replicasMax);

export const actions: Readonly<Record<string, Action>> = {
  create: async (clients, subject, random) => {
    const desired = { image: drawImage(random), replicas: drawReplicas(random) };
    const body = { identifier: subject.name, ...desired };
    const path = '/deployments/requests/create';
    const problem = await sendAndWait(clients, subject, 'POST', path, body);
    Object.assign(subject, desired);
    return problem;
  },
  'API image': async (clients, subject, random) => {
    const image = drawImage(random);
    const path = `/deployments/requests/${subject.requestId}`;
    const problem = await sendAndWait(clients, subject, 'PATCH', path, { image });
    subject.image = image;
    return problem;
  },
  'API scale': async (clients, subject, random) => {
    const replicas = drawReplicas(random);
    const path = `/deployments/${subject.name}/scale`;
    const problem = await sendAndWait(clients, subject, 'POST', path, { replicas });
    subject.replicas = replicas;
    return problem;
  },
  'API label': (clients, subject, random) => {
    const body = { labels: { team: `team-${random.integer(1, 9)}` } };
    const path = `/deployments/requests/${subject.requestId}`;
    return sendAndWait(clients, subject, 'PATCH', path, body);
  },
  'API restart': (clients, subject) =>
    sendAndWait(clients, subject, 'POST', `/deployments/${subject.name}/restart`, null),
  'kubectl set image': async (clients, subject, random) => {
    const image = drawImage(random);
    await run(clients, 'set', 'image', `deployment/${subject.name}`, `${subject.name}=${image}`);
    subject.image = image;
    return null;
  },
  'kubectl scale': async (clients, subject, random) => {
    const replicas = drawReplicas(random);
    await run(clients, 'scale', `deployment/${subject.name}`, `--replicas=${replicas}`);
    subject.replicas = replicas;
    return null;
  },
  'kubectl rollout undo': async (clients, subject) => {
    const target = `deployment/${subject.name}`;
    // There may be no earlier revision.
    const undone = await clients.cluster.run('rollout', 'undo', target).catch(() => null);
    if (undone === null) return null;
    const form = 'jsonpath={.spec.template.spec.containers[0].image}';
    subject.image = (await run(clients, 'get', target, '-o', form)) ?? subject.image;
    return null;
  },
};

function run({ cluster, signal }: Clients, ...args: readonly string[]): Promise<string | null> {
  return untilDone(signal, () => cluster.run(...args));
}

/** Sends a request, and waits until its revision has finished. */
async function sendAndWait(
  { api, signal }: Clients,
  subject: Subject,
  method: 'POST' | 'PATCH',
  path: string,
  body: object | null,
): Promise<string | null> {
  const { userId } = subject;
  const request = { userId, method, path, key: newUuid(), body };
  const response = await api.sendWithRetries(request, signal);
  if (response === null) return null;
  if (response.status !== 202 && response.status !== 200) {
    return `${method} ${path}: ${response.status} ${JSON.stringify(response.body)}`;
  }
  subject.requestId = String(getField(response.body, 'id'));
  while (!signal.aborted) {
    const read = {
      userId,
      method: 'GET',
      path: `/deployments/requests/${subject.requestId}`,
    } as const;
    const now = await api.sendWithRetries({ ...read, key: null, body: null }, signal);
    const status = getField(now?.body, 'status');
    if (status === 'SUCCESS') return null;
    if (status === 'FAILURE') return JSON.stringify(getField(now?.body, 'error'));
    await pause(pollMs, signal);
  }
  return null;
}
