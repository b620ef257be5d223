/** Converts environment variables into typed settings, or a list of all problems. */
import { readFileSync, statSync } from 'node:fs';
import { decodeText, fail, ok, type Result } from '@windlass/base';
import { findIneffective, type SettingProblem, type SettingsDefinition } from './definition.ts';
import type { AnySettings, Setting, SettingValues } from './setting.ts';
import { configFileVariable, type FileSettings, readSettingsFile } from './settings-file.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The content of a file, or the reason why it can't be read. */
export type ReadTextFile = (path: string) => Result<string, string>;

/** Secrets and settings files are small. A larger file was probably named by mistake. */
const fileBytesMax = 65_536;

/**
 * Parses all settings. An empty variable counts as unset. If the definition has CONFIG_FILE and it
 * is set, that file provides the values that the environment doesn't set.
 *
 * @param readTextFile reads the files of `<ENV>_FILE` and CONFIG_FILE; default: from the disk
 * @returns the settings, or all problems, in the order of the definition
 */
export function parseSettings<const Map extends AnySettings>(
  definition: SettingsDefinition<Map>,
  environment: Environment,
  readTextFile: ReadTextFile = readSmallFile,
): Result<SettingValues<Map>, readonly SettingProblem[]> {
  const file = readConfigFile(definition, environment, readTextFile);
  const merged = mergeEnvironment(definition, environment, file);
  const values: Record<string, unknown> = {};
  const problems: SettingProblem[] = [];
  for (const [key, setting] of Object.entries(definition.settings)) {
    const outcome = readSetting(setting, merged, readTextFile);
    if (outcome.ok) values[key] = outcome.value;
    else problems.push(outcome.error);
  }
  for (const rule of definition.rules) {
    if (rule.keys.every((key) => Object.hasOwn(values, key))) problems.push(...rule.check(values));
  }
  problems.push(...findIneffective(definition.settings, values));
  const all = [
    ...file.problems,
    ...problems.map((problem) => withLocation(problem, environment, file)),
  ];
  if (all.length > 0) return fail(all);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- each key was parsed above
  return ok(values as SettingValues<Map>);
}

/** A secret that comes from a file. */
export type SecretFile = {
  readonly key: string;
  /** Reads the file again, and checks it as at the start, together with the other settings. */
  readonly read: (settings: Readonly<Record<string, unknown>>) => Result<unknown, SettingProblem>;
};

/** By the name of the variable, without `_FILE`. */
export function findSecretFiles(
  definition: SettingsDefinition<AnySettings>,
  environment: Environment,
): ReadonlyMap<string, SecretFile> {
  const file = readConfigFile(definition, environment, readSmallFile);
  const merged = mergeEnvironment(definition, environment, file);
  const found = new Map<string, SecretFile>();
  for (const [key, setting] of Object.entries(definition.settings)) {
    if (!setting.secret || (merged[`${setting.env}_FILE`] ?? '') === '') continue;
    const read: SecretFile['read'] = (settings) => {
      const outcome = readSetting(setting, merged, readSmallFile);
      if (!outcome.ok) return outcome;
      const changed = { ...settings, [key]: outcome.value };
      const [problem] = definition.rules.flatMap((rule) => rule.check(changed));
      return problem === undefined ? outcome : fail(problem);
    };
    found.set(setting.env, { key, read });
  }
  return found;
}

const emptyFile: FileSettings = { values: new Map(), problems: [] };

function readConfigFile(
  { settings }: SettingsDefinition<AnySettings>,
  environment: Environment,
  readTextFile: ReadTextFile,
): FileSettings {
  const path = environment[configFileVariable] ?? '';
  const isSupported = Object.values(settings).some(({ env }) => env === configFileVariable);
  if (path === '' || !isSupported) return emptyFile;
  const content = readTextFile(path);
  if (content.ok) return readSettingsFile(settings, path, content.value);
  return { ...emptyFile, problems: [{ env: configFileVariable, message: content.error }] };
}

/** Merges both sources. The environment overrides the file. */
function mergeEnvironment(
  { settings }: SettingsDefinition<AnySettings>,
  environment: Environment,
  { values }: FileSettings,
): Environment {
  const merged: Record<string, string | undefined> = { ...environment };
  for (const { env } of Object.values(settings)) {
    const names = [env, `${env}_FILE`];
    // A secret has two variables. If either is set, both values in the file are ignored.
    if (names.some((name) => (environment[name] ?? '') !== '')) continue;
    for (const name of names) {
      const value = values.get(name);
      if (value !== undefined) merged[name] = value.text;
    }
  }
  return merged;
}

/** If the invalid value comes from the file, shows its position there. */
function withLocation(
  problem: SettingProblem,
  environment: Environment,
  { values }: FileSettings,
): SettingProblem {
  const value = values.get(problem.env);
  if (value === undefined || (environment[problem.env] ?? '') !== '') return problem;
  return { ...problem, env: value.location };
}

function readSetting(
  setting: Setting<unknown>,
  environment: Environment,
  readTextFile: ReadTextFile,
): Result<unknown, SettingProblem> {
  const { env } = setting;
  const text = setting.secret
    ? readSecret(env, environment, readTextFile)
    : ok(environment[env] ?? '');
  if (!text.ok) return text;
  if (text.value === '') {
    if (setting.absent.kind === 'value') return ok(setting.absent.value);
    const orFile = setting.secret ? ` (or ${env}_FILE)` : '';
    return fail({ env, message: `must be set${orFile}: ${setting.description}` });
  }
  const parsed = setting.parse(text.value);
  return parsed.ok ? parsed : fail({ env, message: parsed.error });
}

function readSecret(
  env: string,
  environment: Environment,
  readTextFile: ReadTextFile,
): Result<string, SettingProblem> {
  const direct = environment[env] ?? '';
  const fileVariable = `${env}_FILE`;
  const path = environment[fileVariable] ?? '';
  if (path === '') return ok(direct);
  if (direct !== '') {
    return fail({ env: fileVariable, message: `must not be set together with ${env}` });
  }
  const content = readTextFile(path);
  if (!content.ok) return fail({ env: fileVariable, message: content.error });
  // Editors and `kubectl create secret --from-file` add a line break at the end, which isn't part
  // of the secret.
  const value = content.value.replace(/\r?\n$/, '');
  return value === ''
    ? fail({ env: fileVariable, message: `points to an empty file: ${path}` })
    : ok(value);
}

function readSmallFile(path: string): Result<string, string> {
  try {
    const { size } = statSync(path);
    if (size > fileBytesMax) {
      return fail(`points to a file of ${size} bytes, but the limit is ${fileBytesMax}: ${path}`);
    }
    return ok(decodeText(readFileSync(path)));
  } catch (error) {
    const reason = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
    return fail(`points to a file that can't be read (${reason}): ${path}`);
  }
}
