/** Formats settings for `--help`. */
import type { SettingsDefinition } from './definition.ts';
import type { AnySettings, Setting } from './setting.ts';
import { configFileVariable, toFileKey } from './settings-file.ts';

/** Descriptions are wrapped here, so that they fit into a terminal with 100 columns. */
const helpColumns = 96;
const helpIndent = '      ';

/** The output of `<app> --help`. */
export function formatSettingsHelp(definition: SettingsDefinition<AnySettings>): string {
  const entries = Object.values(definition.settings).map((setting) => {
    const head = `  ${setting.env}  (${setting.type.replaceAll('`', '')}; ${describePresence(setting)})`;
    const file = setting.secret ? ` Can also be read from the file in ${setting.env}_FILE.` : '';
    return `${head}\n${wrap(`${setting.description}${file}`)}`;
  });
  return `${definition.app}: ${definition.summary}

Usage: ${[`${definition.app} [--help]`, ...definition.usage].join('\n       ')}

${describeSources(definition)}

${entries.join('\n')}
`;
}

function describeSources({ settings }: SettingsDefinition<AnySettings>): string {
  const environment = 'Settings come from the environment. An empty variable counts as unset.';
  const hasFile = Object.values(settings).some(({ env }) => env === configFileVariable);
  if (!hasFile) return environment;
  const example = toFileKey('LOG_LEVEL');
  return `${environment}
They can also come from the YAML file in ${configFileVariable}, where LOG_LEVEL is ${example}. Environment variables override it.`;
}

function describePresence(setting: Setting<unknown>): string {
  if (setting.defaultText !== '') return `default ${setting.defaultText}`;
  return setting.absent.kind === 'required' ? 'required' : 'optional';
}

function wrap(text: string): string {
  const lines: string[] = [];
  let line = helpIndent;
  for (const word of text.split(' ')) {
    if (line.length + word.length + 1 > helpColumns && line !== helpIndent) {
      lines.push(line.trimEnd());
      line = helpIndent;
    }
    line += `${word} `;
  }
  return [...lines, line.trimEnd()].join('\n');
}
