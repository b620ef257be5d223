/** A workload sends requests during the faults, and checks the results at the end. */
import type { Fault } from '../faults/fault.ts';

/** A broken guarantee, with the details that help to investigate it. */
export type Violation = {
  /** Name of the rule: `lost`, `duplicated`, `stuck`, … */
  readonly rule: string;
  /** The deployment, request or other object that it is about. */
  readonly subject: string;
  readonly detail: string;
  readonly fields: Readonly<Record<string, unknown>>;
};

/** For the progress line: the number of violations, and the newest one. */
export function describeViolations(violations: readonly Violation[]): string {
  const last = violations.at(-1);
  if (last === undefined) return '0 violations';
  return `${violations.length} violations, the newest: ${last.rule} ${last.subject}: ${last.detail}`;
}

export type SummaryRow = { readonly name: string; readonly value: string };

export type Workload = {
  readonly name: string;
  /** Faults of this workload. The schedule mixes them with the others. */
  readonly faults: readonly Fault[];
  readonly start: () => Promise<void>;
  /** Sends as many requests as possible at once, in the background. */
  readonly burst: () => void;
  /** Starts nothing new, and waits for requests in progress, within a deadline. */
  readonly stop: () => Promise<void>;
  /** One line: accepted, succeeded, failed, pending. Never rejects. */
  readonly progress: () => Promise<string>;
  /**
   * The current violations. Called repeatedly until there are none, or until the deadline. Rejects
   * if the platform can't be read, which combineWorkloads() turns into a violation.
   */
  readonly check: () => Promise<readonly Violation[]>;
  readonly summary: () => Promise<readonly SummaryRow[]>;
  /** Deletes what it has created. Only called after a run without violations. */
  readonly clear: () => Promise<void>;
  /** Closes its connections. */
  readonly close: () => Promise<void>;
};

export type CountedWorkload = Workload & {
  /** Returns a counter of the requests that are accepted from now on, and have succeeded. */
  readonly countFromNow: () => () => Promise<number>;
};
