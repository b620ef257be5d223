/** Vitest loads this before each suite, so that the next one starts with an empty cluster. */
import { assert } from '@windlass/base';
import { afterAll } from 'vitest';
import { stopForwards } from './cluster.ts';
import { removeAll } from './install.ts';
import { settings } from './settings.ts';

// Vitest alone would use the user's current context, without the checks of main.ts.
assert(process.env.WINDLASS_TEST_CLUSTER === 'checked', 'the suites run through make test-cluster');

afterAll(async () => {
  stopForwards();
  if (!settings.keep) await removeAll();
});
