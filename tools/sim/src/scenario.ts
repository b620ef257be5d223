/** The interface between the scenarios and the runner. */
import type { ReplicaBugs } from '@windlass/lock-replica';
import type { LeaseBugs } from './leases/lease-bugs.ts';
import type { World } from './world/world.ts';

/** Deliberate bugs, which must be found. */
export type Bugs = ReplicaBugs &
  LeaseBugs & {
    readonly grantToExpired?: boolean;
    /** A node that has lost its disk restarts with its old ID. */
    readonly sameIdAfterWipe?: boolean;
  };

export type Scenario = {
  readonly name: string;
  /** Bugs that this scenario can find. */
  readonly bugs: readonly (keyof Bugs)[];
  /** @throws InvariantViolation, or any error of the code under test */
  readonly run: (world: World, options: ScenarioOptions) => Stats | Promise<Stats>;
};

export type ScenarioOptions = {
  /** Duration with faults, in virtual milliseconds. A quiet time follows. */
  readonly ticks: number;
  readonly bugs: Bugs;
  /** `locks`: no membership changes, upgrades or lost disks. `leases`: no faults. */
  readonly isSteady?: boolean;
};

/** How much a run did, to notice runs in which nothing happened. */
export type Stats = Readonly<Record<string, number>>;
