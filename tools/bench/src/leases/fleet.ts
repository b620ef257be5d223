/** The workers of one application, with their own stream and lease table. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectDynamodb, openLeaseTable } from '@windlass/lease-table';
import { recordStreamName } from '@windlass/nats';
import { currentOwner, nextOwner } from '@windlass/stream-model';
import type { ServerProcess } from '@windlass/testkit';
import { openRecordLog, type RecordLog, standInAws } from '@windlass/testkit/streams';
import type { WorkerOptions } from '@windlass/tool-streams';
import { Deliveries } from './deliveries.ts';
import { FastKinesis, streamName } from './fast-kinesis.ts';
import { countRecords } from './gaps.ts';
import { type Side, startWorker, subjectPrefix } from './sides.ts';
import type { LeaseStack } from './stack.ts';

/** With its defaults, KCL can take minutes to move a lease. */
const waitDeadlineMs = 400_000;
/** Results don't depend on these: their times come from the workers or from JetStream. */
const recordsPollMs = 200;
const tablePollMs = 1_000;
const logTailLength = 2_000;

export type Assignment = {
  /** By shard. Null while a lease is free, or is being handed over. */
  readonly owners: ReadonlyMap<string, string | null>;
  /** Only KCL has one. */
  readonly leader: string | null;
};

export async function openFleet(stack: LeaseStack, side: Side, shards: number): Promise<Fleet> {
  const application = `${side}-${randomBytes(3).toString('hex')}`;
  const kinesis = new FastKinesis(shards);
  const { dynamodbUrl, natsUrl } = stack;
  const endpoints = { dynamodbUrl, natsUrl, kinesisUrl: await kinesis.listen() };
  const folder = join(stack.folder, application);
  const log = await openRecordLog(natsUrl, toOutputName(application));
  return new Fleet(side, kinesis, log, { application, endpoints, folder, stream: streamName });
}

function toOutputName(application: string): string {
  return recordStreamName(subjectPrefix, application, streamName);
}

export class Fleet implements AsyncDisposable {
  readonly side: Side;
  readonly kinesis: FastKinesis;
  /** The app's output. */
  readonly log: RecordLog;
  readonly options: WorkerOptions;
  readonly deliveries = new Deliveries();
  /** The workers that should own leases, by name. */
  readonly members = new Map<string, ServerProcess>();
  readonly #started: ServerProcess[] = [];
  readonly #dynamodb;
  readonly #table;
  #following: Disposable | null = null;

  constructor(side: Side, kinesis: FastKinesis, log: RecordLog, options: WorkerOptions) {
    this.side = side;
    this.kinesis = kinesis;
    this.log = log;
    this.options = options;
    this.#dynamodb = connectDynamodb({ ...standInAws, endpoint: options.endpoints.dynamodbUrl });
    this.#table = openLeaseTable(this.#dynamodb, { tableName: options.application });
  }

  async start(name: string, jvmOptions: readonly string[] = []): Promise<ServerProcess> {
    return this.add(await startWorker(this.side, name, this.options, jvmOptions));
  }

  add<Worker extends ServerProcess>(worker: Worker): Worker {
    this.members.set(worker.name, worker);
    this.#started.push(worker);
    return worker;
  }

  /** KCL workers that set up a new table at the same time can fail permanently. */
  untilTableIsSetUp(): Promise<void> {
    return this.#until('set up its table', tablePollMs, async () => {
      const scanned = await this.#table.scan();
      if (scanned.kind !== 'read') return false;
      return scanned.kclClientVersion !== null || scanned.leases.length > 0;
    });
  }

  /** Waits until the members own all leases, and each of them has some. */
  async untilAssigned(): Promise<Assignment> {
    const owners = new Map<string, string | null>();
    let leader: string | null = null;
    await this.#until('assign all leases', tablePollMs, async () => {
      const scanned = await this.#table.scan();
      if (scanned.kind !== 'read') return false;
      leader = scanned.leader?.ownerName ?? null;
      for (const lease of scanned.leases) {
        owners.set(lease.leaseKey, nextOwner(lease) === null ? currentOwner(lease) : null);
      }
      const names = new Set(this.kinesis.shardIds.map((shardId) => owners.get(shardId)));
      const hasEachMember = [...this.members.keys()].every((name) => names.has(name));
      return hasEachMember && names.size === this.members.size;
    });
    return { owners, leader };
  }

  /** Waits until every record that exists now was processed. */
  async untilDelivered(): Promise<void> {
    const { deliveries } = this;
    const { recordsPerShard, shardIds } = this.kinesis;
    if (this.side === 'app' && this.#following === null) {
      await this.untilStored(1);
      this.#following = await deliveries.follow(this.log, toOutputName(this.options.application));
    }
    await this.#until('deliver all records', recordsPollMs, async () => {
      for (const { logFile } of this.#started) await deliveries.readLog(logFile);
      return shardIds.every((id) => countRecords(deliveries.list(id)).records >= recordsPerShard);
    });
  }

  /** Waits until JetStream has this many records, without reading them. */
  untilStored(records: number): Promise<void> {
    const hasAll = async () => (await this.log.count()) >= records;
    return this.#until(`store ${records} records`, recordsPollMs, hasAll);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#started.map((worker) => worker.kill()));
    this.#following?.[Symbol.dispose]();
    await this.log.close();
    this.#dynamodb.close();
    this.kinesis[Symbol.dispose]();
  }

  async #until(what: string, pollMs: number, isDone: () => Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + waitDeadlineMs;
    while (performance.now() < deadlineMs) {
      if (await isDone()) return;
      await sleep(pollMs);
    }
    const logs = [...this.members.values()].map(({ logFile }) =>
      readFileSync(logFile, 'utf8').slice(-logTailLength),
    );
    throw new Error(`${this.side} did not ${what} in ${waitDeadlineMs} ms\n${logs.join('\n')}`);
  }
}
