/**
 * What this worker writes because workers of the Kinesis Client Library (KCL) use the same table,
 * or once did. presence.ts finds out whether there are any.
 *
 * - While a KCL worker is alive, this worker writes its own metrics, so that KCL's leader gives
 *   leases to it. It also releases the leader lock of KCL.
 * - While none is alive, but KCL has used the table before, one of our workers holds that lock. So
 *   a new KCL worker can't assign leases before our workers have noticed it and written their
 *   metrics.
 *
 * If KCL has never used the table, nothing is written.
 */

import type { LeaderLock } from '@windlass/stream-model';
import type { FleetView } from '../fleet/fleet-view.ts';
import type { Reachability } from '../fleet/reachability.ts';
import type { ConsumerPorts } from '../ports/index.ts';
import type { KclPresence } from './presence.ts';

/** KCL's leader forgets a worker after 60 s without metrics, or twice the configured interval. */
const metricsMs = 10_000;

/** The lock lasts for two minutes. KCL uses the same interval. */
const lockMs = 30_000;

/** From noticing a KCL worker to releasing the lock. Our workers write their metrics meanwhile. */
const lockReleaseDelayMs = 5_000;

type KclDutiesDeps = {
  readonly ports: Pick<ConsumerPorts, 'kcl' | 'observe' | 'time'>;
  readonly settings: { readonly worker: string; readonly renewal: 'lease' | 'worker' };
  readonly presence: KclPresence;
  readonly view: FleetView;
  readonly reachability: Reachability;
};

export class KclDuties {
  readonly #deps: KclDutiesDeps;
  #writing: Promise<void> = Promise.resolve();
  #lock: LeaderLock | null = null;
  #lockSentMs = 0;
  /** When the metrics were last sent. null if there are none. */
  #metricsSentMs: number | null = null;
  #liveSinceMs: number | null = null;
  #reportedWorkers = '[[],false]';

  constructor(deps: KclDutiesDeps) {
    this.#deps = deps;
  }

  /** Writes what is due. */
  writeDue(): Promise<void> {
    this.#writing = this.#writeDue();
    return this.#writing;
  }

  /** Call this before handing over the leases, so that KCL's leader doesn't give them back. */
  async leave(): Promise<void> {
    await this.#writing;
    await this.#removeMetrics();
    await this.#release();
  }

  /**
   * Deletes the metrics of a dead KCL worker whose lease was taken. Otherwise, KCL's leader would
   * keep assigning leases to it for a minute.
   */
  async forget(worker: string, nowMs: number): Promise<void> {
    const { ports, presence } = this.#deps;
    const row = presence.findStaleRow(worker, nowMs);
    if (row === null) return;
    const forgotten = await ports.kcl.forgetWorker(row);
    if (!forgotten.ok) this.#reportFailure('worker metrics', forgotten.error.reason);
  }

  /** Reports the live KCL workers if they have changed. */
  reportWorkers(): void {
    const { ports, presence, settings } = this.#deps;
    const { isLed, isLive, workers } = presence;
    const text = JSON.stringify([workers, isLed]);
    if (text === this.#reportedWorkers) return;
    this.#reportedWorkers = text;
    const isRenewalUnfit = isLive && settings.renewal === 'worker';
    ports.observe({ kind: 'kcl-workers-changed', workers, isLed, isRenewalUnfit });
  }

  async #writeDue(): Promise<void> {
    const { ports, presence, reachability } = this.#deps;
    const nowMs = ports.time.monotonicMs();
    if (!presence.isLive) {
      this.#liveSinceMs = null;
      await this.#removeMetrics();
      return this.#holdLock(nowMs);
    }
    this.#liveSinceMs ??= nowMs;
    if (reachability.mustHandOver) await this.#removeMetrics();
    else if (this.#metricsSentMs === null || nowMs - this.#metricsSentMs >= metricsMs) {
      await this.#saveMetrics(nowMs);
    }
    if (nowMs - this.#liveSinceMs >= lockReleaseDelayMs) await this.#release();
  }

  async #saveMetrics(nowMs: number): Promise<void> {
    const { ports, settings } = this.#deps;
    // Even if the write times out, the row may exist from now on.
    this.#metricsSentMs = nowMs;
    const saved = await ports.kcl.saveMetrics(settings.worker);
    if (!saved.ok) this.#reportFailure('worker metrics', saved.error.reason);
  }

  async #removeMetrics(): Promise<void> {
    if (this.#metricsSentMs === null) return;
    const { ports, settings } = this.#deps;
    const removed = await ports.kcl.removeMetrics(settings.worker);
    if (removed.ok) this.#metricsSentMs = null;
    else this.#reportFailure('worker metrics', removed.error.reason);
  }

  async #holdLock(nowMs: number): Promise<void> {
    const { ports, presence, settings, view } = this.#deps;
    const own = this.#ownLock();
    if (own !== null) {
      const isDue = this.#lock === null || nowMs - this.#lockSentMs >= lockMs;
      if (isDue) await this.#sendLock(ports.kcl.renewLock(own), nowMs);
      return;
    }
    const isFirst = view.rank(ports.time.monotonicMs()) === 0;
    if (!presence.hasHistory || !isFirst || !presence.isLockFree(nowMs)) return;
    await this.#sendLock(ports.kcl.takeLock(settings.worker, presence.lock), nowMs);
  }

  /** Our lock as last written. After a restart or a timed-out write, it comes from the table. */
  #ownLock(): LeaderLock | null {
    if (this.#lock !== null) return this.#lock;
    const { presence, settings } = this.#deps;
    const { lock } = presence;
    return lock?.ownerName === settings.worker && !lock.released ? lock : null;
  }

  async #sendLock(
    sending: ReturnType<ConsumerPorts['kcl']['renewLock']>,
    sentMs: number,
  ): Promise<void> {
    const sent = await sending;
    if (!sent.ok) return this.#reportFailure('leader lock', sent.error.reason);
    this.#lockSentMs = sentMs;
    this.#setLock(sent.value);
  }

  async #release(): Promise<void> {
    const { ports } = this.#deps;
    const own = this.#ownLock();
    if (own === null) return;
    const released = await ports.kcl.releaseLock(own);
    if (released.ok) this.#setLock(null);
    else this.#reportFailure('leader lock', released.error.reason);
  }

  #setLock(lock: LeaderLock | null): void {
    const isChange = (lock === null) !== (this.#lock === null);
    this.#lock = lock;
    if (isChange) {
      this.#deps.ports.observe({ kind: 'kcl-lock-changed', isHeld: lock !== null });
    }
  }

  #reportFailure(what: string, reason: string): void {
    this.#deps.ports.observe({ kind: 'unavailable', what, reason });
  }
}
