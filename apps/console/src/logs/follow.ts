/**
 * Streams a log into a buffer. Each request is audited, so a log that has ended isn't polled. It is
 * requested again when the list of pods shows a new container.
 */
import {
  type ApiClient,
  ApiUnreachable,
  type FollowLogsOptions,
  type LogOwner,
  type Schemas,
} from '@windlass/api-client';
import { pause } from '@windlass/base';
import { describeError, hasStatus, isRejection } from '../data/errors.ts';
import { LogBuffer } from './buffer.ts';
import { Position } from './position.ts';

/** The API's limit. */
export const TAIL_LINES_MAX = 100_000;
/** Requests that reach the API fill the audit trail, so they back off much further. */
const RETRY_MAX_MS = { unreachable: 4_000, audited: 300_000 };
/** Lines that have already arrived would otherwise be read in one long task. */
const WORK_MAX_MS = 20;
const gapNote = 'Lines may be missing here: the container has restarted, or its log was rotated.';

type Pods = readonly Schemas['Pod'][];
export type LogState =
  | 'connecting'
  | 'waiting'
  | 'live'
  | 'reconnecting'
  | 'paused'
  | 'ended'
  | 'failed';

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

  observePods(pods: Pods): void {
    const { allPods, run, previous, pod = this.source?.pods[0] } = this.#query;
    const describe = (all: Pods) =>
      all
        .filter(({ name }) => allPods || pod === undefined || name === pod)
        .flatMap(({ name, containers }) =>
          containers
            .filter(({ state, exitCode }) => state !== 'waiting' || exitCode !== null)
            .map((each) => `${name} ${each.name} ${each.restarts}`),
        )
        .join();
    const hasChanged = this.#pods !== null && describe(this.#pods) !== describe(pods);
    this.#pods = pods;
    if (hasChanged && !run && !previous && this.state !== 'paused') this.start();
  }

  #report(state: LogState, message = ''): void {
    this.state = state;
    this.message = message;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    for (let delayMs = 1_000; !signal.aborted; delayMs *= 2) {
      const lastLine = this.buffer.lines.at(-1);
      try {
        await this.#read(signal);
      } catch (caught) {
        if (signal.aborted) return;
        const error = caught instanceof Error ? caught : new Error(String(caught));
        // The pod of a run isn't in the list, so only a retry notices that it has started.
        if (hasStatus(error, 409) && this.#query.run && error.code === 'not-started')
          this.#report('waiting');
        else {
          const isPermanent = isRejection(error) || hasStatus(error, 409);
          this.#report(isPermanent ? 'failed' : 'reconnecting', describeError(error));
        }
        if (error instanceof ApiUnreachable || hasStatus(error, 502, 504))
          delayMs = Math.min(delayMs, RETRY_MAX_MS.unreachable);
      }
      if (this.state !== 'reconnecting' && this.state !== 'waiting') return;
      delayMs =
        this.buffer.lines.at(-1) === lastLine ? Math.min(delayMs, RETRY_MAX_MS.audited) : 1_000;
      await pause(delayMs, signal);
    }
  }

  /** Stays with the pod and container that the API chose at first, as long as the pod exists. */
  #getNextQuery(): FollowLogsOptions {
    if (this.source === null) return this.#query;
    const { pods, container } = this.source;
    const { allPods, run } = this.#query;
    const isGone = this.#pods?.every(({ name }) => name !== pods[0]) && !allPods && !run;
    if (isGone) return this.#query;
    const [sinceTime] = pods.flatMap((pod) => this.#positions.get(pod)?.shown.time || []).sort();
    return {
      ...this.#query,
      ...(!allPods && pods[0] && container && { pod: pods[0], container }),
      ...(sinceTime && { sinceTime }),
      tailLines: TAIL_LINES_MAX,
    };
  }

  async #read(signal: AbortSignal): Promise<void> {
    const options = { ...this.#getNextQuery(), timestamps: true, signal };
    let [warningCount, restedAtMs] = [0, performance.now()];
    for await (const event of this.#api.followLogs(this.#owner, options)) {
      if (signal.aborted) return;
      if (event.kind === 'line') this.#takeLine(event.text);
      else if (event.kind === 'ready') {
        const { pods, podCount, containers, notice } = event;
        if (notice !== undefined && this.source === null) this.#note(notice);
        if (this.source && !options.allPods && pods[0] !== this.source.pods[0])
          this.#note(`The pod is gone. Continuing with ${pods[0]}.`);
        this.source = { pods, podCount, container: containers[0] };
        for (const pod of this.#positions.keys())
          if (!pods.includes(pod)) this.#positions.delete(pod);
        for (const position of this.#positions.values()) position.rewind();
        this.#report('live');
      } else if (event.kind === 'warning') {
        warningCount += 1;
        this.#report('live', options.allPods ? `${event.pod}: ${event.message}` : event.message);
      } else if (event.reason !== 'finished') {
        this.#report(statesAfter[event.reason] ?? 'reconnecting', event.message);
      } else {
        // A stream also finishes when the API has lost its connections to the cluster.
        this.#report(
          warningCount === this.source?.pods.length ? 'reconnecting' : 'ended',
          this.message,
        );
      }
      // Timers are slow in a hidden tab, and nobody is waiting there.
      if (performance.now() - restedAtMs < WORK_MAX_MS || globalThis.document?.hidden) continue;
      await pause(0);
      restedAtMs = performance.now();
    }
  }

  #takeLine(line: string): void {
    const start = this.#query.allPods ? line.indexOf(' ') + 1 : 0;
    const pod = start > 0 ? line.slice(0, start - 1) : (this.source?.pods[0] ?? '');
    const position = this.#positions.get(pod) ?? new Position();
    this.#positions.set(pod, position);
    const taken = position.take(line.slice(start));
    if (taken === null) return;
    if (taken.isAfterGap) this.#note(start > 0 ? `${pod}: ${gapNote}` : gapNote);
    this.buffer.append(taken.time, start > 0 ? `\x1b[2m${pod}\x1b[0m ${taken.text}` : taken.text);
  }

  #note(text: string): void {
    this.buffer.append('', `\x1b[1;33m--- ${text} ---`);
  }
}

/** After an hour, the tab is probably forgotten. */
const statesAfter: Record<string, LogState> = { 'time-limit': 'paused', 'access-lost': 'failed' };
