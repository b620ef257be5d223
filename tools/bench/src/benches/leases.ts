/**
 * Stream consumers: how fast they read, what this costs, and how long shards pause when workers
 * join, crash or stop. The peers are the real Java KCL and a bare loop. Needs Java 25 and Maven.
 */
import { buildJava } from '@windlass/tool-streams';
import { measureForward } from '../leases/forward.ts';
import { parseLeaseOptions } from '../leases/lease-options.ts';
import { measureMoves } from '../leases/moves.ts';
import { measureRead } from '../leases/read.ts';
import { startLeaseStack } from '../leases/stack.ts';
import { measureSteady } from '../leases/steady.ts';
import { imageProgram } from '../parts/image.ts';

const parts = {
  forward: measureForward,
  read: measureRead,
  steady: measureSteady,
  moves: measureMoves,
};

/** @param argv see parseLeaseOptions() */
export async function benchLeases(argv: readonly string[]): Promise<void> {
  const options = parseLeaseOptions(argv);
  await Promise.all([imageProgram('lease-consumer'), buildJava('kcl3')]);
  await using stack = await startLeaseStack();
  for (const part of options.parts) {
    const startedMs = performance.now();
    await parts[part](stack, options);
    console.log(`${part}: measured in ${Math.round((performance.now() - startedMs) / 1_000)} s`);
  }
}
