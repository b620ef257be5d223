import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, it } from 'vitest';

it("doesn't exit early with 0 if stdout is closed", async () => {
  const command = spawn(process.execPath, [join(import.meta.dirname, 'main.ts'), 'status'], {
    env: { ...process.env, STACK: `pipe-test-${process.pid}` },
  });
  command.stdout.destroy();
  const [exitCode] = await once(command, 'close');
  expect(exitCode).not.toBe(0);
});
