import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { listFixtures, readJson } from '../fixtures.ts';
import { readSavedNode } from './node.ts';

it.for(listFixtures('locks.json'))(
  "opens the lock node's folder of $commit",
  async ({ commit, folder }) => {
    const work = temporaryFolder();
    onTestFinished(work.remove);
    const seen = await readSavedNode(join(folder, 'locks'), work.path).catch((cause: unknown) => {
      // The node's own message would blame the disk.
      const advice = 'Keep reading that format: see tools/stored-data/README.md.';
      throw new Error(`Today's lock node can't open what ${commit} has stored. ${advice}`, {
        cause,
      });
    });
    expect(seen).toMatchObject(readJson(folder, 'locks.json'));
  },
);
