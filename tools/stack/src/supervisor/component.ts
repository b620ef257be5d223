/** What the supervisor keeps running. It doesn't know what a component does. */
import type { ProcessIdentity } from '@windlass/testkit';

export type Instance = {
  /** Null if the component isn't a process of ours. */
  readonly process: ProcessIdentity | null;
  /** Resolves with the reason when it has exited. Never rejects. */
  readonly exited: Promise<Exit>;
  /** Stops it gracefully, or kills it after its deadline. Resolves when it has exited. */
  readonly stop: () => Promise<void>;
};

export type Exit = {
  /** True for exit code 0, which is success for a component that runs once. */
  readonly clean: boolean;
  /** Such as `exit code 1` or `killed by SIGKILL`. */
  readonly reason: string;
};

export type Component = {
  readonly name: string;
  /** Names of the components that must be ready before it starts, and that stop after it. */
  readonly after: readonly string[];
  readonly port: number | null;
  readonly logFile: string;
  /** `once`: it is ready when it has exited without an error. */
  readonly runs: 'always' | 'once';
  /** The user's own server. It is only probed, never started. */
  readonly external: boolean;
  /**
   * Starts the component. Rejects with a message for the user if it can't be started. When the
   * signal aborts, this must settle soon. It must then stop or return whatever it has already
   * started. If it waits until the component is ready, it must wait for `startDeadlineMs`.
   */
  readonly launch: (signal: AbortSignal, startDeadlineMs: number) => Promise<Instance>;
  /**
   * Null if it is ready, otherwise the reason why it isn't. Has a time limit and never rejects. For
   * a component that runs once: its progress, or null if it doesn't report any.
   */
  readonly probe: (signal: AbortSignal) => Promise<string | null>;
  /** For a component that may need longer than the supervisor's `readyDeadlineMs`. */
  readonly readyDeadlineMsMin?: number;
};

/** The suffix of a probe's result if nothing listens on the component's port. */
export const connectionRefused = 'connection refused';

export function describeExit(code: number | null, signal: NodeJS.Signals | null): string {
  return signal === null ? `exit code ${code}` : `killed by ${signal}`;
}
