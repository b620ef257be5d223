/** The query, responses and handler that the log endpoints of deployments and databases share. */

import { WindlassError } from '@windlass/errors';
import type { KubeClient } from '@windlass/kube';
import { isOnLostNode, type Pod } from '@windlass/kube-model';
import type { FastifyReply } from 'fastify';
import { type Static, Type } from 'typebox';
import { integer, label, subdomain } from '../http/schemas/primitives.ts';
import { eventStreamContent, problemResponses, responseHeader } from '../http/schemas/responses.ts';
import { allPodsMax, chooseLogs } from './choose-logs.ts';
import type { Follow, LogStreams } from './log-streams.ts';
import { isNodeFailure, readLogs } from './logs.ts';

/** About the 10 MiB that a kubelet keeps. Only `follow` returns that much, because it streams. */
const tailLinesMax = 100_000;

const flag = (description: string) => Type.Optional(Type.Boolean({ description, default: false }));

export function logQuery(tailLinesDefault?: number) {
  return Type.Object(
    {
      pod: Type.Optional(
        subdomain(
          'Name of the pod. Default: an unhealthy pod, otherwise the newest, on a node that responds.',
        ),
      ),
      allPods: flag(
        `Reads up to ${allPodsMax} pods, unhealthy ones first. Each line is prefixed with the pod name and a space.`,
      ),
      container: Type.Optional(
        label('Name of the container. Default: a failing container, otherwise the main one.'),
      ),
      tailLines: Type.Optional(
        Type.Integer({
          description: 'Number of lines from the end, for each pod.',
          minimum: 1,
          maximum: tailLinesMax,
          ...(tailLinesDefault && { default: tailLinesDefault }),
        }),
      ),
      sinceSeconds: Type.Optional(integer('Maximum age of the lines, in seconds.', 1, 31_536_000)),
      sinceTime: Type.Optional(
        Type.String({ description: 'Only lines from this second on.', format: 'date-time' }),
      ),
      previous: flag('Returns the log of the container before its last restart.'),
      timestamps: flag('Adds a timestamp to each line.'),
      follow: flag('Streams new lines as server-sent events, for at most an hour.'),
    },
    { additionalProperties: false },
  );
}
type LogQuery = Static<ReturnType<typeof logQuery>>;

export const logDescription =
  'At most 256 KiB for each pod. With `follow`, there is no such limit, and each line is an event without a name. A `warning` event reports a pod whose log could not be read, and `end` gives the reason why the stream ended. Each read is recorded in the audit trail.';

export const logResponses = {
  200: {
    description: 'The log.',
    headers: {
      'X-Pod': responseHeader('The pods that were read, separated by commas.'),
      'X-Container': responseHeader('The container that was read in each of them.'),
      'X-Pod-Count': responseHeader('The total number of pods, whether read or not.'),
      'X-Notice': responseHeader('Only if a node is not responding: which pods were skipped.'),
    },
    content: {
      'text/plain': { schema: { type: 'string' } },
      ...eventStreamContent(
        '`warning` or `end`. A line of the log has no name.',
        'A line of the log, or JSON for a named event.',
      ),
    },
  },
  ...problemResponses('not-found', 'not-started', 'conflict'),
};

type LogSource = Pick<Follow, 'isVisible'> & {
  readonly kube: KubeClient;
  readonly namespace: string;
  /** The pods that the caller may read, newest first. Other names return 404. */
  readonly pods: readonly Pod[];
  readonly mainContainer?: string;
};

/** @throws `validation-failed` for contradicting options; `not-found` for the pod or container */
export async function sendLogs(
  streams: LogStreams,
  reply: FastifyReply,
  query: LogQuery & { readonly hasEnded?: boolean },
  { kube, namespace, pods, mainContainer, isVisible }: LogSource,
): Promise<FastifyReply> {
  const {
    pod,
    allPods = false,
    container: _container,
    previous: _previous,
    follow = false,
    ...options
  } = query;
  if (pod !== undefined && allPods) {
    throw new WindlassError('validation-failed', 'Select either one pod or all pods.', {
      fields: [{ field: 'query.allPods', message: 'cannot be combined with a pod name' }],
    });
  }
  if (query.sinceTime !== undefined && query.sinceSeconds !== undefined) {
    throw new WindlassError('validation-failed', 'Select either a time or an age.', {
      fields: [{ field: 'query.sinceTime', message: 'cannot be combined with sinceSeconds' }],
    });
  }
  const lost = pods.filter((each) => isOnLostNode(each, Date.now()));
  const lostNodes = new Set(lost.map(({ spec }) => spec?.nodeName));
  const choose = () => chooseLogs(pods, { ...query, lostNodes }, mainContainer);
  let targets = choose();
  if (targets.length === 0) {
    throw new WindlassError('not-found', 'The pod or container was not found.');
  }
  const open = async () => {
    const read = { kube, namespace, targets, options, prefixWithPod: allPods };
    const { caller } = reply.request;
    if (!follow) return readLogs(read);
    return streams.open({ caller, read, isVisible, signal: whenClosed(reply) });
  };
  let notice = pod === undefined ? describeSkipped(pods, lostNodes) : '';
  // Kubernetes needs about a minute to notice a lost node, and only marks pods that were ready.
  const body = await open().catch((error: unknown) => {
    if (!(error instanceof WindlassError && isNodeFailure(error.cause)) || allPods) throw error;
    const [failed] = targets;
    lostNodes.add(failed?.node);
    targets = choose();
    if (targets[0]?.absence) throw error;
    // Only this request has failed, which doesn't prove that the node is down.
    notice =
      `${notice} Skipped pod ${failed?.pod}, because its log could not be read from node ${failed?.node}.`.trim();
    return open();
  });
  if (notice !== '') reply.header('x-notice', notice);
  // Otherwise, buffering proxies would delay the lines.
  if (follow) reply.header('x-accel-buffering', 'no');
  return reply
    .header('x-pod', targets.map((target) => target.pod).join(','))
    .header('x-container', targets.map((target) => target.container).join(','))
    .header('x-pod-count', pods.length)
    .type(`${follow ? 'text/event-stream' : 'text/plain'}; charset=utf-8`)
    .send(body);
}

function describeSkipped(pods: readonly Pod[], lostNodes: ReadonlySet<unknown>): string {
  const [first, ...rest] = pods.filter(({ spec }) => lostNodes.has(spec?.nodeName));
  if (first === undefined) return '';
  const more = rest.length === 0 ? '' : ` (and ${rest.length} more)`;
  return `Skipped pod ${first.metadata.name}${more}, because its node ${first.spec?.nodeName} is not responding.`;
}

/** Unlike `request.signal`, this also detects a client that has already disconnected. */
function whenClosed({ raw }: FastifyReply): AbortSignal {
  if (raw.destroyed) return AbortSignal.abort();
  const closed = new AbortController();
  raw.once('close', () => closed.abort());
  return closed.signal;
}
