/** The types of settings: how each one is parsed and described. */
import { fail, findSplitName, ok, type Result, required } from '@windlass/base';

/** The type of the value in a settings file, where types matter; see settings-file.ts. */
type SettingForm = 'text' | 'number' | 'duration' | 'boolean' | 'list';

/** One setting. Always created with the functions of `setting`. */
export type Setting<Value> = {
  readonly env: string;
  readonly form: SettingForm;
  readonly description: string;
  /** Only for people, in tables: `whole number from 0 to 65535`. Programs read `schema`. */
  readonly type: string;
  /** The result if the variable is unset or empty. `required` causes an error. */
  readonly absent:
    | { readonly kind: 'value'; readonly value: Value }
    | { readonly kind: 'required' };
  /** For tables; empty without a default. */
  readonly defaultText: string;
  /** Never printed. Can also come from the file in `<env>_FILE`. */
  readonly secret: boolean;
  /** Has an effect only if one of these holds: `MODE=jwt`, `URL` (is set), `!URL` (is unset). */
  readonly needs: readonly string[];
  /**
   * The JSON Schema of the value in a chart, in YAML's own types. It finds simple mistakes. `parse`
   * may still reject a value that passes it.
   */
  readonly schema: object;
  /** Parses non-empty text. An error is shown after the variable name. */
  readonly parse: (text: string) => Result<Value, string>;
};

export type AnySettings = Readonly<Record<string, Setting<unknown>>>;

export type SettingValues<Map extends AnySettings> = {
  readonly [Key in keyof Map]: Map[Key] extends Setting<infer Value> ? Value : never;
};

/** What the functions of `setting` say about the values that they accept. */
type Shape = Pick<Setting<unknown>, 'form' | 'type' | 'schema'>;

type Common = { readonly env: string; readonly description: string; readonly needs?: string[] };
/** Without `default` or `optional`, the setting is required. `optional`: null if unset. */
type Presence<Value> = { readonly default?: Value; readonly optional?: boolean };
type ValueType<Value, Options> = Options extends { readonly optional: true } ? Value | null : Value;

/** Longest value, unless a setting allows more. Longer ones are probably pasted files. */
const textLengthMax = 4096;
/** Longest list, unless a setting allows more. */
const itemsMaxDefault = 1000;
/** Errors show at most this many characters of a value. */
const quotedLengthMax = 64;

const textSchema = { type: 'string', minLength: 1 };

type StringOptions = Common &
  Presence<string> & {
    readonly minLength?: number;
    readonly maxLength?: number;
    readonly pattern?: RegExp;
    /** Describes the pattern in words: `a DNS label`. */
    readonly form?: string;
  };

function string<const Options extends StringOptions>(
  options: Options,
): Setting<ValueType<string, Options>> {
  const form = options.form ?? 'text';
  const shape: Shape = { form: 'text', type: form, schema: textSchema };
  return build<string, Options>(options, shape, false, String, (text) =>
    checkText(text, options, form, quote(text)),
  );
}

type SecretOptions = Common & Presence<never> & { readonly minLength?: number };

/** A value that is never printed, and can also come from the file in `<env>_FILE`. */
function secret<const Options extends SecretOptions>(
  options: Options,
): Setting<ValueType<string, Options>> {
  return build<string, Options>(
    options,
    { form: 'text', type: 'secret', schema: textSchema },
    true,
    () => '***',
    (text) => checkText(text, { ...options, maxLength: 65_536 }, 'text', 'another'),
  );
}

type NumberOptions = Common & Presence<number> & { readonly min?: number; readonly max?: number };

function integer<const Options extends NumberOptions>(
  options: Options,
): Setting<ValueType<number, Options>> {
  return buildNumber(options, 'number');
}

/** Milliseconds. Accepts `1500`, `1500ms`, `90s`, `5m` and `2h`. */
function durationMs<const Options extends NumberOptions>(
  options: Options,
): Setting<ValueType<number, Options>> {
  return buildNumber({ min: 0, ...options }, 'duration');
}

function boolean<const Options extends Common & Presence<boolean>>(
  options: Options,
): Setting<ValueType<boolean, Options>> {
  const shape: Shape = { form: 'boolean', type: '`true` or `false`', schema: { type: 'boolean' } };
  return build<boolean, Options>(options, shape, false, String, (text) => {
    if (/^(?:true|1|yes|on)$/i.test(text)) return ok(true);
    if (/^(?:false|0|no|off)$/i.test(text)) return ok(false);
    return fail(`must be true or false, not ${quote(text)}`);
  });
}

function oneOf<
  const Options extends Common & Presence<string> & { readonly values: readonly string[] },
>(options: Options): Setting<ValueType<Options['values'][number], Options>> {
  const values: readonly string[] = options.values;
  const type = values.map((value) => `\`${value}\``).join(', ');
  const shape: Shape = { form: 'text', type, schema: { enum: values } };
  return build<Options['values'][number], Options>(options, shape, false, String, (text) =>
    values.includes(text)
      ? ok(text)
      : fail(`must be one of ${values.join(', ')}, not ${quote(text)}`),
  );
}

type ListOptions = Common &
  Presence<readonly string[]> & {
    readonly itemsMax?: number;
    /** The items are users or groups. Rejects distinguished names, which commas would split. */
    readonly holdsNames?: true;
    readonly itemPattern?: RegExp;
    /** Describes the pattern of an item in words: `an address range (CIDR)`. */
    readonly itemForm?: string;
  };

/** Items separated by commas. Spaces around them and empty items are ignored. */
function list<const Options extends ListOptions>(
  options: Options,
): Setting<ValueType<readonly string[], Options>> {
  const itemsMax = options.itemsMax ?? itemsMaxDefault;
  const itemForm = options.itemForm ?? 'text';
  const schema = { type: ['string', 'array'], items: { type: 'string' } };
  const shape: Shape = { form: 'list', type: `list of ${itemForm}`, schema };
  return build<readonly string[], Options>(options, shape, false, String, (text) => {
    const items = splitList(text);
    if (items.length > itemsMax) {
      return fail(`must have at most ${itemsMax} items, not ${items.length}`);
    }
    const parts = options.holdsNames === true ? findSplitName(items) : [];
    if (parts.length > 0) {
      return fail(
        `must not have a name with commas, because each part of ${quote(parts.join(','))} would count as a name`,
      );
    }
    const bad = items.filter((item) => options.itemPattern?.test(item) === false);
    if (bad.length === 0) return ok(items);
    const named = bad.slice(0, 3).map(quote).join(', ');
    return fail(`must be a list of ${itemForm}, separated by commas; not valid: ${named}`);
  });
}

type UrlOptions = Common &
  Presence<string> & {
    /** Accepted schemes with a colon: `['postgres:', 'postgresql:']`. */
    readonly protocols: readonly string[];
    /** Accepts several URLs, separated by commas. The value is still a single string. */
    readonly several?: boolean;
    /** Contains a password: never printed, and can also come from the file in `<env>_FILE`. */
    readonly secret?: boolean;
  };

/** An absolute URL, as a string. Errors never show the value, because it may contain a password. */
function url<const Options extends UrlOptions>(
  options: Options,
): Setting<ValueType<string, Options>> {
  const prefixes = options.protocols.map((protocol) => `${protocol}//`);
  const schemes = prefixes.join(' or ');
  const type = options.several === true ? 'URLs separated by commas' : 'URL';
  const isSecret = options.secret ?? false;
  const show = (value: string) => (isSecret ? '***' : withoutUserinfo(value));
  const schema = { type: 'string', pattern: `^(${prefixes.join('|')})` };
  const shape: Shape = { form: 'text', type: `${type} (${schemes})`, schema };
  return build<string, Options>(options, shape, isSecret, show, (text) => {
    const parts = options.several === true ? splitList(text) : [text];
    const good = parts.every((part) => isUrl(part, options.protocols));
    const mistake = options.several === true ? null : findUrlMistake(text, options.protocols);
    if (mistake !== null) return fail(mistake);
    return good && parts.length > 0
      ? ok(text)
      : fail(`must be ${options.several === true ? type : 'a URL'} that starts with ${schemes}`);
  });
}

/** A JSON list of objects, empty by default. `parse` checks it against the JSON Schema, and more. */
function objects<Item>(
  options: Common & { readonly schema: object },
  parse: (value: unknown) => Result<readonly Item[], string>,
): Setting<readonly Item[]> {
  const parseText = (text: string) => {
    try {
      return parse(JSON.parse(text));
    } catch {
      return fail(`must be a JSON list, not ${quote(text)}`);
    }
  };
  const shape: Shape = { form: 'text', type: 'JSON list', schema: options.schema };
  return build({ ...options, default: [] }, shape, false, () => '', parseText);
}

/** Functions that create settings: `setting.integer({ env: 'HTTP_PORT', default: 8000, … })`. */
export const setting = { string, secret, integer, durationMs, boolean, oneOf, list, url, objects };

function build<Value, Options extends Common & Presence<Value>>(
  options: Options,
  shape: Shape,
  isSecret: boolean,
  show: (value: Value) => string,
  parse: (text: string) => Result<Value, string>,
): Setting<ValueType<Value, Options>> {
  const built: Setting<Value | null> = {
    ...shape,
    env: options.env,
    description: options.description,
    absent: toAbsent<Value>(options),
    defaultText: options.default === undefined ? '' : show(options.default),
    secret: isSecret,
    needs: options.needs ?? [],
    parse,
  };
  // The value can only be null if `optional` is true, which matches ValueType.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- not expressible otherwise
  return built as Setting<ValueType<Value, Options>>;
}

/** What the setting results in if its variable is unset or empty. */
function toAbsent<Value>(presence: Presence<Value>): Setting<Value | null>['absent'] {
  if (presence.default !== undefined) return { kind: 'value', value: presence.default };
  if (presence.optional === true) return { kind: 'value', value: null };
  return { kind: 'required' };
}

function buildNumber<Options extends NumberOptions>(
  options: Options,
  form: 'number' | 'duration',
): Setting<ValueType<number, Options>> {
  const min = options.min ?? Number.MIN_SAFE_INTEGER;
  const max = options.max ?? Number.MAX_SAFE_INTEGER;
  const isDuration = form === 'duration';
  const name = isDuration ? 'duration' : 'whole number';
  const show = isDuration ? formatDurationSetting : String;
  const range = formatRange(options, show);
  const schema = isDuration
    ? { type: ['string', 'integer'], minimum: 0, pattern: '^[0-9]+(ms|s|m|h)?$' }
    : { type: 'integer', minimum: options.min, maximum: options.max };
  const shape: Shape = { form, type: `${name}${range}`, schema };
  return build<number, Options>(options, shape, false, show, (text) => {
    const value = isDuration ? readDurationMs(text) : readWholeNumber(text);
    if (value !== null && value >= min && value <= max) return ok(value);
    const forms = isDuration ? ' (such as 1500ms, 90s, 5m or 2h)' : '';
    return fail(`must be a ${name}${range}${forms}, not ${quote(text)}`);
  });
}

function formatRange({ min, max }: NumberOptions, show: (value: number) => string): string {
  if (min !== undefined && max !== undefined) return ` from ${show(min)} to ${show(max)}`;
  if (min !== undefined) return ` of at least ${show(min)}`;
  return max === undefined ? '' : ` of at most ${show(max)}`;
}

const secondMs = 1_000;
const minuteMs = 60 * secondMs;
const hourMs = 60 * minuteMs;

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: secondMs, m: minuteMs, h: hourMs };

function readDurationMs(text: string): number | null {
  const match = /^(\d{1,15})(ms|s|m|h)?$/.exec(text);
  if (match === null) return null;
  const valueMs = Number(match[1]) * required(unitsMs[match[2] ?? 'ms'], 'unit');
  return Number.isSafeInteger(valueMs) ? valueMs : null;
}

function formatDurationSetting(valueMs: number): string {
  if (valueMs === 0) return '0ms';
  if (valueMs % hourMs === 0) return `${valueMs / hourMs}h`;
  if (valueMs % minuteMs === 0) return `${valueMs / minuteMs}m`;
  return valueMs % secondMs === 0 ? `${valueMs / secondMs}s` : `${valueMs}ms`;
}

function readWholeNumber(text: string): number | null {
  const value = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
  return Number.isSafeInteger(value) ? value : null;
}

function checkText(
  text: string,
  options: Pick<StringOptions, 'minLength' | 'maxLength' | 'pattern'>,
  form: string,
  shown: string,
): Result<string, string> {
  const minLength = options.minLength ?? 1;
  const maxLength = options.maxLength ?? textLengthMax;
  if (text.length < minLength || text.length > maxLength) {
    return fail(`must have ${minLength} to ${maxLength} characters, not ${text.length}`);
  }
  if (options.pattern?.test(text) === false) return fail(`must be ${form}, not ${shown}`);
  return ok(text);
}

function isUrl(text: string, protocols: readonly string[]): boolean {
  const parsed = URL.parse(text);
  return (
    parsed !== null && protocols.includes(parsed.protocol) && /^[a-z][a-z0-9+.-]*:\/\//i.test(text)
  );
}

/** For forms that other clients accept, such as psql. The message never quotes the URL. */
function findUrlMistake(text: string, protocols: readonly string[]): string | null {
  if (!protocols.some((protocol) => text.startsWith(`${protocol}//`))) return null;
  const parsed = URL.parse(text);
  const hosts = /^[^/]*\/\/(?:[^/]*@)?([^/?#]*)/.exec(text)?.[1] ?? '';
  if (`${hosts}${parsed?.searchParams.get('host') ?? ''}`.includes(',')) {
    return 'must have only one host. For failover, use an address that points to the active server';
  }
  // A password with one of these ends the host too early, and the rest may still be a valid URL.
  const isCutOff = /^[^/]*\/\/[^/?#@]*:[^/?#@]*[/?#][^=]*@/.test(text);
  return parsed === null || isCutOff
    ? 'must have a valid host and port. In a password, write / as %2F, ? as %3F and # as %23'
    : null;
}

function withoutUserinfo(text: string): string {
  return text.replaceAll(/:\/\/[^/@,]*@/g, '://***@');
}

function splitList(text: string): string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

function quote(text: string): string {
  const shown = text.length > quotedLengthMax ? `${text.slice(0, quotedLengthMax)}…` : text;
  return JSON.stringify(shown);
}
