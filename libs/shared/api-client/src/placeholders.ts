/**
 * `${NAME}` in the documents of `windlass apply`. In a variable or an argument, nothing else would
 * replace an upper-case name, so one without a value is a mistake. There, `$${NAME}` means the text.
 */
import { isObject } from '@windlass/base';

/** The value of a placeholder, if it has one. */
export type GetValue = (key: string) => string | undefined;

/** With the escape, the key, and a default as Compose has it, which isn't supported. */
const placeholder = /(\$?)\$\{([\w.-]+)(:[^}]{0,200})?\}/g;
const upperCase = /^[A-Z_][A-Z\d_.-]*$/;
const shell = /(?:^|\/)(?:(?:ba|da|a|z|k)?sh|pwsh)$/;

/** Replaces the placeholders that have a value, in any text. */
export function fillText(text: string, getValue: GetValue): string {
  return text.replaceAll(/\$\{([\w.-]+)\}/g, (all, key: string) => getValue(key) ?? all);
}

/** Like `fillText`, for a variable or an argument. `unset` has placeholders as they are written. */
export function fillPlainText(text: string, getValue: GetValue): { text: string; unset: string[] } {
  const unset: string[] = [];
  const filled = text.replaceAll(placeholder, (all, escape: string, key: string, rest?: string) => {
    if (!upperCase.test(key)) return fillText(all, getValue);
    if (escape !== '') return all.slice(1);
    const value = rest === undefined ? getValue(key) : undefined;
    if (value === undefined) unset.push(all);
    return value ?? all;
  });
  return { text: filled, unset };
}

/** Escapes the texts of a spec, so that reading its document gives the same spec. */
export function escapePlaceholders(body: object): Record<string, unknown> {
  return mapPlainTexts(body, (text) =>
    text.replaceAll(placeholder, (all, _escape, key: string) =>
      upperCase.test(key) ? `$${all}` : all,
    ),
  );
}

/**
 * Replaces the values of variables, and the arguments of all commands, except for scripts.
 *
 * @param change gets the text's place, such as `env[2].value`
 */
export function mapPlainTexts(
  fields: object,
  change: (text: string, field: string) => unknown,
  path = '',
): Record<string, unknown> {
  const { command = [], args = [] }: { command?: unknown; args?: unknown } = fields;
  const script = findScript([command].flat(), [args].flat());
  const mapValue = (name: string, value: unknown, field: string): unknown => {
    // A caller's own classes stay as they are.
    const isMap = isObject(value) && Object.getPrototypeOf(value) === Object.prototype;
    if (isMap) return mapPlainTexts(value, change, `${field}.`);
    if (typeof value !== 'string') return value;
    const isVariable = name === 'value' && /(?:^|\.)env\[\d+\]\.$/.test(path);
    const isScript = value === script || value.includes('\n');
    const isArgument = /(?:^|\.)(?:command|args)\[\d+\]$/.test(field) && !isScript;
    return isVariable || isArgument ? change(value, field) : value;
  };
  const members = Object.entries(fields).map(([name, value]) => [
    name,
    Array.isArray(value)
      ? value.map((item: unknown, index) => mapValue(name, item, `${path}${name}[${index}]`))
      : mapValue(name, value, path + name),
  ]);
  return Object.fromEntries(members);
}

/** The argument after a shell's `-c`. Without a command, the image's entrypoint may be a shell. */
function findScript(command: readonly unknown[], args: readonly unknown[]): unknown {
  const words = [...command, ...args].map((word) => (typeof word === 'string' ? word : ''));
  const shellAt = words.findIndex((word) => shell.test(word));
  const afterShell = words.slice(Math.max(shellAt, 0));
  const optionAt = afterShell.findIndex((word) =>
    /^-(?:[a-z]{0,5}c[a-z]{0,5}|Command)$/.test(word),
  );
  const script = afterShell.slice(optionAt + 1).find((word) => !word.startsWith('-'));
  const mayBeShell = shellAt >= 0 || (command.length === 0 && script?.includes(' '));
  return optionAt >= 0 && mayBeShell ? script : undefined;
}
