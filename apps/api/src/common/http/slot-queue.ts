/** Slots that a request can wait for. Read next: in-flight.ts. */
import type { Claimant } from './claimant.ts';
import { createSlots, type SlotLimits } from './slots.ts';

export type SlotQueue = {
  /**
   * Calls `onSlot` as soon as the claimant may have a slot, possibly before it returns. A claimant
   * that is at its limit doesn't delay those behind it. The caller limits how many can wait.
   *
   * @returns an idempotent function that releases the slot, or stops waiting for it
   */
  readonly request: (claimant: Claimant, onSlot: () => void) => () => void;
};

type Ticket = {
  readonly claimant: Claimant;
  readonly onSlot: () => void;
  /** Null while it has no slot. */
  release: (() => void) | null;
};

export function createSlotQueue(limits: SlotLimits): SlotQueue {
  const slots = createSlots(limits);
  /** Oldest first. */
  const waiting = new Set<Ticket>();

  function admitIfPossible(ticket: Ticket): void {
    const slot = slots.take(ticket.claimant);
    if (!slot.ok) return;
    waiting.delete(ticket);
    ticket.release = slot.value;
    ticket.onSlot();
  }

  function leave(ticket: Ticket): void {
    waiting.delete(ticket);
    if (ticket.release === null) return;
    ticket.release();
    ticket.release = null;
    for (const next of waiting) admitIfPossible(next);
  }

  return {
    request: (claimant, onSlot) => {
      const ticket: Ticket = { claimant, onSlot, release: null };
      waiting.add(ticket);
      admitIfPossible(ticket);
      return () => leave(ticket);
    },
  };
}
