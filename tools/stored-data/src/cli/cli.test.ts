import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { listFixtures } from '../fixtures.ts';
import { startStandIn } from './stand-in.ts';

const main = join(import.meta.dirname, '../../../../apps/cli/src/main.ts');

it.for(listFixtures('cli'))("opens the CLI's config and logins of $commit", async ({ folder }) => {
  await using standIn = await startStandIn();
  const home = temporaryFolder();
  onTestFinished(home.remove);
  mkdirSync(join(home.path, 'windlass/logins'), { recursive: true });
  for (const name of globSync('**/*.{yaml,json}', { cwd: join(folder, 'cli') })) {
    // The provider has another port now, and Git doesn't keep the mode.
    const saved = readFileSync(join(folder, 'cli', name), 'utf8');
    const text = saved.replaceAll(/http:\/\/127\.0\.0\.1:\d+/g, standIn.issuer);
    writeFileSync(join(home.path, 'windlass', name), text, { mode: 0o600 });
  }

  const whoami = (options = '') => standIn.runCli(main, home.path, `whoami${options}`);
  expect(await whoami()).toMatch(/^user +pasted /m);
  expect(await whoami(' --context named')).toMatch(/^user +ada .*^namespace +shop$/ms);
  expect(await whoami(' --context provider')).toMatch(/^user +renewal-of-windlass-cli /m);
});
