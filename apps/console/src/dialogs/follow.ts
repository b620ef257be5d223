/** Follows accepted changes to their end, and reports each step. */
import type { ApiClient, Schemas, WaitedRequest, WaitOptions } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { failureStatuses } from '@windlass/database-model';
import { shortName } from '@windlass/team-model';
import { describeError } from '../data/errors.ts';
import { capitalize, type Tone } from '../data/format.ts';
import type { Follow } from './dialog.ts';

export type Progress = {
  readonly tone: Exclude<Tone, 'quiet'>;
  readonly message: string;
  readonly next?: readonly Schemas['NextStep'][] | undefined;
  /** The page with the details. */
  readonly path?: string;
};

type Report = (progress: Progress) => void;

/** By default, a release and a rollout each give up after ten minutes. */
const FOLLOW_MS_MAX = 25 * 60_000;
const unfinished = 'This is taking longer than usual. It continues in the background.';

/** One after the other, to hold only one connection. The first problem ends it. */
export async function followChanges(
  api: ApiClient,
  changes: readonly Follow[],
  signal: AbortSignal,
  report: Report,
): Promise<void> {
  const deadlineAtMs = performance.now() + FOLLOW_MS_MAX;
  const getOptions = () => ({ signal, deadlineMs: Math.max(deadlineAtMs - performance.now(), 0) });
  try {
    for (const change of changes) {
      const end = await (change.kind === 'request'
        ? followRequest(api, change, getOptions, report)
        : followOperation(api, change, getOptions()));
      if (end.tone !== 'healthy' || changes.length === 1) return report(end);
    }
    const message = `All ${formatCount(changes.length, 'change')} are complete.`;
    if (changes.length > 0) report({ tone: 'healthy', message });
  } catch (error) {
    if (signal.aborted) return;
    if (!(error instanceof Error)) throw error;
    const message = `The change was accepted, but its result is unknown. ${describeError(error)}`;
    report({ tone: 'warning', message });
  }
}

async function followRequest(
  api: ApiClient,
  { id, revision }: Follow,
  getOptions: () => WaitOptions,
  report: Report,
): Promise<Progress> {
  const own = revision === undefined ? {} : { revision };
  let request = await api.waitForRequest(id, { ...getOptions(), ...own });
  const path = `/deployments/${request.identifier}`;
  const subject = `Revision ${revision ?? request.revision} of ${shortName(request.identifier)}`;
  // The result of a pause doesn't depend on the pods.
  if (request.waited.outcome === 'applied' && request.operation !== 'PAUSE') {
    report({ tone: 'progress', message: `${subject} is applied. Waiting for its pods…` });
    request = await api.waitForRequest(id, { ...getOptions(), ...own, until: 'rollout' });
  }
  return { ...describeOutcome(subject, request), path };
}

function describeOutcome(subject: string, { waited, error }: WaitedRequest): Progress {
  const reason = waited.message ?? error?.message ?? '';
  if (waited.health === 'Degraded' && waited.outcome !== 'degraded')
    return { tone: 'warning', message: `${subject} is rolled out, but not healthy. ${reason}` };
  if (waited.pending && (waited.outcome === 'healthy' || waited.outcome === 'applied'))
    return {
      tone: 'warning',
      message: `${subject} is not complete yet. ${waited.pending.join(' ')}`,
    };
  switch (waited.outcome) {
    case 'applied':
    case 'healthy':
      return { tone: 'healthy', message: `${subject} is ${waited.outcome}.` };
    case 'deleted':
      return { tone: 'healthy', message: 'The deployment is deleted.' };
    case 'unverified':
      return { tone: 'healthy', message: `${subject} is applied. It has no pods.` };
    case 'suspended':
      return { tone: 'warning', message: `${subject} is saved, but the rollout is paused.` };
    case 'superseded':
      return { tone: 'warning', message: `${subject} was superseded. ${reason}` };
    case 'failed':
    case 'degraded':
      return { tone: 'critical', message: `${subject} failed: ${reason}`, next: waited.next };
    default:
      return { tone: 'warning', message: unfinished };
  }
}

async function followOperation(api: ApiClient, { id }: Follow, options: WaitOptions) {
  const { status, reason, next, database, endedAt } = await api.waitForOperation(id, options);
  const path = `/databases/${database}`;
  if (endedAt === null) return { tone: 'warning', message: unfinished, path } as const;
  if (status === 'done') return { tone: 'healthy', message: 'Completed.' } as const;
  const tone = failureStatuses.includes(status) ? 'critical' : 'warning';
  const result = status === 'deadline' ? 'Timed out' : capitalize(status);
  return { tone, message: reason ? `${result}: ${reason}` : `${result}.`, next, path } as const;
}
