/** Follows logs. It doesn't reconnect. To continue, pass the last timestamp as `sinceTime`. */
import type { EventSource } from './events.ts';
import type { operations } from './gen/openapi.ts';
import { ApiUnreachable, readProblem, UnreachableReason } from './problem.ts';
import { EVENT_STREAM, readEvents, SILENCE_MS_DEFAULT, type SseEvent } from './read-events.ts';

export type LogOwner = { readonly deployment: string } | { readonly database: string };

type LogQuery = NonNullable<operations['getDeploymentLogs']['parameters']['query']>;

export type FollowLogsOptions = Omit<LogQuery, 'follow'> & {
  /** Throw after this time without any data. Must exceed the API's heartbeat interval. */
  readonly silenceMs?: number;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal;
};

export type LogEvent =
  /** The first event: the pods that are followed, the container in each, and the number of all pods. */
  | {
      readonly kind: 'ready';
      readonly pods: readonly string[];
      readonly containers: readonly string[];
      readonly podCount: number;
      /** For users: which pods were skipped, or that the lines are saved ones. */
      readonly notice?: string | undefined;
    }
  /** Without a line break. With `allPods`, it is prefixed with the pod name. */
  | { readonly kind: 'line'; readonly text: string }
  /** The log of this pod has broken off. The other logs continue. */
  | { readonly kind: 'warning'; readonly pod: string; readonly message: string }
  /** The last event. `reason` is `finished` if the logs have ended; docs/reference/deployments.md has the others. */
  | { readonly kind: 'end'; readonly reason: string; readonly message: string };

/** @throws ApiProblem if the API returns an error; ApiUnreachable if the connection fails or breaks */
export async function* followLogs(
  source: EventSource,
  owner: LogOwner,
  options: FollowLogsOptions = {},
): AsyncGenerator<LogEvent, void, undefined> {
  const {
    signal = new AbortController().signal,
    silenceMs = SILENCE_MS_DEFAULT,
    ...query
  } = options;
  const response = await open(source, logsUrl(source.baseUrl, owner, query), signal);
  if (response === null) return;
  const { headers, body } = response;
  if (!response.ok || body === null || !headers.get('content-type')?.startsWith(EVENT_STREAM)) {
    throw await readProblem(response, source.deps.clock.nowMs());
  }
  const stream = readEvents(body, signal, silenceMs);
  try {
    const pods = headers.get('x-pod')?.split(',') ?? [];
    const containers = headers.get('x-container')?.split(',') ?? [];
    const podCount = Number(headers.get('x-pod-count'));
    yield {
      kind: 'ready',
      pods,
      containers,
      podCount,
      notice: headers.get('x-notice') ?? undefined,
    };
    for await (const sent of stream.events()) {
      const event = toLogEvent(sent);
      if (event !== null) yield event;
      if (event?.kind === 'end') return;
    }
  } finally {
    stream.close();
  }
  if (!signal.aborted) throw new ApiUnreachable(UnreachableReason.Network, 1, stream.cause());
}

/** Null if the caller has aborted. The deadline only applies to the start of the response. */
async function open(source: EventSource, url: URL, signal: AbortSignal): Promise<Response | null> {
  const headers = { ...(await source.headers()), accept: EVENT_STREAM };
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), source.deadlineMs);
  try {
    const either = AbortSignal.any([timeout.signal, signal]);
    return await source.deps.fetch(
      new Request(url, { headers, redirect: 'manual', signal: either }),
    );
  } catch (error) {
    if (signal.aborted) return null;
    const reason = timeout.signal.aborted ? UnreachableReason.Deadline : UnreachableReason.Network;
    throw new ApiUnreachable(reason, 1, error);
  } finally {
    clearTimeout(timer);
  }
}

function logsUrl(baseUrl: string, owner: LogOwner, query: LogQuery): URL {
  const [kind, name] =
    'deployment' in owner ? ['deployments', owner.deployment] : ['databases', owner.database];
  const url = new URL(`${baseUrl}/api/v1/${kind}/${encodeURIComponent(name)}/logs?follow=true`);
  for (const [key, value] of Object.entries(query)) {
    if (value !== undefined) url.searchParams.set(key, String(value));
  }
  return url;
}

/** Null for events that a later API may add. */
function toLogEvent({ event, data }: SseEvent): LogEvent | null {
  if (event === 'message') return { kind: 'line', text: data };
  return event === 'warning' || event === 'end' ? { ...JSON.parse(data), kind: event } : null;
}
