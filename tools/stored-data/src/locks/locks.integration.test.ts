import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { listFixtures, readJson } from '../fixtures.ts';
import { readSavedNode } from './node.ts';

it.for(listFixtures('locks.json'))(
  "opens the lock node's folder of $commit",
  async ({ folder }) => {
    const work = temporaryFolder();
    onTestFinished(work.remove);
    const seen = await readSavedNode(join(folder, 'locks'), work.path);
    expect(seen).toMatchObject(readJson(folder, 'locks.json'));
  },
);
