/**
 * Users whose deployments have a release and a scheduled job. The tag of each new image tells the
 * simulated release how long to run, and whether to fail. Read next: check-releases.ts.
 */
import { randomUUID } from 'node:crypto';
import { pause, type Random } from '@windlass/base';
import type { KubeClient } from '@windlass/kube';
import { type Api, type ApiRequest, createApi, getField, listAll } from '../api.ts';
import { queryOnce } from '../query.ts';
import type { Violation, Workload } from '../workload.ts';
import { checkReleases, type Releases, type Revision } from './check-releases.ts';
import { observeReleases } from './observer.ts';

export type ReleasesOptions = {
  readonly apiUrls: readonly string[];
  readonly databaseUrl: string;
  readonly kube: KubeClient;
  /** Distinguishes the deployments of this run from others: letters, digits and hyphens. */
  readonly runId: string;
  readonly random: Random;
};

const usersCount = 4;
/** The observer remembers each Job, so their number needs a limit. */
const changesPerUserMax = 200;
/** Shorter than some releases, so that changes also queue up behind them. */
const pauseMsMax = 12_000;
const tags = ['quick', 'sleep-2', 'sleep-4', 'sleep-8', 'sleep-2-exit-1'] as const;
const clearDeadlineMs = 60_000;

const revisionsText = `
SELECT identifier, revision::int AS revision, operation, status, spec->>'image' AS image,
       EXISTS (SELECT FROM audit_log a WHERE a.target = r.identifier AND a.revision = r.revision
                  AND a.action IN ('dead-letter.replay', 'request.reopen')) AS "isRepeat"
  FROM revisions r WHERE identifier LIKE $1 ORDER BY revision`;

export function createReleasesWorkload(options: ReleasesOptions): Workload {
  const { databaseUrl, random } = options;
  const prefix = `releases-${options.runId}`;
  const names = Array.from({ length: usersCount }, (_unused, index) => `${prefix}-${index}`);
  const api = createApi(options.apiUrls);
  const observer = observeReleases(options.kube, prefix);
  const stopping = new AbortController();
  const incidents: Violation[] = [];
  let users: Promise<unknown> = Promise.resolve();
  let acceptedCount = 0;
  let last: Releases | null = null;

  // Windlass prunes old revisions, but the checks need all of them. So each change reads them.
  const seen = new Map<string, Revision>();
  const readRevisions = async () => {
    const [rows = []] = await queryOnce<Revision>(databaseUrl, [[revisionsText, [`${prefix}-%`]]]);
    for (const row of rows) seen.set(`${row.identifier} ${row.revision}`, row);
    return [...seen.values()];
  };
  const createSend = (name: string, signal: AbortSignal): Send => {
    return async (method, path, body = null) => {
      const request = { userId: name, method, path, body, key: randomUUID() };
      const response = await api.sendWithRetries(request, signal);
      if (response === null) return undefined;
      // The queue may be full, a dead letter outdated, or there may be nothing to roll back to.
      const isExpected =
        response.status === 409 || (response.status === 404 && path.endsWith('/rollback'));
      if (response.status < 300) acceptedCount += 1;
      else if (!isExpected) {
        const detail = `${method} ${path} returned ${response.status}`;
        incidents.push({ rule: 'unexpected-answer', subject: name, detail, fields: response });
      }
      // PostgreSQL may be down. Many more reads follow before a revision is pruned.
      await readRevisions().catch(() => undefined);
      return response.body;
    };
  };
  return {
    name: 'releases',
    faults: [],
    start: () => {
      const { signal } = stopping;
      const start = (name: string) =>
        runUser({ name, prefix, api, signal, send: createSend(name, signal) }, random.child(name));
      users = Promise.all(names.map(start));
      return Promise.resolve();
    },
    burst: () => undefined,
    stop: async () => {
      stopping.abort();
      await users;
    },
    progress: () => Promise.resolve(`accepted ${acceptedCount}`),
    check: async () => {
      const observed = await observer.read();
      last = { ...observed, revisions: await readRevisions() };
      return [...incidents, ...checkReleases(last)];
    },
    summary: () => Promise.resolve(last === null ? [] : [summarize(last)]),
    clear: async () => {
      const deadline = AbortSignal.timeout(clearDeadlineMs);
      for (const name of names) await createSend(name, deadline)('DELETE', `/deployments/${name}`);
    },
    close: observer.stop,
  };
}

/** Returns the body of the response. */
type Send = (method: ApiRequest['method'], path: string, body?: object | null) => Promise<unknown>;

type User = {
  /** Also the name of the deployment, and of its image. */
  readonly name: string;
  readonly prefix: string;
  readonly api: Api;
  readonly send: Send;
  readonly signal: AbortSignal;
};

async function runUser({ name, prefix, api, send, signal }: User, random: Random): Promise<void> {
  const created = await send('POST', '/deployments/requests/create', {
    identifier: name,
    image: `${name}:0-${random.pick(tags)}`,
    labels: { [prefix]: 'true' },
    release: { command: ['migrate'] },
    jobs: [{ name: 'report', schedule: '0 3 * * *', command: ['report'], suspend: true }],
  });
  const request = `/deployments/requests/${String(getField(created, 'id'))}`;
  for (let count = 1; count <= changesPerUserMax && !signal.aborted; count += 1) {
    await pause(random.integer(0, pauseMsMax), signal);
    for (const letter of await listAll(api, name, '/dead-letters', signal).catch(() => []))
      await send('POST', `/dead-letters/${String(getField(letter, 'id'))}/replay`, {});
    const action = random.pick(['deploy', 'deploy', 'deploy', 'scale', 'rollback'] as const);
    if (action === 'deploy')
      await send('PATCH', request, { image: `${name}:${count}-${random.pick(tags)}` });
    else {
      const body = action === 'scale' ? { replicas: random.integer(1, 2) } : null;
      await send('POST', `/deployments/${name}/${action}`, body);
    }
  }
}

function summarize({ jobs, revisions }: Releases) {
  const succeeded = jobs.filter(({ run }) => run?.exitCode === 0).length;
  const stopped = jobs.filter(({ run }) => run === null).length;
  const repeats = revisions.filter(({ isRepeat }) => isRepeat).length;
  const value = `${succeeded} succeeded, ${jobs.length - succeeded - stopped} failed, ${stopped} stopped, in ${revisions.length} revisions (${repeats} repeated)`;
  return { name: 'releases', value };
}
