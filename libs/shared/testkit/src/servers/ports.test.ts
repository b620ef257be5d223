import { execFile } from 'node:child_process';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { freePorts, isFree, reserve } from './ports.ts';

/** Evaluates an expression with ports.ts in a separate process, which exits immediately. */
async function elsewhere(expression: string): Promise<string> {
  const module = new URL('ports.ts', import.meta.url).href;
  const program = `import * as ports from '${module}'; console.log(String(await ${expression}))`;
  const args = ['--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return stdout.trim();
}

describe('freePorts', () => {
  it('gives different ports below the range of outgoing connections', async () => {
    const ports = await freePorts(20);
    expect(new Set(ports).size).toBe(20);
    for (const port of ports) {
      expect(port).toBeGreaterThanOrEqual(20_000);
      expect(port).toBeLessThan(30_000);
    }
  });

  it('reserves a port for this process, and releases it when the process exits', {
    timeout: 120_000,
  }, async () => {
    const [given = 0] = await freePorts(1);
    expect(await reserve(given)).toBeNull();
    expect(await elsewhere(`ports.reserve(${given})`)).toBe('null');
    expect(await reserve(Number(await elsewhere('ports.freePorts(1)')))).not.toBeNull();
  });

  it('recognises a port that is in use', async () => {
    const [port = 0] = await freePorts(1);
    const server = createServer();
    await new Promise<void>((resolve) => {
      server.listen({ host: '127.0.0.1', port }, resolve);
    });
    expect(await isFree(port)).toBe(false);
    await new Promise((resolve) => {
      server.close(resolve);
    });
    expect(await isFree(port)).toBe(true);
  });
});
