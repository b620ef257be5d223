/** Workers of the Kinesis Client Library (KCL) that join and leave the fleet in some runs. */
import type { Random } from '@windlass/base';
import type { FleetModel, KclVersion, KclWorkerModel } from '@windlass/kinesis-consumer/testing';

const workersMax = 3;

export type KclVisitorDeps = {
  readonly fleet: FleetModel;
  readonly random: Random;
  /** One version per run: 3.x acts like 2.x until all workers run 3.x. Null: no KCL workers. */
  readonly version: KclVersion | null;
  /** If true, KCL workers are only stopped, never killed. */
  readonly isCalm: boolean;
  readonly note: (...parts: (string | number)[]) => void;
  readonly count: (what: string) => void;
};

export class KclVisitors {
  readonly #deps: KclVisitorDeps;
  readonly #everyMs: number;
  #workers: readonly KclWorkerModel[] = [];
  #number = 0;
  #isOver = false;
  /** Since when at least one KCL worker has been running. Null: none is running. */
  #sinceMs: number | null = null;

  constructor(deps: KclVisitorDeps) {
    this.#deps = deps;
    this.#everyMs = deps.random.child('shape').pick([8_000, 20_000, 40_000]);
  }

  /** For how long at least one KCL worker has been running without a break. */
  get liveMs(): number {
    return this.#sinceMs === null ? 0 : this.#deps.fleet.time.nowMs - this.#sinceMs;
  }

  /** Some runs start with KCL workers, like a fleet that migrates from KCL to Windlass. */
  start(): void {
    const { random, version } = this.#deps;
    if (version === null) return;
    const first = random.integer(0, workersMax);
    for (let at = 0; at < first; at += 1) this.#join(version);
    this.#go(version);
  }

  /** Removes all KCL workers. No new ones join. */
  end(): void {
    this.#isOver = true;
    for (const worker of this.#workers) this.#leave(worker);
  }

  #go(version: KclVersion): void {
    const { fleet, random } = this.#deps;
    fleet.time.after(this.#everyMs * (0.2 + 1.6 * random.next()), () => {
      if (this.#isOver) return;
      const room = workersMax - this.#workers.length;
      if (random.chance(room / workersMax)) this.#join(version);
      else this.#leave(random.pick(this.#workers));
      this.#go(version);
    });
  }

  #join(version: KclVersion): void {
    const { count, fleet, note } = this.#deps;
    this.#number += 1;
    const worker = fleet.startKcl(`kcl-${this.#number}`, version);
    this.#workers = [...this.#workers, worker];
    this.#sinceMs ??= fleet.time.nowMs;
    note(worker.name, 'joins', version);
    count(`KCL ${version} workers`);
  }

  #leave(worker: KclWorkerModel): void {
    const { isCalm, note, random } = this.#deps;
    const isKilled = !isCalm && random.chance(0.5);
    note(worker.name, isKilled ? 'is killed' : 'stops', worker.holdings);
    if (isKilled) worker.kill();
    else worker.stop();
    this.#workers = this.#workers.filter((other) => other !== worker);
    if (this.#workers.length === 0) this.#sinceMs = null;
  }
}
