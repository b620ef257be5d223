/**
 * Checks the invariants of the lease consumer at every moment. README.md lists them by number.
 * Violations are stored, and thrown by `check()`, because they are noticed inside the code under
 * test.
 */

import type { ConsumedRecord } from '@windlass/kinesis-consumer';
import {
  type FleetModel,
  type FleetWorker,
  type LeaseChange,
  slowHandoverReason,
} from '@windlass/kinesis-consumer/testing';
import {
  type Checkpoint,
  compareCheckpoints,
  currentOwner,
  isSentinel,
  isShardEnd,
  type Lease,
} from '@windlass/stream-model';
import { InvariantViolation } from '../world/world.ts';

/** KCL workers write metrics every 30 s, so a worker that reads the table notices them by then. */
const noticeMs = 40_000;

export class LeaseChecker {
  readonly #fleet: FleetModel;
  /** Every process that was started and isn't dead. */
  readonly #workers = new Set<FleetWorker>();
  /** Before its first lease, a worker may have been cut off from the table since its start. */
  readonly #firstTakenMs = new WeakMap<FleetWorker, number>();
  /** The name of each process that was started, by its incarnation. */
  readonly #names = new Map<string, string>();
  /** `lease owner`: an earlier process with this name gave it away, unaware of the later one. */
  readonly #releasedByFormer = new Set<string>();
  /** Processes that were running when they, or another process with their name, were reported. */
  readonly #wronglySuspected = new WeakSet<FleetWorker>();
  #broken: InvariantViolation | null = null;
  /** When a running worker was last reported as absent. */
  wronglySuspectedMs = Number.NEGATIVE_INFINITY;

  constructor(fleet: FleetModel) {
    this.#fleet = fleet;
    fleet.tables.changed = (change) => this.#changed(change);
    fleet.output.stored = (record, position) => this.#stored(record, position);
    fleet.broker.reported = (incarnation) => this.#reported(incarnation);
  }

  /** @throws InvariantViolation for the first violation */
  check(): void {
    if (this.#broken !== null) throw this.#broken;
  }

  /** Reports an error that the code under test can't handle. */
  failed(error: unknown): void {
    this.#broken ??= new InvariantViolation('no error in the code under test', String(error));
  }

  started(worker: FleetWorker): void {
    this.#workers.add(worker);
    this.#names.set(worker.incarnation, worker.name);
  }

  /**
   * At most one process at a time may rely on a lease, by its own clock (3). Leases that KCL's
   * leader has assigned aren't checked: it only compares owners, and can take a lease from a worker
   * that has just renewed it. Then only the fencing of the output keeps the two workers apart.
   * The same goes for a worker that was suspected although it was running.
   */
  taken(taker: FleetWorker, shardId: string, reason: string): void {
    if (!this.#firstTakenMs.has(taker)) this.#firstTakenMs.set(taker, this.#fleet.time.nowMs);
    if (reason === 'adopted' && this.#fleet.tables.kcl.assigns) return;
    // An earlier process that doesn't know yet that it was replaced. The output rejects its writes.
    if (this.#fleet.workers.get(taker.name) !== taker) return;
    for (const worker of this.#workers) {
      const { consumer, name, process } = worker;
      if (process.state === 'dead') {
        this.#workers.delete(worker);
        continue;
      }
      // The table can't tell two processes with the same name apart. The fencing of the output can.
      if (name === taker.name || this.#fleet.workers.get(name) !== worker) continue;
      if (this.#releasedByFormer.has(`${shardId} ${name}`)) continue;
      if (this.#wronglySuspected.has(worker) || this.#wronglySuspected.has(taker)) continue;
      const holding = consumer.holdings.find(({ held }) => held.leaseKey === shardId);
      if (holding === undefined || holding.handover !== null) continue;
      const { held } = holding;
      const isValid = !held.signal.aborted && process.time.monotonicMs() < held.validUntilMs;
      this.#mustHold(!isValid, '3 one owner', () => `${taker.name} took ${shardId} from ${name}`);
    }
  }

  /** While KCL balances the leases, our workers must not. */
  handedOver(worker: FleetWorker, shardId: string, reason: string, besideKclMs: number): void {
    const isKclBalancing = besideKclMs >= noticeMs && this.#fleet.tables.kcl.assigns;
    const firstTakenMs = this.#firstTakenMs.get(worker) ?? this.#fleet.time.nowMs;
    if (!isKclBalancing || this.#fleet.time.nowMs - firstTakenMs < noticeMs) return;
    const isResponse = ['asked', 'leaving', 'unable'].includes(reason);
    this.#mustHold(isResponse, 'no balancing while KCL balances', () => {
      return `${worker.name} hands ${shardId} over: ${reason}`;
    });
  }

  /**
   * Called if there are no faults and the worker isn't stopping. It must then complete each
   * handover, even a slow one.
   */
  lostWithoutFaults(worker: FleetWorker, shardId: string, reason: string): void {
    const isGivenUp = reason === slowHandoverReason;
    this.#mustHold(
      !isGivenUp,
      '5 planned handovers are completed',
      () => `${worker.name} lost ${shardId}`,
    );
  }

  #reported(incarnation: string): void {
    const running = this.#fleet.workers.get(this.#names.get(incarnation) ?? '');
    if (running === undefined) return;
    this.#wronglySuspected.add(running);
    this.wronglySuspectedMs = this.#fleet.time.nowMs;
  }

  #changed({ after, before, writer }: LeaseChange): void {
    if (after === null || before === null) return;
    const { leaseKey } = after;
    const owner = currentOwner(before);
    if (owner !== null && owner !== currentOwner(after))
      this.#ownerChanged(leaseKey, owner, writer);
    const counters = `${before.counter} to ${after.counter}`;
    // KCL's leader requests a handover from the owner without changing the counter.
    const isRequested = before.checkpointOwner === null && after.checkpointOwner === before.owner;
    const counts = isRequested && after.checkpointOwner !== null ? 0 : 1;
    this.#mustHold(after.counter === before.counter + counts, '3 counter', () => {
      return `${leaseKey} went from ${counters}`;
    });
    if (compareCheckpoints(before.checkpoint, after.checkpoint) === 0) return;
    this.#checkpointed(writer, before, after);
  }

  /**
   * An earlier process with the owner's name learns about the later one from their row in the table
   * of workers. If that row was deleted and the later process is cut off, only the fencing of the
   * output keeps the later process and the next owner apart.
   */
  #ownerChanged(leaseKey: string, owner: string, writer: string): void {
    const later = this.#fleet.workers.get(owner)?.number;
    const isByFormer = writer.startsWith(`${owner} `) && writer !== `${owner} ${later}`;
    const hasRow = Number(this.#fleet.tables.workers.get(owner)?.instanceId) === later;
    const key = `${leaseKey} ${owner}`;
    if (isByFormer && !hasRow) this.#releasedByFormer.add(key);
    else this.#releasedByFormer.delete(key);
  }

  /** Only the owner writes checkpoints (2). They never go back, and never pass what is stored. */
  #checkpointed(writer: string, before: Lease, { checkpoint, leaseKey }: Lease): void {
    const text = `${leaseKey} from ${formatCheckpoint(before.checkpoint)} to ${formatCheckpoint(checkpoint)} by ${writer}`;
    const isForward = compareCheckpoints(before.checkpoint, checkpoint) < 0;
    this.#mustHold(isForward, '2 checkpoint never goes back', () => text);
    const isOwner = writer.startsWith(`${currentOwner(before) ?? ''} `);
    this.#mustHold(isOwner, '2 only the owner writes checkpoints', () => text);
    if (isShardEnd(checkpoint)) this.#shardFinished(leaseKey);
    else if (!isSentinel(checkpoint.sequenceNumber)) {
      const last = this.#fleet.output.entriesOf(leaseKey).at(-1)?.record;
      const isStored = last !== undefined && compareCheckpoints(checkpoint, last) <= 0;
      this.#mustHold(isStored, '2 checkpoint only after storing', () => text);
    }
  }

  #shardFinished(shardId: string): void {
    const { output, stream, tables } = this.#fleet;
    const isOver = this.#isOver(shardId);
    const stored = output.entriesOf(shardId).length;
    this.#mustHold(
      isOver,
      '2 shard ends after its last record',
      () => `${shardId} after ${stored} records`,
    );
    for (const child of stream.childrenOf(shardId)) {
      const exists = tables.leases.has(child.shardId) || stream.isGone(child.shardId);
      this.#mustHold(
        exists,
        '1 finished shards have leases for children',
        () => `${child.shardId} of ${shardId}`,
      );
    }
  }

  /** Each record is stored once, after the one before it (1, 3) and those of the parents (4). */
  #stored(record: ConsumedRecord, position: number): void {
    const { sequenceNumber, shardId } = record;
    const { stream } = this.#fleet;
    const expected = stream.recordsOf(shardId)[position]?.sequenceNumber;
    this.#mustHold(expected === sequenceNumber, '3 once and in order', () => {
      return `${shardId} got ${sequenceNumber} instead of ${expected ?? 'nothing'}`;
    });
    const { adjacentParentShardId, parentShardId } = stream.shard(shardId);
    for (const parent of [parentShardId, adjacentParentShardId]) {
      if (parent === null) continue;
      this.#mustHold(this.#isOver(parent), '4 parents first', () => `${shardId} before ${parent}`);
    }
  }

  /** True if nothing is left to read, or if the retention of the shard is over. */
  #isOver(shardId: string): boolean {
    const { output, stream } = this.#fleet;
    if (stream.isGone(shardId)) return true;
    const isClosed = stream.shard(shardId).endingSequenceNumber !== null;
    return isClosed && output.entriesOf(shardId).length === stream.recordsOf(shardId).length;
  }

  #mustHold(holds: boolean, invariant: string, message: () => string): void {
    if (holds || this.#broken !== null) return;
    this.#broken = new InvariantViolation(invariant, message());
  }
}

function formatCheckpoint({ sequenceNumber, subSequenceNumber }: Checkpoint): string {
  return `${sequenceNumber}/${subSequenceNumber}`;
}
