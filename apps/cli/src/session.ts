/** What every command gets. This module, and all that it imports, is loaded when a command runs. */
import { shortName } from '@windlass/base';
import { chooseNamespace, readTarget } from './config.ts';
import { type Api, connect, requireConfirmation } from './connect.ts';
import { type Advice, Failure, toFailure } from './failure.ts';
import type { CommonOptions, Io } from './io.ts';
import { createOutput, errorText, type Output, protectTerminal } from './output.ts';
import { withProxy } from './proxy.ts';
import { addContext, type Endpoint } from './text/next-steps.ts';
import { inTermsOfCommand, type Terms } from './text/terms.ts';
import { trackChanges } from './unconfirmed.ts';

export type Session = {
  readonly api: Api;
  readonly io: Io;
  readonly out: Output;
  readonly endpoint: Endpoint;
  readonly advice: Advice;
  /** From -n, WINDLASS_NAMESPACE or the context. Null: names are looked up in all namespaces. */
  readonly namespace: string | null;
  /** False if `namespace` is only a default. */
  readonly hasNamespaceOption: boolean;
  /** From --accept-risk: the query of each change of a deployment. */
  readonly risk: { readonly acceptRisk?: 'all' };
  /** Prints each warning once, although the dry run and the rollout both report it. */
  readonly warn: (deployment: string, warnings?: readonly { readonly message: string }[]) => void;
  /** Separate from `io.stdout`, which would strip the escape sequence. */
  readonly clearScreen: () => void;
};

const CLEAR_SCREEN = '\u001b[H\u001b[2J';

/** Returns the exit code, or nothing for 0. */
type Task = (io: Io) => Promise<number | void>;

/** @throws Failure with the advice for this context */
export async function withSession<Result>(
  rawIo: Io,
  options: CommonOptions,
  task: (session: Session) => Promise<Result>,
): Promise<Result> {
  const io = protectTerminal(rawIo);
  const clearScreen = () => rawIo.stdout(CLEAR_SCREEN);
  const out = createOutput(io, options.output);
  const printed = new Set<string>();
  const warn: Session['warn'] = (deployment, warnings = []) => {
    for (const { message } of warnings) {
      const line = `warning: deployment ${shortName(deployment)}: ${addContext(message, { context: options.context ?? null })}`;
      if (!printed.has(line)) out.note(line);
      printed.add(line);
    }
  };
  const target = withProxy(readTarget(io.env, options.context), io.env);
  let explain: ((failure: Failure) => Failure) | undefined;
  try {
    const namespace = chooseNamespace(options, io.env, target);
    const api = await connect(target, io);
    const endpoint = { url: target.url, context: options.context ?? null, namespace };
    explain = trackChanges(api, endpoint);
    api.use({ onResponse: requireConfirmation });
    const scope = { namespace, hasNamespaceOption: options.namespace !== undefined };
    const risk = options.acceptRisk ? ({ acceptRisk: 'all' } as const) : {};
    return await task({
      api,
      io,
      out,
      risk,
      warn,
      endpoint,
      advice: target,
      clearScreen,
      ...scope,
    });
  } catch (error) {
    const failure = toFailure(error, target);
    throw explain?.(failure) ?? failure;
  }
}

/** Prints a failure, and returns the exit code. */
export async function runTask(
  io: Io,
  options: CommonOptions,
  task: Task,
  terms: Terms,
): Promise<number> {
  try {
    return (await task(protectTerminal(io))) ?? 0;
  } catch (error) {
    const failure = inTermsOfCommand(toFailure(error, null), terms, options);
    createOutput(protectTerminal(io), options.output).fail(failure);
    return failure.exitCode;
  }
}

/** Prints a usage error as JSON or YAML. commander has already printed it as text. */
export function printUsageError(io: Io, format: 'json' | 'yaml', message: string): void {
  const failure = new Failure('usage', message.replace(/^error: /, ''));
  io.stdout(errorText(format, failure));
}
