/** Runs one task in several contexts, one after the other. Commands only see one session. */
import { formatNames } from '@windlass/base';
import { listContexts, readTarget } from './config.ts';
import { Failure, toFailure } from './failure.ts';
import type { CommonOptions, Io } from './io.ts';
import { createOutput, protectTerminal } from './output.ts';
import { withProxy } from './target-proxy.ts';

export type ContextOptions = CommonOptions & {
  readonly allContexts?: true;
  /** Set by `defineRollout`, not by the user. */
  readonly takesSeveralContexts?: true;
  readonly wait?: boolean;
};

/** Runs the task in `options.context`, prints its result or error, and returns the exit code. */
type RunOne = (io: Io, options: CommonOptions) => Promise<number>;

/** Throws if the user may not run the task in `options.context`. */
type CheckOne = (options: CommonOptions) => Promise<void>;

/** A list of contexts stops at the first failure. --all-contexts, which only reads, continues. */
export async function runInContexts(
  io: Io,
  options: ContextOptions,
  runOne: RunOne,
  checkOne: CheckOne,
): Promise<number> {
  const out = createOutput(protectTerminal(io), options.output);
  let contexts: readonly string[];
  try {
    contexts = selectContexts(io.env, options);
    for (const context of contexts) await throwIfDenied(context, checkOne({ ...options, context }));
  } catch (error) {
    const failure = toFailure(error, null);
    out.fail(failure);
    return failure.exitCode;
  }
  const items: object[] = [];
  const failed = new Map<string, number>();
  for (const [index, context] of contexts.entries()) {
    const text = `${index === 0 ? '' : '\n'}== ${context} ==\n`;
    protectTerminal(io)[out.format === undefined ? 'stdout' : 'stderr'](text);
    // JSON and YAML are one document, with an item for each context.
    const stdout = (json: string) => void items.push({ context, ...JSON.parse(json) });
    const exitCode = await (out.isData
      ? runOne({ ...io, stdout }, { ...options, context, output: 'json' })
      : runOne(io, { ...options, context }));
    if (exitCode === 0) continue;
    failed.set(context, exitCode);
    if (options.allContexts) continue;
    const done = formatNames(contexts.slice(0, index));
    const left = formatNames(contexts.slice(index + 1));
    out.note(`Stopped at context ${context}. Completed: ${done}. Not started: ${left}.`);
    break;
  }
  if (out.isData) out.print({ data: { items }, names: [], lines: [] });
  if (failed.size === 0) return 0;
  if (options.allContexts) out.note(`Contexts with problems: ${formatNames([...failed.keys()])}.`);
  // A problem (1) must not look like an outage that is worth a retry (4).
  return Math.min(...failed.values());
}

/** Other failures wait for their context's turn: an outage there may be over by then. */
async function throwIfDenied(context: string, check: Promise<void>): Promise<void> {
  try {
    await check;
  } catch (error) {
    const failure = toFailure(error, null);
    // The namespaces of other teams are reported as not found.
    const isDenied = failure.code === 'forbidden' || failure.code === 'not-found';
    if (isDenied) throw failure.at(`context ${context}`);
  }
}

/** A misspelt last context must fail before the first one is changed. */
function selectContexts(env: Io['env'], { allContexts, context, preview, wait }: ContextOptions) {
  if (preview !== undefined)
    throw new Failure('usage', '--preview cannot be used with several contexts.');
  if (context === undefined) return listContexts(env);
  if (allContexts) throw new Failure('usage', 'Use either --context or --all-contexts.');
  if (!wait) throw new Failure('usage', '--no-wait cannot be used with several contexts.');
  const names = context.split(',').map((name) => name.trim());
  for (const name of names) withProxy(readTarget(env, name), env);
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice === undefined) return names;
  throw new Failure('usage', `--context lists "${twice}" twice.`);
}
