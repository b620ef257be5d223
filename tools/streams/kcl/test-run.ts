/**
 * One run: a stream with a producer that always writes, a lease table, and workers of both kinds
 * that join and leave in steps. After each step, all leases must have live owners, and all shards
 * must deliver.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectKinesis, streamDirectory } from '@windlass/kinesis';
import { createStream, must } from '@windlass/kinesis/testing';
import { type StreamServers, standInAws } from '@windlass/testkit/streams';
import { seconds } from '../commands/print.ts';
import { produce } from '../producer/produce.ts';
import { recordNames } from '../producer/produced-records.ts';
import { compareDeliveries, findDeliveryGaps, lostMarks, type TableRows } from './checks.ts';
import { collectDeliveries, type Deliveries } from './deliveries.ts';
import {
  type KclVersion,
  startKcl,
  startWindlass,
  type Worker,
  type WorkerOptions,
} from './processes.ts';
import { findOwner, type TableWatch, watchTable } from './table-watch.ts';

/** A requirement that wasn't met. The message is for the user. */
export class CheckError extends Error {
  override readonly name = 'CheckError';
}

const shardsCount = 6;
/** `aggregateCount` is the number of records in one aggregated record. */
const producing = { ratePerSecond: 120, aggregateCount: 4, keysCount: 240, payloadBytes: 120 };
/** KCL needs 176 s after its leader was killed, on an idle machine. */
const stepDeadlineMs = 420_000;
const pollMs = 100;
/** All leases must keep live owners for this long. KCL's leader checks the table every 20 s. */
const settleMs = 25_000;
const drainDeadlineMs = 120_000;

export class TestRun {
  readonly table: TableWatch;
  readonly #options: WorkerOptions;
  readonly #deliveries: Deliveries;
  readonly #workers = new Map<string, Worker>();
  /** Workers that were stopped or killed on purpose. */
  readonly #ended = new Set<string>();
  readonly #producing = new AbortController();
  readonly #produced: ReturnType<typeof produce>;
  readonly #kinesis: ReturnType<typeof connectKinesis>;
  #marked: TableRows = new Map();

  private constructor(options: WorkerOptions, deliveries: Deliveries) {
    this.#options = options;
    this.#deliveries = deliveries;
    this.table = watchTable(options.endpoints.dynamodbUrl, options.application);
    this.#kinesis = connect(options.endpoints);
    const run = { streamName: options.stream, runId: options.application, recordsMax: null };
    this.#produced = produce(
      this.#kinesis,
      { ...run, ...producing, lanesCount: 2 },
      this.#producing.signal,
    );
  }

  static async begin(name: string, endpoints: StreamServers, root: string): Promise<TestRun> {
    const folder = join(root, name);
    mkdirSync(folder, { recursive: true });
    const connection = connect(endpoints);
    const directory = streamDirectory(connection, { streamName: name });
    const wait = { deadlineMs: 30_000, signal: new AbortController().signal };
    must(await createStream({ connection, directory }, shardsCount, wait));
    connection.close();
    const options = { endpoints, stream: name, application: name, folder };
    return new TestRun(options, await collectDeliveries(options));
  }

  async startKcl(name: string, version: KclVersion = '3'): Promise<void> {
    this.#workers.set(name, await startKcl(name, version, this.#options));
  }

  async startWindlass(name: string): Promise<void> {
    this.#workers.set(name, await startWindlass(name, this.#options));
  }

  async end(name: string): Promise<void> {
    this.#ended.add(name);
    const how = await this.#worker(name).end();
    print(`  ${name} stopped: ${how}`);
  }

  async kill(name: string): Promise<void> {
    this.#ended.add(name);
    await this.#worker(name).kill();
  }

  /** Names of the running workers. */
  names(line: Worker['line']): readonly string[] {
    return [...this.#workers.values()]
      .filter((worker) => worker.line === line && worker.isRunning())
      .map(({ name }) => name);
  }

  async mark(): Promise<void> {
    this.#marked = await this.table.mark();
  }

  /**
   * Runs the action. Prints the time until every lease had a live owner, the time until every shard
   * delivered again, and the median and longest delivery gap.
   * @throws CheckError on a timeout
   */
  async step(label: string, action: () => Promise<void>): Promise<void> {
    const beganMs = Date.now();
    await action();
    const ownedMs = await this.#whenOwned(label, beganMs);
    const deliveringMs = await this.#whenDelivering(label, beganMs, beganMs + ownedMs);
    const shardIds = [...this.table.leases().keys()];
    const gaps = findDeliveryGaps(this.#deliveries.all(), shardIds, beganMs, Date.now());
    const [gapMedianMs, gapMaxMs] = [gaps[Math.floor(gaps.length / 2)]?.ms ?? 0, gaps[0]?.ms ?? 0];
    const times = [
      `owned ${seconds(ownedMs)}`,
      `delivering ${seconds(deliveringMs)}`,
      `gap ${seconds(gapMedianMs)} / ${seconds(gapMaxMs)}`,
    ];
    print(`  ${label}: ${times.join(', ')}; ${this.#owners()}`);
  }

  /** Waits for something that may not happen. Prints the time until then. */
  async watch(what: string, deadlineMs: number, isReached: () => boolean): Promise<void> {
    const beganMs = Date.now();
    while (!isReached()) {
      if (Date.now() - beganMs > deadlineMs) {
        print(`  ${what}: not within ${seconds(deadlineMs)}; ${this.#owners()}`);
        return;
      }
      this.#assertAlive();
      await sleep(pollMs);
    }
    print(`  ${what}: after ${seconds(Date.now() - beganMs)}; ${this.#owners()}`);
  }

  /** Stops the producer, waits for the remaining records, and checks them. @throws CheckError */
  async finish(): Promise<void> {
    this.#producing.abort();
    const produced = await this.#produced;
    if (!produced.ok) throw new CheckError(`the producer failed: ${produced.error.message}`);
    const written = recordNames(produced.value.counts);
    const deadline = Date.now() + drainDeadlineMs;
    for (;;) {
      const { missing } = compareDeliveries(written, this.#deliveries.all());
      if (missing.length === 0 || Date.now() > deadline) break;
      await sleep(pollMs * 10);
    }
    const { missing, ...totals } = compareDeliveries(written, this.#deliveries.all());
    print(`  ${JSON.stringify(totals)}`);
    const lost = lostMarks(this.#marked, this.table.rows());
    if (missing.length > 0) {
      throw new CheckError(`${missing.length} records are missing, such as ${missing[0]}`);
    }
    if (totals.twiceByWindlass > 0) {
      throw new CheckError(`${totals.twiceByWindlass} records are in JetStream twice`);
    }
    if (totals.outOfOrder > 0) {
      throw new CheckError(`${totals.outOfOrder} records are in JetStream in the wrong order`);
    }
    if (lost.length > 0) {
      throw new CheckError(`attributes were lost from ${lost.length} rows, such as ${lost[0]}`);
    }
  }

  async close(): Promise<void> {
    this.#producing.abort();
    await Promise.all([...this.#workers.values()].map((worker) => worker.kill()));
    await this.#produced;
    this.#kinesis.close();
    await Promise.all([this.table.close(), this.#deliveries.close()]);
  }

  #worker(name: string): Worker {
    const worker = this.#workers.get(name);
    if (worker === undefined) throw new Error(`no worker ${name}`);
    return worker;
  }

  /** Waits until ownership is stable. KCL's leader may still give leases to a stopped worker. */
  async #whenOwned(label: string, beganMs: number): Promise<number> {
    let sinceMs: number | null = null;
    for (;;) {
      const stray = this.#strayLeases();
      const isOwned = stray.length === 0 && this.table.leases().size === shardsCount;
      const seenMs = this.table.seenMs();
      sinceMs = isOwned && seenMs > beganMs ? (sinceMs ?? seenMs) : null;
      if (sinceMs !== null && seenMs - sinceMs >= settleMs) return sinceMs - beganMs;
      if (Date.now() - beganMs > stepDeadlineMs) {
        const example = stray[0] ?? `only ${this.table.leases().size} leases exist`;
        throw new CheckError(
          `${label}: ${stray.length} leases have no live owner after ` +
            `${seconds(stepDeadlineMs)}, such as ${example}; ${this.#owners()}`,
        );
      }
      this.#assertAlive();
      await sleep(pollMs);
    }
  }

  #strayLeases(): readonly string[] {
    const living = new Set([...this.names('kcl'), ...this.names('windlass')]);
    return [...this.table.leases()]
      .filter(([, row]) => !living.has(findOwner(row) ?? ''))
      .map(([key, row]) => `${key} (${findOwner(row) ?? 'no owner'})`);
  }

  async #whenDelivering(label: string, beganMs: number, ownedAtMs: number): Promise<number> {
    for (;;) {
      const first = new Map<string, number>();
      for (const { atMs, shardId } of this.#deliveries.all()) {
        if (atMs > ownedAtMs) first.set(shardId, Math.min(atMs, first.get(shardId) ?? atMs));
      }
      if (first.size === shardsCount) return Math.max(...first.values()) - beganMs;
      if (Date.now() - beganMs > stepDeadlineMs) {
        const stalled = [...this.table.leases()].filter(([key]) => !first.has(key));
        const examples = stalled.map(([key, row]) => `${key} (${findOwner(row) ?? 'no owner'})`);
        throw new CheckError(
          `${label}: ${examples.length} shards deliver nothing after ${seconds(stepDeadlineMs)}, ` +
            `such as ${examples[0]}`,
        );
      }
      this.#assertAlive();
      await sleep(pollMs);
    }
  }

  /** A worker that exits unexpectedly is always a failure. */
  #assertAlive(): void {
    for (const { isRunning, name } of this.#workers.values()) {
      if (!isRunning() && !this.#ended.has(name))
        throw new CheckError(`${name} exited unexpectedly`);
    }
  }

  #owners(): string {
    return [...this.table.owners()].map(([owner, count]) => `${owner} ${count}`).join(', ');
  }
}

function connect({ kinesisUrl }: StreamServers) {
  return connectKinesis({ ...standInAws, endpoint: kinesisUrl });
}

export function print(line: string): void {
  process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${line}\n`);
}
