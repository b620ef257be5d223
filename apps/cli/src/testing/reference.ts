/** Generates docs/reference/cli.md from the help of all commands. */
import type { Command } from 'commander';
import { createProgram } from '../program/program.ts';

const introduction = `# CLI reference

This is the help of each command. [The guide](../getting-started/cli.md) explains how to install \`windlass\`. For contexts, namespaces and exit codes, see [Command line and console](clients.md).

\`--timeout\` is how long a command waits for its change, by default 15m. With \`--no-wait\`, it returns as soon as the change is accepted.
\`--accept-risk\` continues even if the change [would cause an outage, swap or empty data, replace all hosts, or move them to another port](deployments.md#pass-the-preflight-check).

This page is generated. After a change, run \`npx vitest run --project unit apps/cli -u\`.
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
  // Options that many commands share are only explained once, and subcommands have their own sections.
  const own = help
    .replaceAll(/Common options:\n(?: .*\n)+\n?|^.*display help for command\n/gm, '')
    .replaceAll(/Options:\n(?! )\n?| +return as soon as the change is accepted$/gm, '')
    .replace(/(?<=--accept-risk) {2}.*(?:\n {8,}.*)*/, '')
    .replace(/^Commands:\n(?: .*\n)+/m, '')
    .replace(/ +how long to wait for the change \(default: 15m\)$/m, '');
  const text = command.parent === null ? help : own;
  return [
    `## ${title}\n\n\`\`\`text\n${text.trim()}\n\`\`\`\n`,
    ...command.commands.flatMap((each) => sections(each, `${title} ${each.name()}`)),
  ];
}
