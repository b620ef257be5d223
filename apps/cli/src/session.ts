/** What every command gets. This module, and all that it imports, is loaded when a command runs. */
import type { ApiClient } from '@windlass/api-client';
import { readTarget } from './config.ts';
import { connect, requireConfirmation } from './connect.ts';
import { type Advice, Failure, toFailure } from './failure.ts';
import type { CommonOptions, Io } from './io.ts';
import { createOutput, errorText, type Output, protectTerminal } from './output.ts';
import type { Endpoint } from './text/next-steps.ts';
import { inTermsOfCommand, type Terms } from './text/terms.ts';

export type Session = {
  readonly api: ApiClient;
  readonly io: Io;
  readonly out: Output;
  readonly endpoint: Endpoint;
  readonly advice: Advice;
  /** Separate from `io.stdout`, which would strip the escape sequence. */
  readonly clearScreen: () => void;
};

const CLEAR_SCREEN = '\u001b[H\u001b[2J';

/** Returns the exit code, or nothing for 0. */
export type Task = (session: Session) => Promise<number | void>;

export async function runTask(
  rawIo: Io,
  options: CommonOptions,
  task: Task,
  terms: Terms,
): Promise<number> {
  const io = protectTerminal(rawIo);
  const clearScreen = () => rawIo.stdout(CLEAR_SCREEN);
  const out = createOutput(io, options.output);
  let advice: Advice | null = null;
  try {
    const target = readTarget(io.env, options.context);
    advice = target;
    const api = await connect(target, io);
    api.use({ onResponse: requireConfirmation });
    const endpoint = { url: target.url, context: options.context ?? null };
    return (await task({ api, io, out, endpoint, advice, clearScreen })) ?? 0;
  } catch (error) {
    const failure = inTermsOfCommand(toFailure(error, advice), terms, options.context ?? null);
    out.fail(failure);
    return failure.exitCode;
  }
}

/** Prints a usage error as JSON or YAML. commander has already printed it as text. */
export function printUsageError(io: Io, format: 'json' | 'yaml', message: string): void {
  const failure = new Failure('usage', message.replace(/^error: /, ''));
  io.stdout(errorText(format, failure));
}
