/** Defines all settings of an app, and the rules between them. */
import { isDeepStrictEqual } from 'node:util';
import { assert } from '@windlass/base';
import type { AnySettings, SettingValues } from './setting.ts';

/** A problem with one environment variable. Never contains the value of a secret. */
export type SettingProblem = {
  /** Name of the environment variable. For a settings file: its path, the line and the key. */
  readonly env: string;
  /** Follows the variable name in the error: `must be …, not "abc"`. */
  readonly message: string;
};

/** A rule between settings. It is checked once all settings that it reads are valid. */
type SettingsRule = {
  readonly keys: readonly string[];
  readonly check: (settings: Readonly<Record<string, unknown>>) => readonly SettingProblem[];
};

/** Creates a rule: the keys that it reads, and a function that returns their problems. */
type RuleMaker<Map extends AnySettings> = <const Key extends keyof Map & string>(
  keys: readonly Key[],
  check: (settings: Pick<SettingValues<Map>, Key>) => readonly SettingProblem[],
) => SettingsRule;

export type SettingsDefinition<Map extends AnySettings> = {
  readonly app: string;
  readonly summary: string;
  readonly settings: Map;
  readonly rules: readonly SettingsRule[];
  /** Other ways to call the program, for the top of `--help`. */
  readonly usage: readonly string[];
};

/** The type of the settings in a definition. */
export type InferSettings<Definition> =
  Definition extends SettingsDefinition<infer Map> ? SettingValues<Map> : never;

export type DefinitionOptions<Map extends AnySettings> = {
  readonly refine?: (rule: RuleMaker<Map>) => readonly SettingsRule[];
  readonly usage?: readonly string[];
};

/**
 * Defines the settings of an app.
 *
 * @param summary one sentence for the top of `--help`
 * @param options.refine rules between settings. Each rule lists the keys that it reads, so that an
 *   invalid value elsewhere doesn't hide its problems.
 * @param options.usage other commands of the program, for `--help`
 */
export function defineSettings<const Map extends AnySettings>(
  app: string,
  summary: string,
  settings: Map,
  options: DefinitionOptions<Map> = {},
): SettingsDefinition<Map> {
  const names = Object.values(settings).map(({ env }) => env);
  assert(
    new Set(names).size === names.length,
    `${app} defines a variable twice: ${names.join(', ')}`,
  );
  const { refine, usage = [] } = options;
  return { app, summary, settings, rules: refine?.(makeRule) ?? [], usage };
}

function makeRule(
  keys: readonly string[],
  check: (settings: never) => readonly SettingProblem[],
): SettingsRule {
  // parseSettings checks a rule only if all its keys have valid values of their types.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the types are RuleMaker's
  return { keys, check: (values) => check(values as never) };
}

/** Finds values other than the default that have no effect. @param values only the valid ones */
export function findIneffective(
  settings: AnySettings,
  values: Readonly<Record<string, unknown>>,
): SettingProblem[] {
  const byName = new Map(Object.entries(settings).map(([key, { env }]) => [env, key]));
  const isSet = (key: string) =>
    !isDeepStrictEqual(settings[key]?.absent, { kind: 'value', value: values[key] });
  return Object.entries(settings).flatMap(([key, { env, needs }]): SettingProblem[] => {
    const unmet: string[] = [];
    for (const need of needs) {
      const [, not, name = '', value] = /^(!?)(\w+)=?(.*)$/.exec(need) ?? [];
      const other = byName.get(name);
      // A shared setting can name settings that only some of its apps have.
      if (other === undefined) continue;
      const isMet = value ? String(values[other]) === value : isSet(other) === !not;
      if (isMet || !(other in values)) return [];
      unmet.push(value ? need : `${name} is ${not ? 'unset' : 'set'}`);
    }
    if (needs.length === 0 || !(key in values) || !isSet(key)) return [];
    return [{ env, message: `has no effect unless ${unmet.join(' or ')}` }];
  });
}
