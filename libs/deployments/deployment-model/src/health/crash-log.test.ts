import { expect, it } from 'vitest';
import { crashLogLimits, mayBeLaterRun, parseLog, toCrashLog } from './crash-log.ts';

const at = '2031-01-01T00:00:05.123456789Z';
const exit = { exitCode: 1, finishedAt: '2031-01-01T00:00:05Z' };
const run = { pod: 'a', container: 'web', previous: false, exit };

function keep(lines: readonly string[], message = ''): string[] {
  const log = parseLog(lines.map((line) => `${at} ${line}\n`).join(''));
  return toCrashLog(log, { ...run, exit: { ...exit, message } }).map(({ text }) => text);
}

it('removes NUL bytes, escape sequences and carriage returns', () => {
  const lines = ['a\0b \u001b[31mred\u001b]0;title\u0007\r', 'one\revent: end'];
  expect(keep(lines)).toEqual(['ab red', 'one event: end']);
});

it('keeps the end of a log that is too long', () => {
  const kept = keep([...Array.from({ length: 99 }, () => '𝄞'.repeat(8_000)), 'fatal']);
  expect(kept.at(-1)).toBe('fatal');
  expect(kept[0]).toHaveLength(crashLogLimits.lineLengthMax);
  expect(kept.join('').length).toBeLessThanOrEqual(crashLogLimits.lengthMax);
  expect(kept.join('').isWellFormed()).toBe(true);
  expect(keep(Array.from({ length: 500 }, () => 'a'))).toHaveLength(crashLogLimits.linesMax);
});

it('adds the termination message, unless it repeats the log', () => {
  expect(keep(['starting'], 'no licence\n')).toEqual(['starting', 'no licence']);
  expect(keep(['starting', 'fatal'], 'ting\nfatal\n')).toEqual(['starting', 'fatal']);
});

it("doesn't take an error of the kubelet for a line", () => {
  expect(parseLog('unable to retrieve container logs for containerd://1')).toEqual([]);
});

it('notices the lines of a container that has restarted in the meantime', () => {
  expect(mayBeLaterRun([{ at, text: 'fatal' }], run)).toBe(false);
  expect(mayBeLaterRun([{ at: '2031-01-01T00:00:15Z', text: 'starting' }], run)).toBe(true);
});
