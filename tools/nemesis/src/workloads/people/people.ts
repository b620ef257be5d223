/**
 * People who change the same deployments with both the API and kubectl. A change by either must
 * stay until the next one, and the API must show it. Read next: actions.ts.
 */
import { pause, type Random, required } from '@windlass/base';
import { kubectl } from '@windlass/tool-stack';
import { createApi, getField } from '../api.ts';
import { describeViolations, type Violation, type Workload } from '../workload.ts';
import { actions } from './actions.ts';
import { type Clients, retryMs, type Subject, untilDone } from './subject.ts';

export type PeopleOptions = {
  readonly apiUrls: readonly string[];
  readonly kubeconfigPath: string;
  /** Distinguishes the deployments of this run from others: letters, digits and hyphens. */
  readonly runId: string;
  readonly random: Random;
};

/** Each one belongs to one person, who makes one change at a time. */
const subjectsCount = 8;
const pauseMsMax = 5_000;
/** Enough for the longest outage, and for the work that has piled up. */
const shownDeadlineMs = 240_000;

type Seen = { readonly image: unknown; readonly replicas: unknown };

export function createPeopleWorkload(options: PeopleOptions): Workload {
  const { apiUrls, kubeconfigPath, random, runId } = options;
  const stopping = new AbortController();
  const { signal } = stopping;
  const clients: Clients = {
    api: createApi(apiUrls),
    cluster: kubectl({ isExternal: false, kubeconfig: kubeconfigPath, context: null }),
    signal,
  };
  // Different from the prefix of the deployments workload, which reports unknown deployments.
  const subjects = Array.from({ length: subjectsCount }, (_unused, index): Subject => {
    const name = `people-${runId}-${index}`;
    return { name, userId: name, requestId: '', image: '', replicas: 0, done: [] };
  });
  const found: Violation[] = [];
  const counts = new Map<string, number>();

  async function runPerson(subject: Subject): Promise<void> {
    const own = random.child(subject.name);
    await required(actions['create'], 'the first action')(clients, subject, own);
    while (!signal.aborted) {
      const name = own.pick(Object.keys(actions).filter((each) => each !== 'create'));
      const problem = await required(actions[name], name)(clients, subject, own);
      if (signal.aborted) return;
      subject.done.push(`${name}: ${subject.image} x ${subject.replicas}`);
      counts.set(name, (counts.get(name) ?? 0) + 1);
      if (problem !== null) found.push(violation('rejected', subject, problem, {}));
      await pause(own.integer(0, pauseMsMax), signal);
      if (!signal.aborted) await verify(subject);
    }
  }

  async function verify(subject: Subject): Promise<void> {
    const inCluster = await untilDone(signal, () => readFromCluster(clients, subject));
    if (inCluster !== null && !matchesSubject(subject, inCluster)) {
      found.push(violation('undone', subject, 'the cluster has other values', inCluster));
      Object.assign(subject, inCluster);
      return;
    }
    const untilMs = Date.now() + shownDeadlineMs;
    for (let shown: Seen | null = null; !signal.aborted;) {
      shown = await readFromApi(clients, subject);
      // If the run ends while the API is down, it has shown nothing.
      if (signal.aborted || (shown !== null && matchesSubject(subject, shown))) return;
      if (Date.now() > untilMs) {
        found.push(violation('stale', subject, 'the API shows other values', shown ?? {}));
        return;
      }
      await pause(retryMs, signal);
    }
  }

  let loops: Promise<unknown> = Promise.resolve();
  return {
    name: 'people',
    faults: [],
    start: () => {
      loops = Promise.all(subjects.map(runPerson));
      return Promise.resolve();
    },
    burst: () => undefined,
    stop: async () => {
      stopping.abort();
      await loops;
    },
    progress: () => {
      const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
      return Promise.resolve(`${total} actions, ${describeViolations(found)}`);
    },
    check: () => Promise.resolve(found),
    summary: () =>
      Promise.resolve([
        {
          name: 'actions with the API and kubectl',
          value: [...counts].map(([name, count]) => `${count} ${name}`).join(', ') || '0',
        },
      ]),
    clear: async () => {
      const deadline = AbortSignal.timeout(shownDeadlineMs);
      for (const { name, userId } of subjects) {
        const request = { userId, method: 'DELETE', path: `/deployments/${name}` } as const;
        await clients.api.sendWithRetries({ ...request, key: null, body: null }, deadline);
      }
    },
    close: () => Promise.resolve(),
  };
}

function matchesSubject({ image, replicas }: Subject, seen: Seen): boolean {
  return seen.image === image && seen.replicas === replicas;
}

async function readFromCluster({ cluster }: Clients, { name }: Subject): Promise<Seen> {
  const form = 'jsonpath={.spec.template.spec.containers[0].image} {.spec.replicas}';
  const text = await cluster.run('get', 'deployment', name, '-o', form);
  const [image, replicas] = text.split(' ');
  return { image, replicas: Number(replicas) };
}

async function readFromApi(
  { api, signal }: Clients,
  { name, userId }: Subject,
): Promise<Seen | null> {
  const request = {
    userId,
    method: 'GET',
    path: `/deployments/${name}`,
    key: null,
    body: null,
  } as const;
  const response = await api.sendWithRetries(request, signal);
  if (response?.status !== 200) return null;
  return { image: getField(response.body, 'image'), replicas: getField(response.body, 'replicas') };
}

function violation(rule: string, subject: Subject, detail: string, seen: object): Violation {
  const { done, image, name, replicas } = subject;
  const fields = { expected: `${image} x ${replicas}`, seen, last: done.slice(-5) };
  return { rule, subject: name, detail, fields };
}
