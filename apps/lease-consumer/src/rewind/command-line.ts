/** Parses the arguments of `lease-consumer rewind`. */
import { parseArgs } from 'node:util';
import { getErrorMessage } from '@windlass/base';
import type { RewindOptions } from '@windlass/kinesis-consumer';
import { parseTimestamp } from '../timestamp.ts';

export const rewindUsage = 'lease-consumer rewind --to TIME|oldest|newest [--dry-run] [--yes]';

export const rewindHelp = `Usage: ${rewindUsage}

Moves all checkpoints of APPLICATION_NAME in STREAM_NAME. Stop all workers first,
and run it with their settings. If it is interrupted, run it again.

  --to TIME    continue at this time, such as 2027-01-01T10:00:00Z
  --to oldest  read all records again that the stream still has
  --to newest  skip all records that have arrived until now
  --dry-run    show what would happen to each shard, and change nothing
  --yes        allow skipping records that haven't been read

Exit codes:
  0  done
  2  an argument, a name or the time is wrong
  3  a worker is running, or --yes is needed
  4  a request failed, or the rewind was interrupted`;

export type RewindArguments = Required<Pick<RewindOptions, 'allowSkipping' | 'dryRun' | 'to'>>;

type CommandLine =
  | { readonly kind: 'rewind'; readonly given: RewindArguments }
  | { readonly kind: 'help' }
  | { readonly kind: 'wrong'; readonly message: string };

const options = {
  to: { type: 'string', multiple: true },
  'dry-run': { type: 'boolean', default: false },
  yes: { type: 'boolean', default: false },
} as const;

const wrongTarget =
  '--to must be oldest, newest, or an ISO 8601 time with a time zone, such as 2027-01-01T10:00:00Z.';

/** @param args the arguments after `rewind` */
export function parseCommandLine(args: readonly string[]): CommandLine {
  if (args.includes('--help') || args.includes('-h')) return { kind: 'help' };
  try {
    const { values } = parseArgs({ args: [...args], options });
    const [target = '', ...others] = values.to ?? [];
    if (others.length > 0) return { kind: 'wrong', message: '--to must be given only once.' };
    const to = parseTarget(target);
    if (to === null) return { kind: 'wrong', message: wrongTarget };
    return { kind: 'rewind', given: { to, dryRun: values['dry-run'], allowSkipping: values.yes } };
  } catch (error) {
    // The error of parseArgs names the argument.
    return { kind: 'wrong', message: getErrorMessage(error) };
  }
}

function parseTarget(text: string): RewindOptions['to'] | null {
  return text === 'oldest' || text === 'newest' ? text : parseTimestamp(text);
}
