/** `exec`: runs a command in a pod that is already running. */
import { StringDecoder } from 'node:string_decoder';
import { ExitCode } from '@windlass/errors';
import { Failure } from '../failure.ts';
import type { Session } from '../session.ts';
import { openSocket, sendInput, toPodFailure } from '../socket.ts';
import { resolveName } from './names.ts';

export type ExecOptions = { readonly pod?: string; readonly stdin?: true };

const Channel = { Stdin: 0, Stdout: 1, Stderr: 2, Status: 3, Size: 4, Close: 255 } as const;

/** Returns the command's exit code. */
export async function exec(session: Session, name: string, words: string[], options: ExecOptions) {
  const { io } = session;
  const { stdin, stdout } = io.streams;
  const id = encodeURIComponent(await resolveName(session, 'deployment', name));
  const tty = io.isTerminal && stdin.setRawMode !== undefined;
  // A shell without input would do nothing, and report success.
  const hasInput = tty || options.stdin === true || words.length === 0;
  const query = new URLSearchParams(`stdin=${hasInput}`);
  if (tty) query.set('tty', 'true');
  if (options.pod !== undefined) query.set('pod', options.pod);
  const headers =
    words.length > 0 ? { 'x-command': encodeURIComponent(JSON.stringify(words)) } : {};
  const path = `deployments/${id}/exec?${query.toString()}`;
  const { socket, messages } = await openSocket(session, path, headers);
  const sendSize = () => {
    const size = JSON.stringify({ Width: stdout.columns, Height: stdout.rows });
    socket.send(Buffer.of(Channel.Size, ...Buffer.from(size)));
  };
  const [output, errors] = [new StringDecoder(), new StringDecoder()];
  let hasStarted = false;
  try {
    if (tty) {
      stdin.setRawMode?.(true);
      stdout.on('resize', sendSize);
      sendSize();
    } else stdin.once('end', () => socket.send(Buffer.of(Channel.Close, Channel.Stdin)));
    if (hasInput) sendInput(socket, stdin);
    for await (const { channel, data } of messages) {
      hasStarted = true;
      if (channel === Channel.Status && data.length > 0) return toExitCode(String(data));
      if (channel === Channel.Stderr) io.stderr(errors.write(data));
      // Only an interactive command may control the terminal.
      else if (io.isTerminal && !tty) io.stdout(output.write(data));
      else await new Promise((resolve) => stdout.write(data, resolve));
    }
  } catch (error) {
    // After "try again", a pipeline would run the command twice.
    if (!(hasStarted && error instanceof Failure && error.exitCode === ExitCode.TryAgain))
      throw error;
  } finally {
    stdout.off('resize', sendSize);
    if (tty) stdin.setRawMode?.(false);
    if (hasInput) stdin.destroy();
  }
  throw new Failure(
    'outcome-unknown',
    'The connection ended without an exit code. The command may have finished, or may still be running.',
  );
}

/** @param text a Status of Kubernetes */
function toExitCode(text: string): number {
  const { status, reason, message, details } = JSON.parse(text);
  if (status === 'Success') return 0;
  if (reason === 'NonZeroExitCode') return Number(details?.causes?.[0]?.message) || 1;
  const [, missing] = /exec: (".*?"): (?:executable file not found|stat )/.exec(message) ?? [];
  throw toPodFailure(missing ? `The image has no program ${missing}.` : message);
}
