/** What every command gets. This module, and all that it imports, is loaded when a command runs. */
import type { Schemas } from '@windlass/api-client';
import { shortName } from '@windlass/team-model';
import { chooseNamespace, readTarget } from './config.ts';
import { type Api, connect, requireConfirmation } from './connect.ts';
import { type Advice, Failure, toFailure } from './failure.ts';
import type { CommonOptions, Io } from './io.ts';
import { createOutput, errorText, type Output, protectTerminal } from './output.ts';
import { findPreview, type SelectedPreview, selectPreview } from './previews.ts';
import { withProxy } from './target-proxy.ts';
import { type Endpoint, formatSteps } from './text/next-steps.ts';
import { inTermsOfCommand, type Terms } from './text/terms.ts';
import { trackChanges } from './unconfirmed.ts';

export type Warning = {
  readonly code?: string;
  readonly parameters?: { readonly claim?: string };
  readonly message: string;
  readonly next?: readonly Schemas['NextStep'][];
};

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
  /** From --preview, which sets `namespace` like -n. */
  readonly preview: SelectedPreview | null;
  /** From --accept-risk: the query of each change of a deployment. */
  readonly risk: { readonly acceptRisk?: 'all' | 'broken-caller' };
  /** Prints each warning once, although the dry run and the rollout both report it. */
  readonly warn: (
    name: string,
    warnings?: readonly Warning[],
    kind?: 'deployment' | 'database',
  ) => void;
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
  if (options.preview !== undefined && options.namespace !== undefined)
    throw new Failure('usage', 'Use either --preview or -n.');
  const target = withProxy(readTarget(io.env, options.context), io.env);
  try {
    const namespace = chooseNamespace(options, io.env, target);
    const endpoint = { url: target.url, context: options.context ?? null, namespace };
    const session: Session = {
      api: await connect(target, io),
      io,
      out,
      risk: options.acceptRisk ? { acceptRisk: 'all' } : {},
      warn: createWarn(out, endpoint),
      endpoint,
      advice: { ...target, endpoint },
      clearScreen,
      namespace,
      hasNamespaceOption: options.namespace !== undefined,
      preview: null,
    };
    if (options.preview === undefined) return await runTracked(session, task);
    const found = await findPreview(session, options.preview);
    return await withPreview(session, selectPreview(found, options.preview), task);
  } catch (error) {
    throw toFailure(error, target);
  }
}

/**
 * Runs the task in the preview's namespace. Each request has the preview's ID, so the API rejects
 * it once the preview is closed, and it can't reach another namespace.
 */
export async function withPreview<Result>(
  anywhere: Session,
  preview: SelectedPreview,
  task: (session: Session) => Promise<Result>,
): Promise<Result> {
  const { namespace } = preview;
  const endpoint = { ...anywhere.endpoint, namespace, preview };
  const session: Session = {
    ...anywhere,
    api: anywhere.api.withHeaders({ 'x-preview-id': preview.id }),
    warn: createWarn(anywhere.out, endpoint),
    endpoint,
    advice: { ...anywhere.advice, endpoint },
    namespace,
    hasNamespaceOption: true,
    preview,
  };
  try {
    return await runTracked(session, task);
  } catch (error) {
    const failure = toFailure(error, session.advice);
    // Its notes would suggest commands for things that are being deleted.
    if (failure.code === 'preview-closed') throw new Failure(failure.code, failure.message);
    throw failure;
  }
}

/** If the API hasn't confirmed the task's last change, the failure says so. */
async function runTracked<Result>(
  session: Session,
  task: (session: Session) => Promise<Result>,
): Promise<Result> {
  const explain = trackChanges(session.api, session.endpoint);
  session.api.use({ onResponse: requireConfirmation });
  try {
    return await task(session);
  } catch (error) {
    throw explain(toFailure(error, session.advice));
  }
}

function createWarn(out: Output, endpoint: Endpoint): Session['warn'] {
  const printed = new Set<string>();
  return (name, warnings = [], kind) => {
    for (const { message, next } of warnings) {
      const line = `warning: ${kind ?? 'deployment'} ${shortName(name)}: ${message}`;
      if (printed.has(line)) continue;
      out.note(line);
      for (const step of formatSteps(next, endpoint)) out.note(`  ${step}`);
      printed.add(line);
    }
  };
}

/** Prints a failure, and returns the exit code. @param failureCode replaces that of every failure */
export async function runTask(
  io: Io,
  options: CommonOptions,
  task: Task,
  terms: Terms,
  failureCode?: number,
): Promise<number> {
  try {
    return (await task(protectTerminal(io))) ?? 0;
  } catch (error) {
    const failure = inTermsOfCommand(toFailure(error, null), terms);
    createOutput(protectTerminal(io), options.output).fail(failure);
    return failureCode ?? failure.exitCode;
  }
}

/** Prints a usage error as JSON or YAML. commander has already printed it as text. */
export function printUsageError(io: Io, format: 'json' | 'yaml', message: string): void {
  const failure = new Failure('usage', message.replace(/^error: /, ''));
  io.stdout(errorText(format, failure));
}
