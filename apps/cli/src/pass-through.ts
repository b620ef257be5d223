/** `run` and `exec` exit with the code of the user's command, so our own codes would be ambiguous. */

/** As in `docker run`. Shells reserve 126 and above, and programs rarely use this code. */
export const OWN_FAILURE = 125;

/** The options that can precede a command's name. Each takes a value. */
const commonOptions = ['-n', '--namespace', '-o', '--output', '--context', '--preview'];

/** Whether all our own failures exit with `OWN_FAILURE`. Also works if the arguments are invalid. */
export function passesExitCode(args: readonly string[]): boolean {
  const name = args.find((arg, index) => {
    const isValue = commonOptions.includes(args[index - 1] ?? '');
    return !isValue && !arg.startsWith('-');
  });
  return name === 'run' || name === 'exec';
}
