import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { plainEnv, testPostgres } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';

it('finishes --clear-leader if stdout is closed', async () => {
  const database = await testPostgres();
  onTestFinished(database.drop);
  const args = [join(import.meta.dirname, 'main.ts'), '--clear-leader'];
  const child = spawn(process.execPath, args, {
    env: { ...plainEnv(), DATABASE_URL: database.url },
  });
  child.stdout.destroy();
  expect(await once(child, 'close')).toEqual([0, null]);
});
