/**
 * The pods of a StatefulSet. Their ordinals start at 0. Each name has one process at a time, which
 * is started again when it ends. Pods above the number of replicas get SIGTERM, and SIGKILL if they
 * take too long.
 */
import type { Random } from '@windlass/base';
import type { FleetModel, FleetWorker } from '@windlass/kinesis-consumer/testing';

/** Interval between two comparisons of the pods with the number of replicas. */
const reconcileMs = 500;
/** From SIGTERM to SIGKILL. */
const graceMs = 20_000;

export type PodEvents = {
  readonly started: (worker: FleetWorker) => void;
  readonly exited: (worker: FleetWorker) => void;
};

export class StatefulSet {
  readonly #fleet: FleetModel;
  readonly #random: Random;
  readonly #events: PodEvents;
  /** Workers that have received SIGTERM. */
  readonly #terminating = new Set<FleetWorker>();
  /** Workers that were replaced, but still run. */
  readonly #doubles = new Set<FleetWorker>();
  /** Names of pods that no node has room for, and until when. */
  readonly #unschedulable = new Map<string, number>();

  constructor(fleet: FleetModel, random: Random, events: PodEvents) {
    this.#fleet = fleet;
    this.#random = random;
    this.#events = events;
  }

  /** Workers that haven't received SIGTERM. */
  get running(): readonly FleetWorker[] {
    return [...this.#fleet.workers.values()].filter((worker) => !this.#terminating.has(worker));
  }

  run(): void {
    this.#reconcile();
    this.#fleet.time.after(reconcileMs, () => this.run());
  }

  /** Sends SIGTERM. The pod is restarted if its ordinal is still below the replicas. */
  end(worker: FleetWorker): void {
    if (this.#terminating.has(worker)) return;
    this.#terminating.add(worker);
    const over = () => {
      this.#terminating.delete(worker);
      if (worker.process.state === 'dead') return;
      worker.kill();
      this.#events.exited(worker);
    };
    worker.process.deliver(() => void worker.stop().then(over));
    this.#fleet.time.after(graceMs, over);
  }

  /** Sends SIGKILL. */
  crash(worker: FleetWorker): void {
    worker.kill();
    this.#unschedulable.set(
      worker.name,
      this.#fleet.time.nowMs + this.#random.integer(200, 15_000),
    );
  }

  /**
   * The API server considers the pod's node lost, but the node still has a network. So a second
   * process with the same name starts.
   */
  replace(worker: FleetWorker): void {
    this.#fleet.workers.delete(worker.name);
    this.#doubles.add(worker);
    this.#fleet.time.after(graceMs * this.#random.next(), () => worker.process.resume());
    this.#fleet.time.after(2 * graceMs, () => worker.kill());
  }

  endDoubles(): void {
    for (const worker of this.#doubles) worker.kill();
  }

  #reconcile(): void {
    const { replicas, time, workers } = this.#fleet;
    for (let ordinal = 0; ordinal < replicas; ordinal += 1) {
      const name = `kds-consumer-${ordinal}`;
      if (workers.has(name) || (this.#unschedulable.get(name) ?? 0) > time.nowMs) continue;
      this.#events.started(this.#fleet.start(name));
    }
    for (const worker of workers.values()) {
      const ordinal = Number(worker.name.replace(/^.*-/, ''));
      if (ordinal >= replicas) this.end(worker);
    }
  }
}
