/** Runs the examples of the documentation. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { plainEnv } from './servers/keeper.ts';

/** On a busy machine, Node.js needs some of this time to load the packages. */
const typescriptDeadlineMs = 90_000;

const root = new URL('../../../../', import.meta.url);

/** The shell examples of a document, such as `docs/deployments/api.md`. */
export function shellExamples(document: string): readonly string[] {
  return readExamples(document, 'sh');
}

/** The text of each code block in this language. A `console` block has commands and their output. */
export function readExamples(
  document: string,
  language: 'sh' | 'ts' | 'yaml' | 'console' | 'java' | 'xml',
): readonly string[] {
  const text = readFileSync(new URL(document, root), 'utf8');
  const examples = text.matchAll(new RegExp(`^( *)\`\`\`${language}\\n(.*?)^ *\`\`\`$`, 'gms'));
  return [...examples].map(([, indent = '', script = '']) =>
    script.replaceAll(`\n${indent}`, '\n'),
  );
}

/**
 * Runs a script until its first error, with the repository's programs in the PATH, and returns its output. Event
 * streams, which never end, are closed after a second.
 */
export async function runExample(
  script: string,
  { cwd, env = {} }: { readonly cwd: string; readonly env?: Readonly<Record<string, string>> },
): Promise<string> {
  const commands = script
    .replaceAll(/^curl -N.*$/gm, '$& --max-time 1 || [ $? = 28 ]')
    .replaceAll(/^curl/gm, 'curl -sS --fail-with-body');
  const { PATH = '', ...others } = plainEnv();
  const path = `${new URL('tools/bin', root).pathname}:${PATH}`;
  const options = { cwd, env: { ...others, PATH: path, ...env } };
  const { stdout } = await promisify(execFile)('sh', ['-ec', commands], options);
  return stdout;
}

/**
 * Runs the TypeScript examples of a document as one program, and returns its output. Loops end
 * after their first line of output, because most of them read endless streams.
 *
 * @param complete Changes addresses, and adds what the examples leave to the reader.
 */
export async function runTypescript(
  document: string,
  complete: (...examples: readonly string[]) => string,
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const examples = readExamples(document, 'ts').map((example) =>
    example.replaceAll(/^(for await .*|  .*)(console\.log\(.*\);)$/gm, '$1{ $2 break; }'),
  );
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--input-type=module-typescript', '--eval', complete(...examples)],
    { cwd: fileURLToPath(root), env: { ...plainEnv(), ...env }, timeout: typescriptDeadlineMs },
  );
  return stdout;
}

/** The arguments of each example that calls this command. */
export function documentedArguments(
  document: string,
  command: string,
): readonly (readonly string[])[] {
  return shellExamples(document)
    .flatMap((example) => example.replaceAll('\\\n', ' ').split('\n'))
    .filter((line) => line.includes(`${command} `))
    .map((line) => line.replace(/\s+#.*$/, '').split(`${command} `)[1] ?? '')
    .map((text) => text.trim().split(/\s+/));
}
