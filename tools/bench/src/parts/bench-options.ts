/** The command line of a benchmark: `--parts=a,b`, and options with whole numbers. */
import { parseArgs } from 'node:util';

/** main.ts prints only its message, and exits with 2. */
export class UsageError extends Error {}

export type NumberOption = {
  /** As on the command line: `30,160`. */
  readonly default: string;
  readonly min: number;
  readonly max: number;
};

export type BenchOptions<Part extends string, Name extends string> = {
  /** In the order of the definition, not of the command line. */
  readonly parts: readonly Part[];
  readonly numbers: Readonly<Record<Name, readonly number[]>>;
};

/** @throws UsageError with all problems */
export function readBenchOptions<Part extends string, Name extends string>(
  argv: readonly string[],
  allParts: readonly Part[],
  definition: Readonly<Record<Name, NumberOption>>,
): BenchOptions<Part, Name> {
  const names = Object.keys(definition) as Name[];
  const getItems = parseLists(argv, {
    ...(allParts.length > 0 && { parts: allParts.join() }),
    ...Object.fromEntries(names.map((name) => [name, definition[name].default])),
  });
  const problems: string[] = [];
  const numbers = {} as Record<Name, readonly number[]>;
  for (const name of names) {
    const { min, max } = definition[name];
    numbers[name] = getItems(name).map(Number);
    if (numbers[name].some((each) => !Number.isInteger(each) || each < min || each > max)) {
      problems.push(`--${name}: must be whole numbers from ${min} to ${max}`);
    }
  }
  const requested = getItems('parts');
  for (const each of requested) {
    if (!allParts.some((part) => part === each)) {
      problems.push(`--parts: ${each} is not one of ${allParts.join(', ')}`);
    }
  }
  if (problems.length > 0) throw new UsageError(problems.join('\n'));
  return { parts: allParts.filter((part) => requested.includes(part)), numbers };
}

/**
 * Parses options with comma-separated values.
 *
 * @throws UsageError that lists the options, for any other argument
 */
export function parseLists(argv: readonly string[], defaults: Readonly<Record<string, string>>) {
  const entries = Object.entries(defaults);
  const options = Object.fromEntries(
    entries.map(([name, value]) => [name, { type: 'string', default: value } as const]),
  );
  try {
    const { values } = parseArgs({ args: [...argv], options });
    return (name: string) => values[name]?.split(',') ?? [];
  } catch (cause) {
    const lines = entries.map(([name, value]) => `\n  --${name}=${value}`);
    throw new UsageError(`valid options, with their defaults:${lines.join('')}`, { cause });
  }
}
