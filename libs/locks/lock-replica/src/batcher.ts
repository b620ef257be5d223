/** Groups the commands that a leader hasn't proposed yet into log entries. */
import {
  Batch,
  type ControlCommand,
  type OperationCommand,
  type PendingRead,
  type Sender,
} from './batch.ts';
import type { ExpiryPace } from './types.ts';

/**
 * Under load, most clients send their next command soon after a response. So an entry is delayed
 * until it has as many commands as the previous one. This saves a quarter to a half of all entries,
 * each of which costs three writes and four messages.
 */
const underLoadMin = 4;
const delayMaxMs = 3;

export class Batcher {
  readonly #pace: ExpiryPace;
  #current = new Batch();
  /** Full batches, which are proposed first. */
  #closed: Batch[] = [];
  /** Number of commands in the previous entry. */
  #lastLength = 0;
  #delayedSinceMs: number | null = null;
  /**
   * A crashed client can leave a hundred sessions with 10,000 locks each. So expiries are rate
   * limited: one batch of them is in flight at a time, followed by a pause for other clients.
   * Explicit closes can't be queued here, because their client may not retry after a failover.
   */
  #expiries: { readonly command: ControlCommand; readonly units: number }[] = [];
  #expiryBatch: Batch | null = null;
  #nextExpiriesMs = Number.NEGATIVE_INFINITY;

  constructor(pace: ExpiryPace) {
    this.#pace = pace;
  }

  /** Takes reads, and the clients that wait for the command that was just added. */
  get current(): Pick<Batch, 'addForceRelease' | 'addOpenWaiter' | 'addRead' | 'tenantLoads'> {
    return this.#current;
  }

  /** Adds a command that doesn't count towards `inflightOperationsMax`. */
  add(command: ControlCommand): void {
    if (this.#current.isFull) this.#close();
    this.#current.add(command);
  }

  /** @param units 1, plus the holds and waits that the operation removes */
  addOperation(command: OperationCommand, sender: Sender, units: number): void {
    if (this.#current.isFull) this.#close();
    this.#current.addOperation(command, sender, units);
  }

  addExpiry(command: ControlCommand, units: number): void {
    this.#expiries.push({ command, units });
  }

  /** How long to wait for more commands before the next entry, in ms. Null: don't wait. */
  delayMs(nowMs: number): number | null {
    const { length } = this.#current.commands;
    const isUnderLoad = this.#lastLength >= underLoadMin && this.#closed.length === 0;
    if (!isUnderLoad || length === 0 || length >= this.#lastLength) return null;
    this.#delayedSinceMs ??= nowMs;
    const remainingMs = this.#delayedSinceMs + delayMaxMs - nowMs;
    return remainingMs > 0 ? remainingMs : null;
  }

  /** Returns the next log entries. Call proposed() after you have proposed them. */
  toPropose(nowMs: number): readonly Batch[] {
    const mayExpire = this.#expiryBatch === null && nowMs >= this.#nextExpiriesMs;
    if (mayExpire && this.#expiries.length > 0) this.#admitExpiries(nowMs);
    return this.#current.commands.length === 0 ? this.#closed : this.batches();
  }

  proposed(): void {
    this.#closed = [];
    this.#delayedSinceMs = null;
    const { length } = this.#current.commands;
    if (length === 0) return;
    this.#lastLength = length;
    this.#current = new Batch();
  }

  /** Reads without commands in the same batch. Call readsTaken() after you have taken them. */
  get readsWithoutCommands(): readonly PendingRead[] {
    const { commands, reads } = this.#current;
    return commands.length === 0 ? reads : [];
  }

  readsTaken(): void {
    this.#current = new Batch();
  }

  applied(batch: Batch): void {
    if (batch === this.#expiryBatch) this.#expiryBatch = null;
  }

  /** All batches that aren't in the log. */
  batches(): readonly Batch[] {
    return [...this.#closed, this.#current];
  }

  /** Expiries go last, so that a command from the session itself makes its expiry stale. */
  #admitExpiries(nowMs: number): void {
    if (this.#current.commands.length > 0) this.#close();
    const batch = new Batch();
    let units = 0;
    for (const expiry of this.#expiries) {
      if (units + expiry.units > this.#pace.unitsMax && batch.commands.length > 0) break;
      units += expiry.units;
      batch.add(expiry.command);
    }
    this.#expiries = this.#expiries.slice(batch.commands.length);
    this.#nextExpiriesMs = nowMs + units / this.#pace.unitsPerMs;
    this.#expiryBatch = batch;
    this.#closed.push(batch);
  }

  #close(): void {
    this.#closed.push(this.#current);
    this.#current = new Batch();
  }
}
