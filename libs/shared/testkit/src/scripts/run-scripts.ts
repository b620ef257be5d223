/**
 * Runs data-driven tests: text files with directives and their expected output. The format is in
 * parse.ts.
 *
 *   await runScripts(new URL('./testdata/', import.meta.url), () => {
 *     const machine = newMachine();
 *     return (directive) => machine.run(directive.name, directive.input);
 *   });
 *
 * UPDATE=1 writes the actual output into the files. Commit such a change only if you understand its
 * cause. In CI, UPDATE is an error.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Directive, formatScript, parseScript } from './parse.ts';

/** Runs one directive, and returns its output. */
export type Handler = (directive: Directive) => string | Promise<string>;

/**
 * Defines one test per file of a folder, sorted by name.
 *
 * @param makeHandler called for each file, so that files share no state
 * @throws Error if the folder has no files, or if UPDATE is set in CI
 */
export async function runScripts(
  directory: string | URL,
  makeHandler: () => Handler,
): Promise<void> {
  const folder = typeof directory === 'string' ? directory : fileURLToPath(directory);
  const update = shouldUpdate(process.env);
  const names = readdirSync(folder).sort();
  if (names.length === 0) throw new Error(`${folder} has no scripts`);
  // Loaded only when needed: callers that only start servers don't need a test runner.
  const { expect, it } = await import('vitest');
  for (const name of names) {
    const file = join(folder, name);
    it(name, async () => {
      const ran = await runScript(readFileSync(file, 'utf8'), file, makeHandler());
      if (update) writeFileSync(file, ran.updated);
      else expect(ran.updated, `${file} (UPDATE=1 rewrites it)`).toBe(ran.text);
    });
  }
}

/** @throws Error if scripts must not be rewritten */
export function shouldUpdate(env: NodeJS.ProcessEnv): boolean {
  if (env['UPDATE'] === undefined || env['UPDATE'] === '' || env['UPDATE'] === '0') return false;
  if (env['CI'] !== undefined && env['CI'] !== '' && env['CI'] !== 'false') {
    throw new Error('UPDATE is set, but CI must not rewrite expected output');
  }
  return true;
}

export type ScriptResult = {
  /** The original script, with the final line break. */
  readonly text: string;
  /** The script with the actual output of its steps. */
  readonly updated: string;
};

/** Runs all steps, even if the output of one isn't as expected. */
export async function runScript(
  text: string,
  file: string,
  handle: Handler,
): Promise<ScriptResult> {
  const parts = parseScript(text, file);
  const outputs: string[] = [];
  const expected: string[] = [];
  for (const part of parts) {
    if (part.kind === 'text') continue;
    const { directive } = part.step;
    outputs.push(trimEnd(await handle(directive)));
    expected.push(part.step.expected);
  }
  return { text: formatScript(parts, expected), updated: formatScript(parts, outputs) };
}

function trimEnd(output: string): string {
  return output.endsWith('\n') ? output.slice(0, -1) : output;
}
