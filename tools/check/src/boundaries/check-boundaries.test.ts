import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { formatFinding } from '../finding.ts';
import { fixturesFolder, writeFixture } from '../fixture.test-support.ts';
import { checkBoundaries } from './check-boundaries.ts';

it.each(readdirSync(join(fixturesFolder, 'boundaries')))('has the findings in %s', async (name) => {
  const { root, findings } = writeFixture(`boundaries/${name}`);
  expect(findings === '').toBe(name === 'sound.txt');
  const found = await checkBoundaries(root);
  expect(found.map((finding) => `${formatFinding(finding)}\n`).join('')).toBe(findings);
});
