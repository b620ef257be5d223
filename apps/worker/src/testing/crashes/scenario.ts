/** What the explorer needs from a test. Start reading at explore.ts. */
import type { Intercept } from './writes.ts';

export type World = {
  /** One step of a worker. Wrap its dependencies with the functions of writes.ts. */
  readonly work: (intercept: Intercept) => Promise<void>;
  /** The cluster's controllers take one step, and time passes. Leases must expire after a few. */
  readonly tick: () => Promise<void>;
  /** Whether a change that the user has requested is still unfinished. */
  readonly isBusy: () => Promise<boolean>;
  /** What the user can do meanwhile, by the name of the fault. False if the request is rejected. */
  readonly interventions: Readonly<Record<string, () => Promise<boolean>>>;
  /** Requests a following change of the same thing, which an outdated write would damage. */
  readonly followUp: (() => Promise<void>) | null;
  /** What the user sees and what the cluster has, as JSON without IDs, times or random values. */
  readonly readState: () => Promise<unknown>;
  /** One sentence for each broken invariant. Called at the end of a run. */
  readonly listViolations: () => Promise<readonly string[]>;
};

export type Scenario = {
  /** Without slashes or spaces. */
  readonly name: string;
  /** Each call returns a new world, which behaves exactly like the others. */
  readonly setUp: () => Promise<World>;
  /** Skips all other faults, if another scenario already tries them at the same points. */
  readonly onlyFault?: string;
};
