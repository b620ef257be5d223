/** Runs `windlass` in this process, without a terminal. */
import { PassThrough, Readable } from 'node:stream';
import { raceDeadline } from '@windlass/base';
import type { Io } from '../io.ts';
import { runProgram } from '../program/program.ts';

export const mainFile = new URL('../main.ts', import.meta.url).pathname;

/** Shorter than the limit of a slow test, whose own error wouldn't say what the command waits for. */
const deadlineMs = 300_000;

/** @param line the arguments, separated by spaces; `'a b'` is one argument */
export async function runWindlass(
  line: string,
  env: Io['env'],
  stdin: string | Uint8Array = '',
  io: Partial<Io> = {},
) {
  const result = { code: 0, stdout: '', stderr: '' };
  const args = line
    .split(/ (?=(?:[^']*'[^']*')*[^']*$)/)
    .map((arg) => arg.replace(/^'(.*)'$/, '$1'));
  const running = runProgram(args, {
    version: 'test',
    // Never read the config file of whoever runs the tests.
    env: { XDG_CONFIG_HOME: import.meta.dirname, ...env },
    stdout: (text) => {
      result.stdout += text;
    },
    stderr: (text) => {
      result.stderr += text;
    },
    streams: {
      stdin: Readable.from([Buffer.from(stdin)]),
      stdout: new PassThrough({ encoding: 'utf8' }).on('data', (text) => {
        result.stdout += text;
      }),
    },
    isTerminal: false,
    prompt: null,
    beginChange: () => undefined,
    onInterrupt: () => () => undefined,
    ...io,
  });
  result.code = await raceDeadline(running, deadlineMs, () => {
    throw new Error(`windlass ${line} is still running:\n${result.stdout}${result.stderr}`);
  });
  return result;
}
