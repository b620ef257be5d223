/**
 * Sets up V8's garbage collector for a node with a CPU limit, where the time of each thread counts.
 * With V8's defaults, garbage collection took a third of a leader's CPU time under unary calls.
 * NODE_OPTIONS doesn't accept these flags. V8 reads them at each collection, so they can be set late.
 */
import { setFlagsFromString } from 'node:v8';

const flags = [
  // With a heap limit as low as the chart's, V8 starts a full collection after 20 MB, which is every
  // second under load. It still collects earlier as the heap comes closer to its limit.
  '--heap-growing-percent=200',
  // Calls that wait for their commit look long-lived, so V8 would create later ones in the old space.
  '--no-allocation-site-pretenuring',
  // Several threads need more CPU time for a young collection than one thread does.
  '--no-parallel-scavenge',
];

export function configureGarbageCollector(): void {
  for (const flag of flags) setFlagsFromString(flag);
}
