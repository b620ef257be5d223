import { describe, expect, it } from 'vitest';
import { createProgress } from './progress.ts';

function record(isTTY: boolean) {
  const written: string[] = [];
  let nowMs = 0;
  const progress = createProgress({ isTTY, write: (text) => written.push(text) }, () => nowMs);
  const pass = (ms: number) => {
    nowMs += ms;
  };
  return { written, progress, pass };
}

describe('createProgress', () => {
  it('updates one line in a terminal, and clears it', () => {
    const { written, progress } = record(true);
    for (const text of ['compiled 1', 'compiled 1', 'x'.repeat(100)]) progress.show(text);
    progress.clear();
    progress.clear();
    const blank = '\r\u001B[2K';
    expect(written).toEqual([`${blank}compiled 1`, `${blank}${'x'.repeat(78)}`, blank]);
  });

  it('writes an occasional line to a log', () => {
    const { written, progress, pass } = record(false);
    for (let second = 0; second < 50; second += 1) {
      progress.show(`compiled ${second}`);
      pass(1_000);
    }
    progress.clear();
    expect(written).toEqual(['compiled 0\n', 'compiled 20\n', 'compiled 40\n']);
  });
});
