/** `make test-workers N=5`: sets the number of workers, and waits for the new maximum. */
import { computeTarget } from '../fleet/scenarios.ts';
import { change } from './change.ts';
import { runWithFleet } from './open.ts';

await runWithFleet(async (fleet) => {
  const { count } = fleet.settings;
  if (count === null) throw new Error('N is missing. Example: make test-workers N=5');
  return change(fleet, computeTarget(fleet.settings, { workers: count }));
});
