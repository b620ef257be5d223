/**
 * Reads settings from a YAML file. Names are derived from the environment variables:
 * RAFT_ELECTION_TIMEOUT_MS is `raft.electionTimeoutMs`, as one dotted key or as nested maps. This
 * file checks only what is specific to YAML: names, types and syntax. Then the values are parsed
 * like environment variables. It is called by parse.ts.
 */
import { isAlias, isMap, isScalar, isSeq, LineCounter, type Node, parseDocument } from 'yaml';
import type { SettingProblem } from './definition.ts';
import type { AnySettings, Setting } from './setting.ts';

/** The variable with the path of the file, in apps that have `configFileSettings`. */
export const configFileVariable = 'CONFIG_FILE';

/** The value as it would be in the environment, and its position: `config.yaml:3 raft.x`. */
type FileValue = { readonly text: string; readonly location: string };

export type FileSettings = {
  /** By variable: the setting's, or the one for the file of a secret (`ADMIN_TOKEN_FILE`). */
  readonly values: ReadonlyMap<string, FileValue>;
  /** In the order of the file. */
  readonly problems: readonly SettingProblem[];
};

/** `RAFT_ELECTION_TIMEOUT_MS` → `raft.electionTimeoutMs`. Single words stay as they are. */
export function toFileKey(variable: string): string {
  const [group = '', ...rest] = variable.toLowerCase().split('_');
  if (rest.length === 0) return group;
  const [first = '', ...others] = rest;
  const name = others.map((word) => word.slice(0, 1).toUpperCase() + word.slice(1)).join('');
  return `${group}.${first}${name}`;
}

/** No setting is nested deeper. The size of the file limits the parser itself. */
const depthMax = 8;

/**
 * Parses the text of a settings file.
 *
 * @param path shown in each problem, before the line
 */
export function readSettingsFile(settings: AnySettings, path: string, text: string): FileSettings {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  const at = (offset: number) => `${path}:${lines.linePos(offset).line}`;
  const reader = new FileReader(indexByFileKey(settings), at);
  for (const { message, pos } of document.errors) reader.problem(at(pos[0]), message);
  if (document.errors.length > 0) return reader.result();
  const { contents } = document;
  if (contents === null || (isScalar(contents) && contents.value === null)) return reader.result();
  if (isMap(contents)) reader.map('', contents, 1);
  else reader.problem(at(getOffset(contents)), 'must contain a map of settings');
  return reader.result();
}

type FileEntry = {
  readonly variable: string;
  readonly setting: Setting<unknown>;
  /** The value would be a secret, which isn't allowed in the file. */
  readonly isSecret: boolean;
};

function indexByFileKey(settings: AnySettings): ReadonlyMap<string, FileEntry> {
  const entries = new Map<string, FileEntry>();
  for (const setting of Object.values(settings)) {
    const { env, secret } = setting;
    // A settings file can't refer to another one.
    if (env === configFileVariable) continue;
    entries.set(toFileKey(env), { variable: env, setting, isSecret: secret });
    if (!secret) continue;
    const variable = `${env}_FILE`;
    entries.set(toFileKey(variable), { variable, setting, isSecret: false });
  }
  return entries;
}

class FileReader {
  readonly #entries: ReadonlyMap<string, FileEntry>;
  readonly #at: (offset: number) => string;
  readonly #values = new Map<string, FileValue>();
  readonly #problems: SettingProblem[] = [];

  constructor(entries: ReadonlyMap<string, FileEntry>, at: (offset: number) => string) {
    this.#entries = entries;
    this.#at = at;
  }

  result(): FileSettings {
    return { values: this.#values, problems: this.#problems };
  }

  problem(location: string, message: string): void {
    this.#problems.push({ env: location, message });
  }

  map(prefix: string, node: Node, depth: number): void {
    if (!isMap(node)) return;
    for (const { key, value } of node.items) {
      const name = isScalar(key) ? `${prefix}${String(key.value)}` : `${prefix}?`;
      const offset = getOffset(isScalar(key) ? key : node);
      const location = `${this.#at(offset)} ${name}`;
      // Aliases are rejected, because a short file could expand to a huge one.
      if (isAlias(value))
        this.problem(location, 'is an alias, which is not supported: write the value itself');
      else if (isMap(value) && depth < depthMax && !this.#entries.has(name)) {
        this.map(`${name}.`, value, depth + 1);
      } else this.#value(name, isNode(value) ? value : null, location);
    }
  }

  #value(name: string, node: Node | null, location: string): void {
    const entry = this.#entries.get(name);
    if (entry === undefined) {
      this.problem(location, `is not a known setting${this.#suggest(name)}`);
      return;
    }
    const { isSecret, setting, variable } = entry;
    if (isSecret) {
      this.problem(
        location,
        `is a secret: write it to a file, and set ${toFileKey(`${variable}_FILE`)} to its path`,
      );
      return;
    }
    if (this.#values.has(variable)) {
      this.problem(location, 'is set twice');
      return;
    }
    // Null counts as unset, like an empty variable.
    if (node === null || (isScalar(node) && node.value === null)) return;
    const text = toEnvValue(node, variable === setting.env ? setting : { form: 'text' });
    if (text === null) this.problem(location, formTexts[setting.form]);
    else this.#values.set(variable, { text, location });
  }

  /** Suggests a known name that differs only in case, dashes, underscores or dots. */
  #suggest(name: string): string {
    const meant = [...this.#entries.keys()].find(
      (known) => normalizeName(known) === normalizeName(name),
    );
    return meant === undefined ? '' : `. Did you mean ${meant}?`;
  }
}

const formTexts: Readonly<Record<Setting<unknown>['form'], string>> = {
  text: 'must be a string',
  number: 'must be a number, without quotes',
  duration: 'must be a number of milliseconds, or a string such as 90s',
  boolean: 'must be true or false, without quotes',
  list: 'must be a list of strings, or a string with commas',
};

/** Null if the value doesn't have the type of the setting. */
function toEnvValue(node: Node, { form }: Pick<Setting<unknown>, 'form'>): string | null {
  if (isSeq(node)) {
    if (form !== 'list') return null;
    const items = node.items.map((item) =>
      isScalar(item) && item.value !== null ? item.source : null,
    );
    return items.every(isListItem) ? items.join(',') : null;
  }
  if (!isScalar(node)) return null;
  // Use the source text, because YAML reads 1.10 as the number 1.1.
  if (form === 'text' || form === 'list') return node.source ?? null;
  const { value } = node;
  switch (typeof value) {
    case 'string':
      return form === 'duration' ? value : null;
    case 'number':
      return form === 'number' || form === 'duration' ? formatPlainNumber(value) : null;
    case 'boolean':
      return form === 'boolean' ? String(value) : null;
    default:
      return null;
  }
}

function isListItem(value: unknown): boolean {
  return typeof value === 'string' && !value.includes(',');
}

function normalizeName(name: string): string {
  return name.replaceAll(/[-_.]/g, '').toLowerCase();
}

/** Without an exponent: Helm charts write 1000000 as 1e+06. */
function formatPlainNumber(value: number): string {
  return Number.isSafeInteger(value) ? BigInt(value).toString() : String(value);
}

function isNode(value: unknown): value is Node {
  return isScalar(value) || isMap(value) || isSeq(value);
}

function getOffset(node: Node): number {
  return node.range?.[0] ?? 0;
}
