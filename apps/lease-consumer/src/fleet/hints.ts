/** Wakes the application's other workers over core NATS. Best effort: nothing depends on it. */

import { fromBinary } from '@bufbuild/protobuf';
import type { Hints } from '@windlass/kinesis-consumer';
import { type Bus, encodeMessage, publishCore, subscribeCore } from '@windlass/nats';
import { LeasesChangedSchema } from '@windlass/proto/stream/v1';

/** Lease changes within this interval are combined into one hint. */
const debounceMs = 20;

export type NatsHints = Hints & { readonly stop: () => void };

export function createNatsHints(bus: Bus, subject: string, worker: string): NatsHints {
  const listeners = new Set<() => void>();
  let pending: NodeJS.Timeout | null = null;
  const notify = () => {
    for (const hinted of listeners) hinted();
  };
  const subscription = subscribeCore(bus, {
    subject,
    onMessage: ({ payload }) => {
      if (fromBinary(LeasesChangedSchema, payload).worker !== worker) notify();
    },
    onGap: notify,
  });
  function send(): void {
    pending = null;
    publishCore(bus, { subject, ...encodeMessage(LeasesChangedSchema, { worker }) });
  }
  return {
    send: () => {
      pending ??= setTimeout(send, debounceMs);
    },
    onHint: (hinted) => {
      listeners.add(hinted);
      return () => listeners.delete(hinted);
    },
    stop: () => {
      if (pending !== null) {
        clearTimeout(pending);
        send();
      }
      subscription.stop();
    },
  };
}
