/** All applications whose workers have reported to this process, within limits. */
import {
  type Application,
  applyStatus,
  countItems,
  expireWorkers,
  isAlive,
} from './application.ts';
import { type LagHistory, recordLag } from './lag-history.ts';
import type { RegistrySnapshot } from './present.ts';
import type { WorkerStatus } from './types.ts';

const applicationsMax = 100;
/** Per application. With 80 shards each, far more than the largest stream needs. */
const workersMax = 1_000;
/** Workers and shards of all applications together: tens of megabytes. */
const itemsMax = 100_000;
/** As often as the workers report. */
const lagSampleMs = 5_000;

export class WorkerRegistry {
  readonly #startedMs: number;
  /** By name and stream, with the result of `countItems`. */
  readonly #entries = new Map<
    string,
    { readonly application: Application; readonly items: number }
  >();
  /** Only for the applications in `#entries`. */
  #lagHistories = new Map<string, LagHistory>();
  #sampledMs = -Infinity;
  #listened: RegistrySnapshot['listened'] = null;
  /** No message has been missed since then. Null: some may be missed right now. */
  #gaplessSinceMs: number | null = null;

  constructor(startedMs: number) {
    this.#startedMs = startedMs;
  }

  /** Returns null, or why the status was rejected. */
  receive(status: WorkerStatus, nowMs: number): string | null {
    const key = `${status.application}/${status.stream}`;
    const known = this.#entries.get(key);
    if (known === undefined && this.#entries.size >= applicationsMax) {
      return `more than ${applicationsMax} applications`;
    }
    const application = applyStatus(known?.application, status, nowMs);
    if (application.workers.length > workersMax) return `more than ${workersMax} workers in ${key}`;
    const items = countItems(application);
    const total = [...this.#entries.values()].reduce((sum, entry) => sum + entry.items, items);
    if (total - (known?.items ?? 0) > itemsMax) return `more than ${itemsMax} workers and shards`;
    this.#entries.set(key, { application, items });
    this.#forgetFormerStreams(application, status.worker);
    return null;
  }

  /** A worker that now reads another stream will never report on its former one again. */
  #forgetFormerStreams(current: Application, worker: string): void {
    for (const [key, { application }] of this.#entries) {
      const { name, stream, workers } = application;
      if (name !== current.name || stream === current.stream || workers.some(isAlive)) continue;
      if (workers.some((each) => each.name === worker)) this.#entries.delete(key);
    }
  }

  /** NATS has responded to a ping that was sent at this time, so all earlier messages have arrived. */
  listenedUntil(untilMs: number): void {
    this.#gaplessSinceMs ??= untilMs;
    this.#listened = { firstMs: this.#listened?.firstMs ?? untilMs, lastMs: untilMs };
    const listened = { sinceMs: this.#gaplessSinceMs, untilMs };
    for (const [key, entry] of this.#entries) {
      const application = expireWorkers(entry.application, listened);
      if (application === null) this.#entries.delete(key);
      else this.#entries.set(key, { application, items: countItems(application) });
    }
    // Just after a gap, the last statuses are still those from before it.
    if (untilMs - Math.max(this.#sampledMs, listened.sinceMs) < lagSampleMs) return;
    this.#sampledMs = untilMs;
    this.#lagHistories = new Map(
      [...this.#entries].map(([key, { application }]) => [
        key,
        recordLag(this.#lagHistories.get(key) ?? new Map(), application, untilMs),
      ]),
    );
  }

  /** Messages may have been missed. The timeout of each worker starts again. */
  interrupted(): void {
    this.#gaplessSinceMs = null;
  }

  /** @param epochMs the same time as `nowMs`, in milliseconds since 1970 */
  snapshot(nowMs: number, epochMs: number): RegistrySnapshot {
    return {
      applications: [...this.#entries.values()].map(({ application }) => application),
      lagHistories: this.#lagHistories,
      listened: this.#listened,
      startedMs: this.#startedMs,
      nowMs,
      epochOffsetMs: epochMs - nowMs,
    };
  }
}
