import { createProgram } from '../program/program.ts';

/** Throws unless the program accepts the command. */
export async function parse(line: string): Promise<void> {
  const words = (line.match(/'[^']*'|\S+/g) ?? []).slice(1);
  const ignore = () => undefined;
  const program = createProgram(
    { stdout: ignore, stderr: ignore, version: '1' },
    async () => undefined,
    async () => undefined,
  );
  await program.parseAsync(words, { from: 'user' });
}
