/** Helpers for defining commands. This file loads only commander. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { formats } from '../io.ts';
import type { Session } from '../session.ts';

/**
 * Loads a module of commands, connects to the API, and runs one of them.
 *
 * @param checkRole changes nothing. With several contexts, it runs in all before the first task
 */
export type Run = <Module>(
  load: () => Promise<Module>,
  task: (module: Module, session: Session) => Promise<number | void>,
  checkRole?: (module: Module, session: Session) => Promise<unknown>,
) => Promise<void>;

/** Longer than Kubernetes takes by default to declare a rollout stuck: 10 minutes. */
const TIMEOUT_DEFAULT = '15m';
/** Timers overflow after 24 days. */
const TIMEOUT_MS_MAX = 86_400_000;

const unitsMs: Readonly<Record<string, number>> = {
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Such as `90s`, or `5m0s` as in kubectl and Helm. Returns milliseconds. */
export function parseDuration(text: string): number {
  const parts = /^(?:\d{1,5}(?:\.\d+)?[smhd]){1,4}$/.test(text)
    ? [...text.matchAll(/([\d.]+)(\w)/g)]
    : [];
  const durationMs = parts.reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (unitsMs[unit] ?? 0),
    0,
  );
  if (durationMs > 0) return Math.ceil(durationMs);
  throw new InvalidArgumentError('Use a duration such as 90s, 5m, 2h or 1d.');
}

export function parseTimeout(text: string): number {
  if (parseDuration(text) <= TIMEOUT_MS_MAX) return parseDuration(text);
  throw new InvalidArgumentError('Use at most 24h.');
}

export function parseCount(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Use a whole number.');
}

export function parseLimit(text: string): number {
  if (parseCount(text) > 0) return parseCount(text);
  throw new InvalidArgumentError('Use at least 1.');
}

/** Collects the values of a repeatable option. */
export function append(text: string, before: readonly string[] = []): string[] {
  return [...before, text];
}

export function scopeOption(): Option {
  const help = 'lock scope: regional (default) or global';
  return new Option('--scope <scope>', help).argParser((text) => {
    if (/^(?:regional|global)$/i.test(text)) return text.toUpperCase();
    throw new InvalidArgumentError('Use regional or global.');
  });
}

export function withCommonOptions(command: Command): Command {
  const output = new Option('-o, --output <format>', 'output format').choices(formats);
  const namespace = new Option('-n, --namespace <name>', 'namespace of the names');
  const context = new Option('--context <name>', 'context to use from the config file');
  const preview = new Option('--preview <name>', 'use the namespace of this preview');
  for (const each of [namespace, preview, output, context])
    command.addOption(each.helpGroup('Common options:'));
  return command;
}

/** A command that calls the API. The first line of `help` is its summary. */
export function define(
  parent: Command,
  usage: string,
  help: string,
  ...examples: string[]
): Command {
  const [summary = ''] = help.split('\n');
  const command = parent.command(usage).summary(summary).description(help);
  const lines = examples.map((example) => `  windlass ${example}`);
  return withCommonOptions(command).addHelpText('after', ['', 'Examples:', ...lines].join('\n'));
}

function timeoutOption(): Option {
  return new Option('--timeout <duration>', 'how long to wait for the change')
    .implies({ isTimeoutSet: true })
    .argParser(parseTimeout)
    .default(parseTimeout(TIMEOUT_DEFAULT), TIMEOUT_DEFAULT);
}

/** A command that changes something, and waits until that is done. */
export function defineChange(
  parent: Command,
  usage: string,
  help: string,
  ...examples: string[]
): Command {
  return define(parent, usage, help, ...examples)
    .option('--no-wait', 'return as soon as the change is accepted')
    .addOption(timeoutOption());
}

export function riskOption(): Option {
  return new Option(
    '--accept-risk',
    'continue even if this would cause an outage, swap or empty data, or break a host, a port or a caller (needs the role deployer)',
  );
}

/** A change that can go through several contexts, such as regions. */
export function defineRollout(
  parent: Command,
  usage: string,
  help: string,
  ...examples: string[]
): Command {
  const several =
    'With --context a,b,c, the contexts are changed in this order. Each must become healthy, and stay so for --soak. The first failure stops the command.';
  const soak = new Option(
    '--soak <duration>',
    'how long the pods must stay healthy, without restarts',
  );
  return defineChange(parent, usage, `${help}\n\n${several}`, ...examples)
    .addOption(soak.argParser(parseTimeout).conflicts('wait'))
    .addOption(riskOption())
    .setOptionValue('takesSeveralContexts', true);
}
