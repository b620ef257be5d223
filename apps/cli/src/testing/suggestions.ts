/** Finds the commands that Windlass can suggest: as next steps, and in backticks in its sentences. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nextSteps } from '../text/next-steps.ts';

const root = new URL('../../../..', import.meta.url).pathname;
/** Stands for any name, ID or number. */
const anyWord = '000';

function listStepCommands(): string[] {
  const { components } = JSON.parse(readFileSync(join(root, 'apps/api/openapi.json'), 'utf8'));
  const actions: 'logs'[] = components.schemas.NextStep.properties.action.enum;
  const dependency = { name: anyWord, namespace: anyWord, text: '' };
  return actions
    .flatMap((action) => {
      const next = [{ action, label: '', id: anyWord }];
      const commands = (['deployment', 'database'] as const).flatMap((kind) =>
        nextSteps({ kind, name: anyWord, next, dependency }, { url: '', context: null }),
      );
      // An action of the API that the CLI doesn't know is reported by its name.
      return commands.map((command) => command.replace('windlass ', '')).join('|') || action;
    })
    .filter((alternatives) => alternatives !== '|');
}

function listSentenceCommands(): string[] {
  const exclude = (file: string) => /node_modules|\.test\.ts$|\/(gen|testing|testkit)$/.test(file);
  const files = globSync(
    [
      'apps/{api,worker,reconciler}/src/**/*.ts',
      'libs/{deployments,databases,shared/diagnosis}/**/*.ts',
    ],
    { cwd: root, exclude },
  );
  return files
    .flatMap((file) => [
      ...readFileSync(join(root, file), 'utf8').matchAll(
        /^(?! *(?:\/?\*|\/\/)).*?`windlass ([a-z].*?)\\?`/gm,
      ),
    ])
    .map(([, command = '']) => command.replaceAll(/(?:\$\{[^}]+\})+/g, anyWord));
}

/** One pattern for each suggestion. It matches the command without `windlass`. */
export function listSuggestions(): RegExp[] {
  return [...listStepCommands(), ...listSentenceCommands()].map(
    (text) =>
      new RegExp(`^(${text.replaceAll('*', '\\*').replaceAll(anyWord, '\\S+(?: -n \\S+)?')})`),
  );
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

/** In backticks, or at the end of a line: after a colon, or as a further next step. */
const commandPattern = /`windlass ([^`]+)`|(?:^ +|(?<!usage): )windlass (.+)$/gm;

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
