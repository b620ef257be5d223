/** The command line of benchmarks with parts: `--parts=a,b`, and options with whole numbers. */
import { parseArgs } from 'node:util';
import { fail, ok, type Result } from '@windlass/base';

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

/**
 * @returns the options, or all problems
 * @throws TypeError for an unknown option
 */
export function readBenchOptions<Part extends string, Name extends string>(
  argv: readonly string[],
  allParts: readonly Part[],
  definition: Readonly<Record<Name, NumberOption>>,
): Result<BenchOptions<Part, Name>, readonly string[]> {
  const text = { type: 'string' } as const;
  const options = Object.fromEntries(['parts', ...Object.keys(definition)].map((n) => [n, text]));
  const { values } = parseArgs({ args: [...argv], options });
  const given = (name: string): string | undefined => {
    const value = values[name];
    return typeof value === 'string' ? value : undefined;
  };
  const problems: string[] = [];
  const numbers = {} as Record<Name, readonly number[]>;
  for (const name of Object.keys(definition) as Name[]) {
    const { min, max, default: standard } = definition[name];
    const written = given(name) ?? standard;
    numbers[name] = written.split(',').map(Number);
    if (numbers[name].some((each) => !Number.isInteger(each) || each < min || each > max)) {
      problems.push(`--${name}=${written}: must be whole numbers from ${min} to ${max}`);
    }
  }
  const requested = given('parts')?.split(',') ?? [...allParts];
  for (const each of requested) {
    if (!allParts.some((part) => part === each)) {
      problems.push(`--parts: ${each} is not one of ${allParts.join(', ')}`);
    }
  }
  if (problems.length > 0) return fail(problems);
  return ok({ parts: allParts.filter((part) => requested.includes(part)), numbers });
}
