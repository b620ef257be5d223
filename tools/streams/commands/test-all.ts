/** `make test-all`: runs the four scenarios. Each one starts with 30 shards and 3 workers. */
import { scaleShards, scaleWorkers, scenarios, untilSettled } from '../fleet/scenarios.ts';
import { change } from './change.ts';
import { runWithFleet } from './open.ts';
import { print } from './print.ts';

const start = scenarios[0];

await runWithFleet(async (fleet) => {
  for (const { expected, shards, workers } of scenarios) {
    print(
      `\n${shards} shards, ${workers} workers: ${expected}, from ${start.shards}/${start.workers}`,
    );
    await Promise.all([scaleShards(fleet, start.shards), scaleWorkers(fleet, start.workers)]);
    await untilSettled(fleet, start.shards, start.workers);
    await change(fleet, { shards, workers });
  }
  print(`\n✓ all ${scenarios.length} scenarios`);
  return 0;
});
