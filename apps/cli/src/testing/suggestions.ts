/** Finds the commands that Windlass can suggest, and those that an output does suggest. */
import { type StepAction, stepActions, toCommand } from '@windlass/diagnosis';
import { quote } from '../text/next-steps.ts';

/** Stands for any name, ID or number. */
const anyWord = '000';

/** The command of an action for a deployment, and for a database. */
function listCommands(action: StepAction): string[] {
  const words = { id: anyWord, key: anyWord, engine: anyWord, storage: anyWord, copy: anyWord };
  const step = { action, label: '', object: { name: anyWord }, ...words };
  return (['deployment', 'database'] as const).map((kind) => {
    const command = toCommand(step, { kind, name: anyWord, namespace: anyWord });
    // An action that has no command is reported by its name.
    return command?.args.map(quote).join(' ') ?? action;
  });
}

/** One pattern for each action of a next step. It matches the command without `windlass`. */
export function listSuggestions(): RegExp[] {
  const actions = Object.keys(stepActions) as StepAction[];
  return actions
    .filter((action) => action !== 'runbook')
    .map((action) => listCommands(action).join('|'))
    .map((text) => new RegExp(`^(${text.replaceAll('*', '\\*').replaceAll(anyWord, '\\S+')})`));
}

/** A command that an output suggests. */
export type Suggestion = {
  /** As it was printed, without `windlass`. */
  readonly command: string;
  /** The line for `runWindlass`. It also confirms a deletion, as a user would at the prompt. */
  readonly line: string;
  /** It only shows something, so the advice may still be there afterwards. */
  readonly isReadOnly: boolean;
};

/** In backticks, or at the end of a line: after a colon, or as a further next step. A condition may follow. */
const commandPattern = /`windlass ([^`]+)`|(?:^ +|(?<!usage): )windlass (.+?)(?: {2}# .*)?$/gm;

/**
 * The commands in an output, in order and once each. They can be alternatives, such as `replay` and
 * `drop`. A mere mention, such as `windlass apply` without a file, is left out.
 */
export function findSuggestions(output: string): Suggestion[] {
  const found = [...output.matchAll(commandPattern)].map(
    ([, quoted, step]) => quoted ?? step ?? '',
  );
  return [...new Set(found)]
    .filter((command) => !/^apply(?: --context \S+)?$/.test(command))
    .map((command) => ({
      command,
      line: /^(?:db delete|delete|takeover) /.test(command) ? `${command} --yes` : command,
      isReadOnly: /^(?:get|why|logs|status|export)\b| --help\b/.test(command),
    }));
}
