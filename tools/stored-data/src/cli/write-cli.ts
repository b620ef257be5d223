/** Logs in with the old CLI in each of its ways, and saves its config folder. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Job } from '../fixtures.ts';
import { apiUrl, startStandIn } from './stand-in.ts';

export async function writeCli({ checkout, work, output }: Job): Promise<void> {
  await using standIn = await startStandIn();
  const main = join(checkout, 'apps/cli/src/main.ts');
  const logIn = (options: string, input?: string) =>
    standIn.runCli(main, work, `login ${apiUrl} ${options}`, input);
  await logIn('--context provider --device-code --yes');
  await logIn('--context named --user ada -n shop');
  await logIn('--context pasted --token-stdin', 'pasted');
  const saved = join(output, 'cli');
  rmSync(saved, { recursive: true, force: true });
  cpSync(join(work, 'windlass'), saved, { recursive: true });
}
