/** Finds the log that a request means: that of a run, of the pods, or the saved one of a crash. */
import { getJobContainer } from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import type { FastifyReply } from 'fastify';
import { auditRead } from '../../audit/audit-read.ts';
import { requireKube } from '../../common/cluster/connection.ts';
import { toScope } from '../../common/http/caller.ts';
import { type LogQuery, sendLogs } from '../../logs/log-endpoint.ts';
import { readDeploymentObjects } from '../cluster.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { requireDeployment } from '../find.ts';
import { findRunContext, requireRun } from '../runs.ts';
import { isLatestCrash, noCrashLog, sendCrashLog } from './crash-log.ts';

export const tailLinesDefault = 200;

type Query = LogQuery & { readonly revision?: number };

export async function sendDeploymentLogs(
  deps: DeploymentDeps,
  reply: FastifyReply,
  id: string,
  { revision, ...given }: Query,
): Promise<FastifyReply> {
  const { requests, nowMs } = deps;
  const query = { tailLines: tailLinesDefault, ...given };
  const scope = toScope(reply.request.caller);
  const record = await requireDeployment(requests, scope, id);
  const audit = () => auditRead(deps, reply.request, 'deployment.logs', id, record.namespace);
  if (revision !== undefined) {
    const selected = await requests.findCrashLog(scope, id, revision);
    if (selected === null) throw noCrashLog(revision);
    return sendCrashLog(reply, selected, query, { nowMs: nowMs(), audit });
  }
  const { pods, container } = await readDeploymentObjects(deps, record);
  const saved = query.previous ? await requests.findCrashLog(scope, id) : null;
  if (saved !== null && isLatestCrash(saved, pods, query))
    return sendCrashLog(reply, saved, query, { nowMs: nowMs(), audit });
  return sendLogs(deps.logStreams, reply, query, {
    kube: requireKube(deps.kube),
    namespace: record.namespace,
    pods,
    mainContainer: container,
    audit,
    isVisible: async (current) =>
      (await requests.getDeployment(current, id))?.requestId === record.requestId,
  });
}

export async function sendRunLogs(
  deps: DeploymentDeps,
  reply: FastifyReply,
  id: string,
  { run, revision, ...given }: Query & { readonly run: string },
): Promise<FastifyReply> {
  if (revision !== undefined) {
    throw new WindlassError('validation-failed', 'Select either a run or a revision.', {
      fields: [{ field: 'query.revision', message: 'cannot be combined with a run' }],
    });
  }
  const query = given.follow ? given : { tailLines: tailLinesDefault, ...given };
  const context = await findRunContext(deps, reply.request.caller, id);
  const { namespace, id: requestId } = context.request;
  const { job, pod, result } = await requireRun(context, run);
  if (!pod) throw new WindlassError('conflict', `${run} has no pod, so it has no log.`);
  // Once the command has started, a failing sidecar doesn't matter.
  const container = result.startedAt && getJobContainer(job);
  const hasEnded = result.state === 'succeeded' || result.state === 'failed';
  const choice = { ...(container && { container }), ...query, hasEnded };
  return sendLogs(deps.logStreams, reply, choice, {
    kube: requireKube(deps.kube),
    namespace,
    pods: [pod],
    audit: () => auditRead(deps, reply.request, 'deployment.logs', id, namespace),
    isVisible: async (scope) => (await deps.requests.getRequest(scope, requestId)) !== null,
  });
}
