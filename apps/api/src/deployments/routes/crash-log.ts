/** Serves the log lines that the worker has saved of a degraded revision. */
import { formatAge } from '@windlass/base';
import { crashLogLimits } from '@windlass/deployment-model';
import type { CrashLog } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import type { Pod } from '@windlass/kube-model';
import type { FastifyReply } from 'fastify';
import { getActiveStatuses } from '../../common/cluster/pods.ts';
import { type LogQuery, rejectContradictions } from '../../logs/log-endpoint.ts';
import { formatFinishedLog } from '../../logs/log-streams.ts';

/** Whether the saved lines are those of the latest crash, and the cluster no longer has them. */
export function isLatestCrash(saved: CrashLog, pods: readonly Pod[], query: LogQuery): boolean {
  if (!isSelected(saved, query)) return false;
  const remaining = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  if (remaining.some(({ metadata }) => metadata.name === saved.pod)) return false;
  if (query.pod !== undefined) return true;
  return !remaining.flatMap(getActiveStatuses).some(({ state, lastState }) => {
    const exit = state?.terminated ?? lastState?.terminated;
    return Date.parse(exit?.finishedAt ?? '') > saved.savedAt.getTime();
  });
}

function isSelected(saved: CrashLog, query: LogQuery): boolean {
  const { pod = saved.pod, container = saved.container } = query;
  return pod === saved.pod && container === saved.container;
}

export function noCrashLog(revision: number): WindlassError {
  const detail = `This deployment has no saved log for revision ${revision}. The last lines are only saved if a revision degrades, and if an admin hasn't turned saving off. They are deleted after ${crashLogLimits.keptDays} days, or with the deployment.`;
  return new WindlassError('not-found', detail);
}

/** Responds like `sendLogs`. @throws `validation-failed`; `not-found` for the pod or container */
export async function sendCrashLog(
  reply: FastifyReply,
  saved: CrashLog,
  query: LogQuery,
  { nowMs, audit }: { readonly nowMs: number; readonly audit: () => Promise<void> },
): Promise<FastifyReply> {
  rejectContradictions(query);
  const { revision, pod, container, savedAt } = saved;
  const source = `container ${container} in pod ${pod}`;
  if (!isSelected(saved, query))
    throw new WindlassError('not-found', `Only the log of ${source} was saved.`);
  const age = formatAge(nowMs - savedAt.getTime());
  const lines = selectLines(saved, query, nowMs);
  await audit();
  return reply
    .header(
      'x-notice',
      `Showing the last lines of revision ${revision}, saved ${age} ago from ${source}.`,
    )
    .header('x-saved-revision', revision)
    .header('x-pod', pod)
    .header('x-container', container)
    .header('x-pod-count', 1)
    .type(`${query.follow ? 'text/event-stream' : 'text/plain'}; charset=utf-8`)
    .send(query.follow ? formatFinishedLog(lines) : lines.map((line) => `${line}\n`).join(''));
}

function selectLines({ pod, lines }: CrashLog, query: LogQuery, nowMs: number): string[] {
  const { sinceTime, sinceSeconds = Number.POSITIVE_INFINITY, tailLines = lines.length } = query;
  const sinceMs = sinceTime === undefined ? nowMs - sinceSeconds * 1_000 : Date.parse(sinceTime);
  return lines
    .filter(({ at }) => Date.parse(at) >= sinceMs)
    .slice(-tailLines)
    .map(({ at, text }) => (query.timestamps ? `${at} ${text}` : text))
    .map((line) => (query.allPods ? `${pod} ${line}` : line));
}
