import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { getAppProgram } from '@windlass/testkit';
import { expect, it } from 'vitest';

it('keeps its exit code if stderr is closed', async () => {
  const child = spawn(process.execPath, [
    await getAppProgram('lockmgr-node'),
    'reset-regions',
    '--force',
  ]);
  child.stderr.destroy();
  expect(await once(child, 'close')).toEqual([2, null]);
});
