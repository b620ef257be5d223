/** What the supervisor needs from its caller. */
import { type Clock, type Random, systemClock, systemRandom } from '@windlass/base';
import type { ComponentState, ComponentStatus } from '../state/state-file.ts';
import type { Component } from './component.ts';
import { type RestartPolicy, restartPolicy } from './restart-policy.ts';

/** Why a component must not run now, although everything it needs is ready. */
export type Hold = {
  readonly state: typeof ComponentState.Foreground | typeof ComponentState.Off;
  readonly reason: string;
};

export type SuperviseOptions = {
  readonly components: readonly Component[];
  readonly policy: RestartPolicy;
  /** How often a running component is probed, in milliseconds. */
  readonly probeIntervalMs: number;
  /** Maximum time from a start to the first successful probe. After that, it is restarted. */
  readonly readyDeadlineMs: number;
  /** A ready component is restarted if its port refuses connections for this long. */
  readonly notListeningMsMax: number;
  readonly clock: Clock;
  readonly random: Pick<Random, 'next'>;
  /** Whether something else is responsible for the component. Called again after each `wake`. */
  readonly findHold: (name: string) => Hold | null;
  /** Called immediately after each change, before anything depends on it. */
  readonly onChange: (statuses: readonly ComponentStatus[]) => void;
  /** A line for the supervisor's log. */
  readonly note: (component: Component, line: string) => void;
};

/** The timing for real components. Tests use shorter times. */
export const stackTiming = {
  policy: restartPolicy,
  // Short enough to keep `make status` up to date, long enough to cost nothing.
  probeIntervalMs: 2_000,
  // A start takes seconds. This limit is for an overloaded machine.
  readyDeadlineMs: 180_000,
  // Under too much load, the stand-in for Kinesis stops listening on its port. It saves its data
  // every 10 s, and consumers may have read this data already. So it gets time to save it before a
  // restart.
  notListeningMsMax: 30_000,
  clock: systemClock,
  random: systemRandom,
} satisfies Partial<SuperviseOptions>;
