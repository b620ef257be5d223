/** What a caller can do in a pod, in the terms of Kubernetes: open a tunnel, or run a command. */
import { WindlassError } from '@windlass/errors';
import type { SocketRequest } from '@windlass/kube';
import { Check } from 'typebox/schema';
import { describeProgram } from '../deployments/runs.ts';
import { runBody } from '../deployments/schemas/run.ts';

export type Activity = Pick<SocketRequest, 'subresource' | 'query' | 'version'> & {
  /** For the audit trail. It never contains a command's arguments. */
  readonly description: string;
};

export const commandForm =
  'a percent-encoded JSON array of 1 to 256 strings without NUL characters';

/** NUL would end an argument early, and half of a surrogate pair has no encoding in UTF-8. */
const forbiddenCharacters = /[\0\p{Surrogate}]/u;

export function toTunnel(port: number): Activity {
  return {
    subresource: 'portforward',
    query: new URLSearchParams({ ports: String(port) }),
    version: 4,
    description: `Connected to port ${port}`,
  };
}

export function toExec(
  container: string,
  command: readonly string[],
  { stdin = false, tty = false }: { readonly stdin?: boolean; readonly tty?: boolean },
): Activity {
  const query = new URLSearchParams({
    stdin: String(stdin),
    stdout: 'true',
    // A terminal merges stderr into stdout.
    stderr: String(!tty),
    tty: String(tty),
    container,
  });
  for (const word of command) query.append('command', word);
  // In a terminal, the user ends the input with Ctrl+D. A pipe needs the protocol to end it.
  const mustEndStdin = stdin && !tty;
  return {
    subresource: 'exec',
    query,
    version: mustEndStdin ? 5 : 4,
    description: `Started ${describeProgram(command)}`,
  };
}

/** Parses the header X-Command. @throws WindlassError `validation-failed` */
export function parseCommand(header = '["sh"]'): readonly string[] {
  try {
    const command: string[] = JSON.parse(decodeURIComponent(header));
    const isValid = Check(runBody, { command }) && !forbiddenCharacters.test(command.join());
    if (isValid) return command;
  } catch {
    // The parser's message would repeat the command, which may contain a password.
  }
  const fields = [{ field: 'header.x-command', message: `must be ${commandForm}` }];
  throw new WindlassError('validation-failed', 'The command is not valid.', { fields });
}
