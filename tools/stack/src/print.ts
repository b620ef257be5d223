/** The output of the commands: lines and marks. */
import { styleText } from 'node:util';
import { keepOnlyColours } from '@windlass/base';

type Style = Parameters<typeof styleText>[0];

/** Uses colours only if the terminal supports them, and respects NO_COLOR. */
function paint(style: Style, text: string): string {
  return styleText(style, text, { stream: process.stdout });
}

/** The logs of the servers can contain anything that a user has sent. */
export function print(line = ''): void {
  process.stdout.write(`${keepOnlyColours(line)}\n`);
}

/** A success. */
export function printSuccess(line: string): void {
  print(`${paint('green', '✓')} ${line}`);
}

/** Something that the user must know or do. */
export function warn(line: string): void {
  print(`${paint('yellow', '!')} ${line}`);
}

/** A failure. It goes to standard error. */
export function printError(line: string): void {
  process.stderr.write(`${paint('red', '✗')} ${keepOnlyColours(line)}\n`);
}

/** A command for the user to copy, such as `make run STACK=b`. Without STACK, it means the default stack. */
export function makeCommand(stack: string, command: string): string {
  return `\`make ${command}${stack === 'default' ? '' : ` STACK=${stack}`}\``;
}
