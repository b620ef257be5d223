import {
  ApiProblem,
  ApiUnreachable,
  type FollowLogsOptions,
  type LogEvent,
  type Schemas,
} from '@windlass/api-client';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CHARS_MAX, LINES_MAX, LogBuffer } from './buffer.ts';
import { parseColours } from './colours.ts';
import { LogFollower } from './follow.ts';
import { Position } from './position.ts';

describe('colours', () => {
  it.each([
    ['01;31', 'red bold'],
    ['92', 'green'],
    ['90', 'dim'],
    ['30;47', ''],
    ['37;41', 'red'],
    ['31;39', ''],
    ['38;5;27;1', 'blue bold'],
    ['38;5;208', 'yellow'],
    ['38;5;240', ''],
    ['38;2;250;10;240', 'magenta'],
  ])('shows %s as "%s"', (codes, className) => {
    const { text, styles } = parseColours(`a\x1b[${codes}mb`);
    expect([text, styles[0]]).toEqual(['ab', { start: 1, className }]);
  });

  it.each([
    ['2026-12-28 08:00:00 UTC [7] FATAL:  the database system is starting up', 'red'],
    ['panic: nil map', 'red'],
    ['{"level":"error","msg":"lost"}', 'red'],
    ['ts=1 level=fatal', 'red'],
    ['INFO 0 errors, ON_ERROR_STOP is set', undefined],
    ['\x1b[32mERROR in its own colour', 'green'],
  ])('shows %j as %s', (line, className) => {
    expect(parseColours(line).styles[0]?.className).toBe(className);
  });

  it('removes all other sequences and controls', () => {
    const line = '\x1b[2J\x1b]8;;https://evil\x07<b>\x1b[8m\u202e\0\tx\x1b';
    expect(parseColours(line)).toEqual({ text: '<b>\tx', styles: [] });
  });
});

describe('the buffer', () => {
  it('counts rows and matches, also in lines that come later', () => {
    const buffer = new LogBuffer();
    buffer.append('', 'A.[b a.[B axb');
    buffer.arrange(5, 'a.[b');
    for (const line of ['', 'a.\x1b[31m[b']) buffer.append('', line);
    expect(buffer.end).toEqual({ row: 5, match: 3 });
    expect([2, 3, 4].map((row) => buffer.findIndex('row', row))).toEqual([0, 1, 2]);
    expect([1, 2].map((match) => buffer.findIndex('match', match))).toEqual([0, 2]);
  });

  it('cuts rows at colours and matches, but not within an emoji', () => {
    const buffer = new LogBuffer();
    buffer.arrange(4, 'cd');
    buffer.append('', 'a\x1b[31mbxcd\x1b[0me!😀z');
    const rows = buffer.lines.flatMap((line) =>
      [0, 1, 2].map((row) => buffer.cutRow(line, row, buffer.findMatches(line.text))),
    );
    expect(rows.map((row) => row.map((piece) => Object.values(piece).join()))).toEqual([
      ['a,,', 'bx,red,', 'c,red,0'],
      ['d,red,0', 'e!😀,,'],
      ['z,,'],
    ]);
  });

  it.each([
    [LINES_MAX + 1, 0],
    [CHARS_MAX / 50_000 + 1, 50_000],
  ])('drops the oldest of %i lines with %i characters', (count, length) => {
    const buffer = new LogBuffer();
    for (let index = 0; index < count; index += 1) buffer.append(`${index}`, 'x'.repeat(length));
    expect(buffer.droppedCount).toBeGreaterThan(0);
    expect(buffer.lines.length + buffer.droppedCount).toBe(count);
    expect(buffer.lines[0]?.time).toBe(`${buffer.droppedCount}`);
  });
});

const at = (second: number, text: string) => `2026-01-01T00:00:0${second}.5Z ${text}`;

it.each([
  ['an overlap', [at(1, 'a'), at(2, 'b')], [at(1, 'a'), at(2, 'b'), at(3, 'c')], ['c']],
  ['equal lines', [at(1, 'a'), at(1, 'a')], [at(1, 'a'), at(1, 'a'), at(1, 'a')], ['a']],
  ['a long line', [at(1, 'ab'), 'cd'], [at(1, 'a'), 'bcde', 'f'], ['e', 'f']],
  ['a time zone', [at(2, 'a')], ['2026-01-01T01:00:02.500+01:00 a', at(3, 'b')], ['b']],
  ['a late line', [at(2, 'a')], [at(2, 'a'), at(3, 'b'), at(1, 'c')], ['b', 'c']],
  ['a gap', [at(1, 'a')], [at(3, 'c'), at(4, 'd')], ['gap c', 'd']],
])('continues after a reconnect with %s', (_, before, after, expected) => {
  const position = new Position();
  for (const line of before) position.take(line);
  position.rewind();
  const taken = after.flatMap((line) => position.take(line) ?? []);
  expect(taken.map((it) => (it.isAfterGap ? `gap ${it.text}` : it.text))).toEqual(expected);
});

describe('following', () => {
  const ready = (...pods: string[]): LogEvent => ({
    kind: 'ready',
    pods,
    containers: ['web'],
    podCount: 2,
  });
  const line = (text: string): LogEvent => ({ kind: 'line', text });
  const finished: LogEvent = { kind: 'end', reason: 'finished', message: '' };
  const pod = (name: string, restarts = 0) =>
    ({ name, containers: [{ name: 'web', state: 'running', restarts }] }) as Schemas['Pod'];

  /** Not `runAllTimers`: tests share a process, so an earlier test's loop can use these timers too. */
  const passRetries = () => vi.advanceTimersByTimeAsync(10_000);

  function follow(query: FollowLogsOptions, ...streams: (LogEvent | Error)[][]) {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const queries: FollowLogsOptions[] = [];
    async function* followLogs(_: unknown, options: FollowLogsOptions = {}) {
      for (const event of streams[queries.push(options) - 1] ?? []) {
        if (event instanceof Error) throw event;
        yield event;
      }
    }
    const log = new LogFollower({ followLogs }, { deployment: 'web' }, query);
    log.observePods([pod('a'), pod('b')]);
    log.start();
    return { log, queries, getTexts: () => log.buffer.lines.map(({ text }) => text) };
  }

  it('reads an ended log again only if its own pod has changed, and follows a replacement', async () => {
    const { log, queries, getTexts } = follow(
      {},
      [ready('a'), line(at(1, 'one')), finished],
      [ready('a'), line(at(3, 'two')), { ...finished, reason: 'pod-stopped' }],
      [ready('b'), line(at(2, 'three')), finished],
    );
    for (const pods of [[pod('a'), pod('b')], [pod('a'), pod('b', 1)], [pod('a', 1)], [pod('b')]]) {
      log.observePods(pods);
      await passRetries();
    }
    expect(queries.map((query) => query.pod)).toEqual([undefined, 'a', undefined]);
    expect(getTexts().join('\n')).toMatch(
      /^one\n.*restarted.*\ntwo\n.*Continuing with b.*\nthree$/,
    );
  });

  it('stops reconnecting once its preview is closed', async () => {
    const broken = new ApiUnreachable('network', 1, null);
    const closed = new ApiProblem({
      status: 410,
      code: 'preview-closed',
      title: '',
      detail: 'It is closed.',
      errors: [],
      retryAfterMs: null,
    });
    const { log, queries } = follow({}, [ready('a'), broken], [closed], [finished]);
    await passRetries();
    expect([queries.length, log.state, log.message]).toEqual([2, 'failed', 'It is closed.']);
  });

  it('continues all pods from the oldest position, after each kind of outage', async () => {
    const [a, b] = [line(`a ${at(1, 'one')}`), line(`b ${at(2, 'two')}`)];
    const lost: LogEvent = { kind: 'end', reason: 'connection-lost', message: '' };
    const { queries, getTexts } = follow(
      { allPods: true },
      [ready('a', 'b'), a, b, new ApiUnreachable('network', 1, null)],
      [ready('a', 'b'), lost],
      [ready('a', 'b'), b, a, line(`a ${at(2, 'three')}`), finished],
    );
    await passRetries();
    expect(queries[2]?.sinceTime).toBe('2026-01-01T00:00:01.500000000Z');
    expect(getTexts()).toEqual(['a one', 'b two', 'a three']);
  });
});
