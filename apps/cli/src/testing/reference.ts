/** Generates docs/cli.md from the help of all commands. */
import type { Command } from 'commander';
import { createProgram } from '../program/program.ts';

const introduction = `# The command line

This is the help of each command. [apps/cli](../apps/cli/README.md) explains how to install and configure \`windlass\`. In a checkout, it is \`tools/bin/windlass\`.

This page is generated. After a change, run \`UPDATE=1 npx vitest run --project unit apps/cli\`.
`;

export function referenceDocument(): string {
  const ignore = () => undefined;
  const program = createProgram(
    { stdout: ignore, stderr: ignore, version: '1' },
    async () => undefined,
    async () => undefined,
  );
  return [introduction, ...sections(program, 'windlass')].join('\n');
}

function sections(command: Command, title: string): string[] {
  let help = '';
  const writeOut = (text: string) => {
    help += text;
  };
  command.configureOutput({ writeOut, getOutHelpWidth: () => 100 }).outputHelp();
  // The common options are the same for every command, so list them only once.
  const text = command.parent === null ? help : help.replace(/Common options:\n(?: .*\n)+\n?/, '');
  return [
    `## ${title}\n\n\`\`\`text\n${text.trim()}\n\`\`\`\n`,
    ...command.commands.flatMap((each) => sections(each, `${title} ${each.name()}`)),
  ];
}
