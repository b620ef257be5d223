/**
 * Check 16, for the suggestions that change something. `windlass` in checks.ts collects them, and
 * runs the others at once. Only some users follow them, or no damage would last for two steps.
 */
import { eventually } from '@windlass/testkit';
import { expect } from 'vitest';
import { findSuggestions } from '../suggestions.ts';
import { allHosts, runWithCertificate } from './certificates.ts';
import { change } from './change.ts';
import { type Advice, type Result, soon, type World, windlass } from './checks.ts';
import { isRefusal, type Known } from './harm.ts';

/** `why` has the step of a failed revision's error until there is another one. That is only history. */
function listCommands({ stdout, stderr }: Result): string[] {
  const output = stdout + stderr;
  const quotesMissingCertificate = /Revision \d+ failed .* ago: .*tlsSecret must/.test(output);
  return findSuggestions(output)
    .map(({ command }) => command)
    .filter((command) => !(quotesMissingCertificate && command.includes('tls.crt')));
}

/** Follows the last advice of the step before, or else that of `why`. Returns its command. */
export async function followAdvice(known: Known, world: World): Promise<string | null> {
  if (world.advice.length === 0) await windlass(world, `why ${world.name}`);
  const advice = world.advice.at(-1);
  if (advice === undefined) return null;
  const { command, line } = advice.suggestion;
  const result = await runSuggestion(known, world, line);
  const title = `check 16: \`${command}\`, as suggested by \`${advice.line}\``;
  // The advice is about one fault, and there may be others.
  const meetsOtherFault =
    isRefusal(result) || /was rolled out, but|tlsSecret must/.test(result.stderr);
  if (!meetsOtherFault) expect(`${result.code} ${result.stderr}`, `${title}, works`).toMatch(/^0 /);
  expect(listCommands(result), `${title}, doesn't suggest itself`).not.toContain(command);
  await expectAdviceEnds(world, advice, title);
  world.advice.length = 0;
  return command;
}

function runSuggestion(known: Known, world: World, line: string): Promise<Result> {
  if (line.includes('tls.crt')) return runWithCertificate(world, line, allHosts);
  if (/^(?:restart|rollback) /.test(line)) return change(known, world, line);
  return windlass(world, line, 'a');
}

/** Asks again, where that changes nothing. */
async function expectAdviceEnds(world: World, { line, stdin, suggestion }: Advice, title: string) {
  if (!/^(?:why|apply) /.test(line)) return;
  const question = line.startsWith('apply') ? `${line} --dry-run` : line;
  await eventually(async () => {
    const commands = listCommands(await windlass(world, question, stdin));
    expect(commands, `${title}, ends that advice`).not.toContain(suggestion.command);
  }, soon);
}
