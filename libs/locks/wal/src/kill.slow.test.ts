/** Kills a process while it writes, on the real file system. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { command, generateState, readText } from './testing/sample-data.ts';
import { opened } from './testing/workload.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'windlass-wal-'));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** On a busy machine, a process may be slow to start. */
const timeout = 300_000;

/**
 * Starts the appender, and kills it after `batchesMin` confirmed batches. Returns the last
 * confirmed index.
 */
async function appendUntilKilled(batchesMin: number): Promise<number> {
  const script = new URL('testing/appender.ts', import.meta.url).pathname;
  const child = spawn(process.execPath, [script, folder], { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
    if (output.split('\n').length > batchesMin) child.kill('SIGKILL');
  });
  const exited = await Promise.all([once(child, 'exit'), once(child.stdout, 'close')]);
  expect(exited[0]).toEqual([null, 'SIGKILL']);
  return Number(output.trimEnd().split('\n').at(-1));
}

it('has all confirmed batches after each SIGKILL under load', {
  timeout,
}, async () => {
  let before = 0;
  for (const batchesMin of [41, 90, 17, 60, 33]) {
    const acknowledged = await appendUntilKilled(batchesMin);
    expect(acknowledged).toBeGreaterThan(before);
    const { wal, start } = await opened(folder, { segmentBytes: 64 * 1_024 });
    const base = start.snapshot?.index ?? 0;
    const last = start.entries.at(-1)?.index ?? base;
    expect(last).toBeGreaterThanOrEqual(acknowledged);
    expect(start.hardState.commit).toBeGreaterThanOrEqual(acknowledged);
    for (const [position, { index, data }] of start.entries.entries()) {
      expect(index).toBe(base + 1 + position);
      expect(Buffer.compare(data, command(index, 1, data.length).data)).toBe(0);
    }
    const saved = wal.openSnapshot();
    const [found, right] =
      saved === null
        ? ['', '']
        : [await readText(saved.chunks), await readText(generateState(saved.description))];
    expect(found).toBe(right);
    await wal.close();
    before = last;
  }
  expect(before).toBeGreaterThan(200);
});

it('waits for the lock of a process that is being killed', { timeout }, async () => {
  await appendUntilKilled(1);
  const { wal, start } = await opened(folder, { segmentBytes: 64 * 1_024 });
  expect(start.hardState.term).toBe(1);
  await wal.close();
});
