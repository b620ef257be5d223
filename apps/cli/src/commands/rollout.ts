/** Waits for a change of a deployment, and explains it if it fails. */
import { bodyOf, type Schemas, type WaitedRequest } from '@windlass/api-client';
import { Failure } from '../failure.ts';
import type { View } from '../output.ts';
import type { Session } from '../session.ts';
import { commandLine } from '../text/next-steps.ts';
import { readLog } from './logs.ts';
import { at } from './names.ts';
import { readAdvice, timedOut, type WaitOptions, waiting } from './wait.ts';

type Request = Schemas['DeploymentRequest'];
export type Change = { readonly request: Request; readonly changed: boolean };

/** Enough for most stack traces. */
const LAST_LINES = 20;

const verbs: Readonly<Record<Request['operation'], string>> = {
  CREATE: 'created',
  UPDATE: 'updated',
  SCALE: 'scaled',
  RESTART: 'restarted',
  PAUSE: 'paused',
  RESUME: 'resumed',
  ROLLBACK: 'rolled back',
  REPLAY: 'replayed',
  DELETE: 'deleted',
  ADOPT: 'adopted',
  UNADOPT: 'given back',
};

/** @throws Failure unless the change has succeeded, or nobody waits for it */
export async function finish(
  session: Session,
  { request, changed }: Change,
  options: WaitOptions,
): Promise<View> {
  const { identifier: name, revision, operation } = request;
  const view = (last: Request, text: string) => ({
    data: { ...last, changed },
    names: [`deployment/${name}`],
    lines: [`deployment ${name} ${text}`],
  });
  const accepted = changed ? `accepted as revision ${revision}` : `unchanged: revision ${revision}`;
  if (!options.wait) return view(request, accepted);
  const owner = { kind: 'deployment', name } as const;
  // The result of these doesn't depend on the pods.
  const until =
    ['PAUSE', 'ADOPT', 'UNADOPT'].includes(operation) && changed ? 'applied' : 'rollout';
  const last = await waiting(
    session,
    owner,
    () => {
      if (changed) session.out.note(`Waiting for revision ${revision} of ${name}…`);
      return follow(session, request, until, options.timeout);
    },
    async (signal) => {
      const call = session.api.GET('/api/v1/deployments/{id}', { ...at(name), signal });
      const now = await bodyOf(call);
      return now.revision < revision ? 'not applied yet' : now.healthMessage;
    },
  );
  const { outcome } = last.waited;
  if (outcome === 'timeout' || outcome === 'interrupted') throw timedOut(session, owner, options);
  if (replaces(last, request)) {
    const notes = [`next: ${commandLine(session.place, 'get', 'revisions', name)}`];
    const text = `Revision ${revision} of ${name} was replaced by revision ${last.revision}.`;
    throw new Failure('superseded', text, { notes });
  }
  if (outcome === 'failed' || outcome === 'degraded') throw await explain(session, last);
  const verb = changed ? verbs[operation] : 'unchanged';
  if (outcome === 'healthy') return view(last, `${verb}: revision ${last.revision} is healthy`);
  if (outcome !== 'suspended') return view(last, verb);
  const resume = commandLine(session.place, 'resume', name);
  return view(last, `${verb}, but paused: no new pods are rolled out before \`${resume}\``);
}

/** A later change that keeps the image, such as scaling, continues the rollout. */
function replaces(last: Request, own: Request): boolean {
  if (last.revision === own.revision) return false;
  // After a restore, Windlass has kept what runs instead.
  if (last.operation === 'ADOPT') return true;
  return last.spec.image !== own.spec.image || (last.type === 'DELETE') !== (own.type === 'DELETE');
}

async function follow(
  { api }: Session,
  request: Request,
  until: 'applied' | 'rollout',
  timeoutMs: number,
): Promise<WaitedRequest> {
  const endMs = performance.now() + timeoutMs;
  for (;;) {
    const deadlineMs = Math.max(0, endMs - performance.now());
    const last = await api.waitForRequest(request.id, { until, deadlineMs });
    if (last.waited.outcome !== 'superseded' || replaces(last, request)) return last;
    if (deadlineMs === 0) return { ...last, waited: { outcome: 'timeout' } };
  }
}

async function explain(session: Session, request: WaitedRequest): Promise<Failure> {
  const { identifier: name, revision, waited, error } = request;
  const reason = error?.message ?? [waited.reason, waited.message].filter(Boolean).join(', ');
  // The failure is the news. It is reported even if these can't be read.
  const [words, steps] = await Promise.all([
    waited.outcome === 'degraded' ? lastWords(session, name).catch(() => []) : [],
    readAdvice(session, { kind: 'deployment', name }),
  ]);
  const notes = [...words, ...steps];
  return new Failure('change-failed', `Revision ${revision} of ${name} failed: ${reason}`, {
    notes,
  });
}

/** The API chooses the container that is in trouble. Before its first restart, it has no previous log. */
async function lastWords(session: Session, name: string): Promise<string[]> {
  const owner = { kind: 'deployment', name } as const;
  const { pods, container, lines } = await readLog(session, owner, {
    tail: LAST_LINES,
    previous: true,
  }).catch(() => readLog(session, owner, { tail: LAST_LINES }));
  const source = `container ${container} in pod ${pods.join(', ')}`;
  if (lines.length === 0) return [`the log of ${source} is empty`];
  return [`last lines of ${source}:`, ...lines.map((line) => `| ${line}`)];
}
