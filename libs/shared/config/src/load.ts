/** The first step of an app: reads the settings, prints the help, or exits with an error. */
import { fail, formatCount, ok, type Result } from '@windlass/base';
import type { SettingProblem, SettingsDefinition } from './definition.ts';
import { formatSettingsHelp } from './help.ts';
import { type Environment, findSecretFiles, parseSettings } from './parse.ts';
import { secretFiles } from './rotation.ts';
import type { AnySettings, SettingValues } from './setting.ts';

/** What to print, and the exit code. */
export type Exit = {
  readonly exitCode: 0 | 1;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
};

export type LoadInput = {
  /** Arguments after the script: `process.argv.slice(2)`. */
  readonly argv: readonly string[];
  readonly env: Environment;
};

/** Like `loadSettings`, but returns the output and exit code instead of exiting. */
export function resolveSettings<const Map extends AnySettings>(
  definition: SettingsDefinition<Map>,
  { argv, env }: LoadInput,
): Result<SettingValues<Map>, Exit> {
  if (argv.includes('--help') || argv.includes('-h')) {
    return fail({ exitCode: 0, stream: 'stdout', text: formatSettingsHelp(definition) });
  }
  const settings = parseSettings(definition, env);
  const rejected: SettingProblem[] = argv.map((argument) => ({
    env: argument.replace(/=.*$/s, '=…'),
    message: 'is not a valid argument: see --help. Settings come from the environment',
  }));
  if (settings.ok && rejected.length === 0) return ok(settings.value);
  const problems = [...rejected, ...(settings.ok ? [] : settings.error)];
  return fail({ exitCode: 1, stream: 'stderr', text: formatProblems(definition.app, problems) });
}

/**
 * Returns the settings of this process. With `--help`, it prints the table and exits with 0. If
 * there are problems, it prints all of them and exits with 1.
 */
export function loadSettings<const Map extends AnySettings>(
  definition: SettingsDefinition<Map>,
  input: LoadInput,
): SettingValues<Map> {
  const resolved = resolveSettings(definition, input);
  if (resolved.ok) {
    secretFiles.set(resolved.value, findSecretFiles(definition, input.env));
    return resolved.value;
  }
  process[resolved.error.stream].write(resolved.error.text);
  return process.exit(resolved.error.exitCode);
}

function formatProblems(app: string, problems: readonly SettingProblem[]): string {
  const lines = problems.map(({ env, message }) => `  ${env} ${message}`);
  const count = formatCount(problems.length, 'problem');
  return `${app} can't start: ${count} with its settings\n${lines.join('\n')}\nSee ${app} --help.\n`;
}
