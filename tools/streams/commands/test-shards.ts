/** `make test-shards N=60`: sets the number of shards, and waits for the new maximum. */
import { computeTarget } from '../fleet/scenarios.ts';
import { change } from './change.ts';
import { runWithFleet } from './open.ts';

await runWithFleet(async (fleet) => {
  const { count } = fleet.settings;
  if (count === null) throw new Error('N is missing. Example: make test-shards N=60');
  return change(fleet, computeTarget(fleet.settings, { shards: count }));
});
