/** The query, responses and handler that the log endpoints of deployments and databases share. */

import { WindlassError } from '@windlass/errors';
import type { KubeClient } from '@windlass/kube';
import { isOnLostNode, type Pod } from '@windlass/kube-model';
import type { FastifyReply } from 'fastify';
import { type Static, Type } from 'typebox';
import { integer, label, subdomain } from '../common/http/schemas/primitives.ts';
import {
  eventStreamContent,
  problemResponses,
  responseHeader,
} from '../common/http/schemas/responses.ts';
import { allPodsMax, chooseLogs, type LogTarget } from './choose-logs.ts';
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
export type LogQuery = Static<ReturnType<typeof logQuery>>;

export const logDescription =
  'At most the last 256 KiB for each pod: X-Notice says what was cut. With `follow`, there is no such limit, and each line is an event without a name. A `warning` event reports a pod whose log has broken off while others continue, and `end` gives the reason why the stream ended. The log of a container that has exited ends with its termination message. Each read is recorded in the audit trail.';

export const logResponses = {
  200: {
    description: 'The log.',
    headers: {
      'X-Pod': responseHeader('The pods that were read, separated by commas.'),
      'X-Container': responseHeader('The container that was read in each of them.'),
      'X-Pod-Count': responseHeader('The total number of pods, whether read or not.'),
      'X-Notice': responseHeader(
        'For users: which pods were skipped, which lines were cut, or that the lines are saved ones.',
      ),
      'X-Saved-Revision': responseHeader(
        'Only for the saved lines of a deployment: their revision.',
      ),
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
  /** Records the read. It is called once the log is open, and nothing is sent if it fails. */
  readonly audit: () => Promise<void>;
};

/** @throws `validation-failed` for contradicting options; `not-found` for the pod or container */
export async function sendLogs(
  streams: LogStreams,
  reply: FastifyReply,
  query: LogQuery & { readonly hasEnded?: boolean },
  source: LogSource,
): Promise<FastifyReply> {
  rejectContradictions(query);
  const { kube, namespace, isVisible } = source;
  // The remaining options are the same for each pod that is read.
  const {
    pod: _pod,
    allPods = false,
    container: _container,
    previous: _previous,
    follow = false,
    ...options
  } = query;
  const open = async (chosen: readonly LogTarget[]) => {
    const read = { kube, namespace, targets: chosen, options, prefixWithPod: allPods };
    const { caller } = reply.request;
    if (!follow) return readLogs(read);
    const signal = whenClosed(reply);
    return {
      text: await streams.open({ caller, namespace, read, isVisible, signal }),
      notices: [],
    };
  };
  const { body, targets, notices: skipped } = await openOnRespondingNode(query, source, open);
  const notices = [...skipped, ...body.notices];
  // If this fails, the end of the error response closes a followed log.
  await source.audit();
  if (notices.length > 0) reply.header('x-notice', notices.join(' '));
  // Otherwise, buffering proxies would delay the lines.
  if (follow) reply.header('x-accel-buffering', 'no');
  return reply
    .header('x-pod', targets.map((target) => target.pod).join(','))
    .header('x-container', targets.map((target) => target.container).join(','))
    .header('x-pod-count', source.pods.length)
    .type(`${follow ? 'text/event-stream' : 'text/plain'}; charset=utf-8`)
    .send(body.text);
}

export function rejectContradictions(query: LogQuery): void {
  if (query.pod !== undefined && query.allPods) {
    throw new WindlassError('validation-failed', 'Select either one pod or all pods.', {
      fields: [{ field: 'query.allPods', message: 'cannot be combined with a pod name' }],
    });
  }
  if (query.sinceTime !== undefined && query.sinceSeconds !== undefined) {
    throw new WindlassError('validation-failed', 'Select either a time or an age.', {
      fields: [{ field: 'query.sinceTime', message: 'cannot be combined with sinceSeconds' }],
    });
  }
}

type OpenedLogs<Body> = {
  readonly body: Body;
  readonly targets: readonly LogTarget[];
  /** Sentences about the pods that were skipped. */
  readonly notices: readonly string[];
};

/**
 * Chooses the pods to read, avoiding lost nodes, and opens their logs.
 *
 * Kubernetes needs about a minute to notice a lost node, and only marks the pods that were ready.
 * So the chosen pod's node may still fail. In that case, this tries one pod on another node.
 */
async function openOnRespondingNode<Body>(
  query: LogQuery,
  { pods, mainContainer }: LogSource,
  open: (targets: readonly LogTarget[]) => Promise<Body>,
): Promise<OpenedLogs<Body>> {
  const lostNodes = findLostNodes(pods);
  const targets = chooseLogs(pods, { ...query, lostNodes }, mainContainer);
  const [first] = targets;
  if (first === undefined) {
    throw new WindlassError('not-found', 'The pod or container was not found.');
  }
  const notices = query.pod === undefined ? describeSkippedPods(pods, lostNodes) : [];
  try {
    return { body: await open(targets), targets, notices };
  } catch (error) {
    const hasNodeFailed = error instanceof WindlassError && isNodeFailure(error.cause);
    if (!hasNodeFailed || query.allPods) throw error;

    const avoided = new Set([...lostNodes, first.node]);
    const fallback = chooseLogs(pods, { ...query, lostNodes: avoided }, mainContainer);
    const hasNoOtherLog = fallback.some(({ absence }) => absence !== null);
    if (hasNoOtherLog) throw error;
    // Only this request has failed, so the notice doesn't claim that the node is down.
    const notice = `Skipped pod ${first.pod}, because its log could not be read from node ${first.node}.`;
    return { body: await open(fallback), targets: fallback, notices: [...notices, notice] };
  }
}

type NodeNames = ReadonlySet<string | undefined>;

function findLostNodes(pods: readonly Pod[]): NodeNames {
  const lostPods = pods.filter((pod) => isOnLostNode(pod, Date.now()));
  return new Set(lostPods.map(({ spec }) => spec?.nodeName));
}

/** One sentence for all pods on lost nodes, or none if there is no such pod. */
function describeSkippedPods(pods: readonly Pod[], lostNodes: NodeNames): readonly string[] {
  const [first, ...rest] = pods.filter(({ spec }) => lostNodes.has(spec?.nodeName));
  if (first === undefined) return [];
  const more = rest.length === 0 ? '' : ` (and ${rest.length} more)`;
  return [
    `Skipped pod ${first.metadata.name}${more}, because its node ${first.spec?.nodeName} is not responding.`,
  ];
}

/** Unlike `request.signal`, this also detects a client that has already disconnected. */
function whenClosed({ raw }: FastifyReply): AbortSignal {
  if (raw.destroyed) return AbortSignal.abort();
  const closed = new AbortController();
  raw.once('close', () => closed.abort());
  return closed.signal;
}
