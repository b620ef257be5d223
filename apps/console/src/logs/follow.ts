/**
 * Streams a log into a buffer. Each request is audited, so a log that has ended isn't polled. It is
 * requested again when the list of pods shows a new container.
 */
import {
  type ApiClient,
  ApiUnreachable,
  type FollowLogsOptions,
  type LogEvent,
  type LogOwner,
  type Schemas,
} from '@windlass/api-client';
import { pause } from '@windlass/base';
import { describeError, hasStatus, isRejection } from '../data/errors.ts';
import { LogBuffer } from './buffer.ts';
import { Position } from './position.ts';

/** The API's limit. */
export const TAIL_LINES_MAX = 100_000;
const RETRY_FIRST_MS = 1_000;
/** Requests that reach the API fill the audit trail, so they back off much further. */
const RETRY_MAX_MS = { unreachable: 4_000, audited: 300_000 };
/** After this long, reading yields to the browser. A backlog of lines would freeze the page. */
const WORK_MAX_MS = 20;
/** ANSI escape sequences, as in the logs themselves. */
const DIM = '\x1b[2m';
const BOLD_YELLOW = '\x1b[1;33m';
const RESET = '\x1b[0m';
const gapNote = 'Lines may be missing here: the container has restarted, or its log was rotated.';

type Pods = readonly Schemas['Pod'][];
type EventOf<Kind> = Extract<LogEvent, { kind: Kind }>;
export type LogState =
  'connecting' | 'waiting' | 'live' | 'reconnecting' | 'paused' | 'ended' | 'failed';

export class LogFollower {
  readonly buffer = new LogBuffer();
  state: LogState = 'connecting';
  message = '';
  /** What the API has chosen to read. */
  source: { pods: readonly string[]; podCount: number; container?: string | undefined } | null =
    null;
  readonly #api: Pick<ApiClient, 'followLogs'>;
  readonly #owner: LogOwner;
  readonly #query: FollowLogsOptions;
  readonly #positions = new Map<string, Position>();
  #pods: Pods | null = null;
  #stopping = new AbortController();

  constructor(api: Pick<ApiClient, 'followLogs'>, owner: LogOwner, query: FollowLogsOptions) {
    this.#api = api;
    this.#owner = owner;
    this.#query = query;
  }

  /** Continues where the last stream stopped. */
  start(): void {
    this.stop();
    this.#stopping = new AbortController();
    this.#report('connecting');
    void this.#follow(this.#stopping.signal);
  }

  stop(): void {
    this.#stopping.abort();
    this.#report('paused');
  }

  /** Requests the log again if a container that it follows has started, restarted or gone. */
  observePods(pods: Pods): void {
    const hasChanged =
      this.#pods !== null &&
      this.#describeContainers(this.#pods) !== this.#describeContainers(pods);
    this.#pods = pods;
    const followsCurrentContainer = !this.#query.run && !this.#query.previous;
    if (hasChanged && followsCurrentContainer && this.state !== 'paused') this.start();
  }

  /** A text that names each container of the followed pods that has a log, with its restarts. */
  #describeContainers(pods: Pods): string {
    const { allPods, pod = this.source?.pods[0] } = this.#query;
    return pods
      .filter(({ name }) => allPods || pod === undefined || name === pod)
      .flatMap(({ name, containers }) =>
        containers
          .filter(({ state, exitCode }) => state !== 'waiting' || exitCode !== null)
          .map((each) => `${name} ${each.name} ${each.restarts}`),
      )
      .join();
  }

  #report(state: LogState, message = ''): void {
    this.state = state;
    this.message = message;
  }

  /** Reads one stream after another, for as long as the state asks for a retry. */
  async #follow(signal: AbortSignal): Promise<void> {
    for (let delayMs = RETRY_FIRST_MS; !signal.aborted; delayMs *= 2) {
      const lastLine = this.buffer.lines.at(-1);
      let delayMaxMs = RETRY_MAX_MS.audited;
      try {
        await this.#read(signal);
      } catch (caught) {
        if (signal.aborted) return;
        const error = toError(caught);
        this.#reportError(error);
        delayMaxMs = getRetryMaxMs(error);
      }
      const needsRetry = this.state === 'reconnecting' || this.state === 'waiting';
      if (!needsRetry) return;
      const hasNewLines = this.buffer.lines.at(-1) !== lastLine;
      delayMs = hasNewLines ? RETRY_FIRST_MS : Math.min(delayMs, delayMaxMs);
      await pause(delayMs, signal);
    }
  }

  #reportError(error: Error): void {
    const isNotStarted = hasStatus(error, 409) && error.code === 'not-started';
    // The pod of a run isn't in the list, so only a retry notices that it has started.
    if (isNotStarted && this.#query.run) {
      this.#report('waiting');
      return;
    }
    const isPermanent = isRejection(error) || hasStatus(error, 409);
    this.#report(isPermanent ? 'failed' : 'reconnecting', describeError(error));
  }

  /** Stays with the pod and container that the API chose at first, as long as the pod exists. */
  #getNextQuery(): FollowLogsOptions {
    if (this.source === null) return this.#query;
    const { pods, container } = this.source;
    const [pod] = pods;
    const { allPods, run } = this.#query;
    const isUnlisted = this.#pods !== null && this.#pods.every(({ name }) => name !== pod);
    if (isUnlisted && !allPods && !run) return this.#query;
    // Continue from the pod that is furthest behind. Lines that were already shown are skipped.
    const shownTimes = pods.map((each) => this.#positions.get(each)?.shown.time ?? '');
    const [sinceTime] = shownTimes.filter((time) => time !== '').sort();
    return {
      ...this.#query,
      ...(!allPods && pod && container && { pod, container }),
      ...(sinceTime && { sinceTime }),
      tailLines: TAIL_LINES_MAX,
    };
  }

  /** Reads one stream to its end. */
  async #read(signal: AbortSignal): Promise<void> {
    const options = { ...this.#getNextQuery(), timestamps: true, signal };
    let yieldedAtMs = performance.now();
    for await (const event of this.#api.followLogs(this.#owner, options)) {
      if (signal.aborted) return;
      this.#takeEvent(event);
      if (shouldYield(yieldedAtMs)) {
        await pause(0);
        yieldedAtMs = performance.now();
      }
    }
  }

  #takeEvent(event: LogEvent): void {
    switch (event.kind) {
      case 'ready':
        return this.#takeReady(event);
      case 'line':
        return this.#takeLine(event.text);
      case 'warning':
        return this.#takeWarning(event);
      case 'end':
        return this.#takeEnd(event);
      default:
        return event satisfies never;
    }
  }

  #takeReady({ pods, podCount, containers, notice }: EventOf<'ready'>): void {
    const previous = this.source;
    if (previous === null && notice !== undefined) this.#note(notice);
    const hasSwitchedPod =
      previous !== null && !this.#query.allPods && pods[0] !== previous.pods[0];
    if (hasSwitchedPod) this.#note(`The pod is gone. Continuing with ${pods[0]}.`);
    this.source = { pods, podCount, container: containers[0] };
    for (const [pod, position] of this.#positions) {
      if (pods.includes(pod)) position.rewind();
      else this.#positions.delete(pod);
    }
    this.#report('live');
  }

  #takeLine(line: string): void {
    // With `allPods`, each line starts with the name of its pod and a space.
    const prefixLength = this.#query.allPods ? line.indexOf(' ') + 1 : 0;
    const hasPrefix = prefixLength > 0;
    const pod = hasPrefix ? line.slice(0, prefixLength - 1) : (this.source?.pods[0] ?? '');
    const position = this.#positions.get(pod) ?? new Position();
    this.#positions.set(pod, position);
    const taken = position.take(line.slice(prefixLength));
    if (taken === null) return;
    if (taken.isAfterGap) this.#note(hasPrefix ? `${pod}: ${gapNote}` : gapNote);
    this.buffer.append(taken.time, hasPrefix ? `${DIM}${pod}${RESET} ${taken.text}` : taken.text);
  }

  #takeWarning({ pod, message }: EventOf<'warning'>): void {
    this.#report('live', this.#query.allPods ? `${pod}: ${message}` : message);
  }

  #takeEnd({ reason, message }: EventOf<'end'>): void {
    if (reason === 'finished') this.#report('ended', this.message);
    else this.#report(statesByEndReason[reason] ?? 'reconnecting', message);
  }

  #note(text: string): void {
    this.buffer.append('', `${BOLD_YELLOW}--- ${text} ---`);
  }
}

/** After any other reason, the follower reconnects. */
const statesByEndReason: Record<string, LogState> = {
  // The limit is an hour, after which the tab is probably forgotten.
  'time-limit': 'paused',
  'access-lost': 'failed',
  'preview-closed': 'failed',
  'pod-stopped': 'ended',
};

function toError(caught: unknown): Error {
  return caught instanceof Error ? caught : new Error(String(caught));
}

function getRetryMaxMs(error: Error): number {
  const isUnreachable = error instanceof ApiUnreachable || hasStatus(error, 502, 504);
  return isUnreachable ? RETRY_MAX_MS.unreachable : RETRY_MAX_MS.audited;
}

function shouldYield(yieldedAtMs: number): boolean {
  const hasWorkedLong = performance.now() - yieldedAtMs >= WORK_MAX_MS;
  // Timers are slow in a hidden tab, and nobody is waiting there.
  return hasWorkedLong && !globalThis.document?.hidden;
}
