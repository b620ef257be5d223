/**
 * Notifies the readers of the activity feed that there are new entries, over core NATS. Names are
 * collected for a short time, so that a burst needs few messages. A lost message does no harm,
 * because readers also poll.
 */
import { ActivityWakeSchema } from '@windlass/proto/deployment/v1';
import type { Bus } from './connection/bus.ts';
import { encodeMessage } from './message.ts';
import { subjects } from './names.ts';
import { publishCore } from './publish/core.ts';

/** Shortest time between two messages. The first change after a quiet time doesn't wait. */
const collectMs = 10;
/** Maximum names in one message, from the contract. */
const namesMax = 256;

export type ActivityPublisher = {
  /** The feed has a new entry about this deployment. */
  readonly wake: (identifier: string) => void;
  /** Sends the collected names. Call it before the bus is closed. */
  readonly stop: () => void;
};

export function createActivityPublisher(bus: Bus, prefix: string): ActivityPublisher {
  const subject = subjects.activity(prefix);
  const names = new Set<string>();
  let sentAtMs = Number.NEGATIVE_INFINITY;
  let timer: NodeJS.Timeout | null = null;
  const flush = (): void => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    if (names.size === 0) return;
    sentAtMs = performance.now();
    const identifiers = [...names];
    names.clear();
    const message = encodeMessage(ActivityWakeSchema, { identifiers });
    publishCore(bus, { subject, traceparent: null, ...message });
  };
  return {
    wake: (identifier) => {
      names.add(identifier);
      if (names.size >= namesMax) flush();
      else timer ??= setTimeout(flush, Math.max(0, sentAtMs + collectMs - performance.now()));
    },
    stop: flush,
  };
}
