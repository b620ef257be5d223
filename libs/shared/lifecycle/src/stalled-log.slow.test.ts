/** A real app whose standard output and standard error nobody reads. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { required } from '@windlass/base';
import { expect, it, onTestFinished } from 'vitest';

/** Several times what the log buffers. */
const lineCount = 5_000;

/** On an overloaded machine, a process can take 30 s to start. */
const options = { timeout: 100_000 };

/** Starts an app that floods its log, and resolves when it has then used its only pool thread. */
async function startApp(output: 'pipe' | number, prelude = '') {
  const source = `
    import * as fs from 'node:fs';
    import { bootApp } from ${JSON.stringify(new URL('boot-app.ts', import.meta.url).href)};
    ${prelude}
    const settings = { logLevel: 'info', logFormat: 'json', otlpEndpoint: null, shutdownGraceMs: 60_000 };
    await bootApp('demo', settings, async ({ log, metrics }) => {
      process.on('message', () => { throw new Error('crash'); });
      for (let n = 0; n < ${lineCount}; n += 1) log.info('line', { n, text: 'x'.repeat(1_500) });
      process.emitWarning('x'.repeat(500_000));
      await fs.promises.stat('.');
      process.send(await metrics.text());
    });
  `;
  const child = spawn(process.execPath, ['--input-type=module', '-e', source], {
    cwd: new URL('.', import.meta.url),
    env: { ...process.env, UV_THREADPOOL_SIZE: '1' },
    stdio: ['ignore', output, 'pipe', 'ipc'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const exited = once(child, 'exit');
  const [metrics] = await once(child, 'message');
  const dropped = Number(/^windlass_log_lines_dropped_total\S* (\d+)$/m.exec(metrics)?.[1]);
  return { child, dropped, exited };
}

/** Node.js gives a child a socket for 'pipe'. A container gets a real pipe. */
function openPipe() {
  const folder = mkdtempSync(join(tmpdir(), 'stalled-log-'));
  const path = join(folder, 'pipe');
  execFileSync('mkfifo', [path]);
  const fd = openSync(path, 'r+');
  onTestFinished(() => {
    closeSync(fd);
    rmSync(folder, { recursive: true });
  });
  return { copy: join(folder, 'copy'), fd, path };
}

it('keeps running, and exits on SIGTERM', options, async () => {
  const { child, dropped, exited } = await startApp(openPipe().fd);
  expect(dropped).toBeGreaterThan(0);
  child.kill('SIGTERM');
  expect(await exited).toEqual([0, null]);
});

it('tells a reader that comes back how many lines it has missed', options, async () => {
  const { child, dropped } = await startApp('pipe');
  let [next, missed] = [0, 0];
  const misplaced: number[] = [];
  for await (const line of createInterface(required(child.stdout, 'the output'))) {
    const { lines, msg, n } = JSON.parse(line);
    if (msg === 'app_started') break;
    if (msg === 'log_lines_dropped') missed += lines;
    else if (n !== missed + next++) misplaced.push(n);
  }
  expect(misplaced).toEqual([]);
  expect([missed, next]).toEqual([dropped, lineCount - dropped]);
  expect(dropped).toBeGreaterThan(0);
});

it('writes the last lines of a crash to a reader that is behind', options, async () => {
  const { copy, fd, path } = openPipe();
  // The pipe is read whenever the exit waits for it, so the result doesn't depend on the scheduler.
  const { child, exited } = await startApp(
    fd,
    `const reader = fs.openSync(${JSON.stringify(path)}, fs.constants.O_NONBLOCK);
    const buffer = Buffer.alloc(1 << 20);
    Atomics.wait = () =>
      fs.appendFileSync(${JSON.stringify(copy)}, buffer.subarray(0, fs.readSync(reader, buffer)));
    process.on('message', () => process.on('exit', Atomics.wait));`,
  );
  child.send('crash');
  expect(await exited).toEqual([1, null]);
  const last = readFileSync(copy, 'utf8').trimEnd().split('\n').at(-1);
  expect(JSON.parse(last ?? '')).toMatchObject({ msg: 'app_crashed', error: { message: 'crash' } });
});
