import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { seededRandom } from '@windlass/base';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createLineOutput } from './standard-output.ts';

const options = {
  batchBytes: 20,
  batchMs: 100,
  bufferLengthMax: 100,
  onDropped: () => undefined,
  formatGap: (lines: number) => `gap ${lines}\n`,
};
const failing = (code: string) => {
  throw Object.assign(new Error(code), { code });
};

/** A pipe that accepts as many bytes per write as the test allows. */
function pipe() {
  const state = { received: '', writes: 0, capacity: Number.POSITIVE_INFINITY, chunk: 1_000 };
  const write = (bytes: Uint8Array): number => {
    const taken = Math.min(bytes.length, state.capacity, state.chunk);
    state.writes += 1;
    if (taken === 0) failing('EAGAIN');
    state.capacity -= taken;
    state.received += Buffer.from(bytes.subarray(0, taken)).toString('latin1');
    return taken;
  };
  return { state, write };
}

describe('createLineOutput', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('writes lines in batches: when there are many, or after a delay', () => {
    const { state, write } = pipe();
    const output = createLineOutput(options, write);
    output.write('first\n');
    output.write('second\n');
    expect(state.writes).toBe(0);
    output.write('third line\n');
    expect([state.writes, state.received]).toEqual([1, 'first\nsecond\nthird line\n']);
    output.write('late\n');
    vi.advanceTimersByTime(100);
    expect([state.writes, state.received]).toEqual([2, 'first\nsecond\nthird line\nlate\n']);
    vi.advanceTimersByTime(1_000);
    output.flush();
    expect(state.writes).toBe(2);
  });

  it('continues after a partial write', () => {
    const { state, write } = pipe();
    state.chunk = 3;
    const output = createLineOutput(options, write);
    output.write('a longer line than three\n');
    expect(state.received).toBe('a longer line than three\n');
  });

  it('keeps lines while a pipe is full, and retries without further lines', () => {
    const { state, write } = pipe();
    const output = createLineOutput(options, write);
    state.capacity = 8;
    for (const line of ['one\n', 'two and more\n', 'three\n']) output.write(line);
    expect(state.received).toBe('one\ntwo ');
    const writesBefore = state.writes;
    output.write('four\n');
    expect(state.writes).toBe(writesBefore);
    state.capacity = 100;
    vi.advanceTimersByTime(100);
    expect(state.received).toBe('one\ntwo and more\nthree\nfour\n');
  });

  it.each(['EPIPE', 'EIO', 'EBADF', 'ENOSPC'])('never throws or waits after %s', (code) => {
    const write = vi.fn<() => number>(() => failing(code));
    const output = createLineOutput(options, write);
    output.write('lost\n');
    output.drain(100);
    expect(write).toHaveBeenCalledOnce();
  });

  it('writes or counts each line, in order, whatever the pipe does', () => {
    const random = seededRandom('line-output');
    const { state, write } = pipe();
    let counted = 0;
    const onDropped = (lines: number) => {
      counted += lines;
    };
    const output = createLineOutput({ ...options, onDropped }, write);
    for (let n = 0; n < 3_000; n += 1) {
      state.capacity = random.chance(0.9) ? random.integer(0, 10) : 1_000;
      state.chunk = random.integer(1, 40);
      output.write(`line ${n} ${'x'.repeat(random.integer(0, 15))}|\n`);
    }
    state.capacity = 1_000;
    output.flush();
    let [next, missed] = [0, 0];
    const misplaced: string[] = [];
    for (const line of state.received.trimEnd().split('\n')) {
      if (line.startsWith('gap ')) missed += Number(line.slice(4));
      else if (line.replace(/x*\|$/, '|') !== `line ${missed + next++} |`) misplaced.push(line);
    }
    expect(misplaced).toEqual([]);
    expect([missed, next]).toEqual([counted, 3_000 - counted]);
    expect(Math.min(missed, next)).toBeGreaterThan(100);
  });
});

describe('a process whose output is closed', () => {
  it('continues, and exits normally', { timeout: 100_000 }, async () => {
    const from = JSON.stringify(new URL('standard-output.ts', import.meta.url).href);
    const source = `
      import { createLineOutput } from ${from};
      const output = createLineOutput({
        batchBytes: 4096, batchMs: 100, bufferLengthMax: 1e5, onDropped() {}, formatGap: String,
      });
      process.once('exit', () => output.drain(1_000));
      for (let n = 0; n < 500; n += 1) {
        output.write('x'.repeat(3000) + '\\n');
        await new Promise((resolve) => setImmediate(resolve));
      }
      output.write('the end\\n');
      output.flush();
      process.exitCode = 7;
    `;
    const child = spawn(process.execPath, ['--input-type=module', '-e', source], {
      stdio: ['ignore', 'pipe', 'inherit'],
      timeout: 90_000,
      killSignal: 'SIGKILL',
    });
    child.stdout.once('data', () => child.stdout.destroy());
    expect(await once(child, 'exit')).toEqual([7, null]);
  });
});
