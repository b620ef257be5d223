/** The command `rewind`: calls the library with the workers' settings, and prints its report. */
import { formatTable } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import {
  type RewindFailure,
  type RewindReport,
  type RewoundShard,
  rewindApplication,
} from '@windlass/kinesis-consumer';
import { toAwsOptions, toConsumerSettings } from '../app.ts';
import type { LeaseConsumerSettings } from '../config.ts';
import { parseCommandLine, type RewindArguments, rewindHelp, rewindUsage } from './command-line.ts';

const exitCodes: Record<RewindFailure['kind'], ExitCode> = {
  rejected: ExitCode.Usage,
  running: ExitCode.Rejected,
  'would-skip': ExitCode.Rejected,
  unavailable: ExitCode.TryAgain,
  interrupted: ExitCode.TryAgain,
};

/** Resolves with the exit code. The report goes to stdout, progress and errors to stderr. */
export async function runRewindCommand(
  args: readonly string[],
  readSettings: () => LeaseConsumerSettings,
): Promise<number> {
  // A closed pipe must not interrupt a rewind, or change its exit code.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const command = parseCommandLine(args);
  switch (command.kind) {
    case 'help':
      print(rewindHelp);
      return 0;
    case 'wrong':
      printError(`${command.message}\nUsage: ${rewindUsage}`);
      return ExitCode.Usage;
    case 'rewind':
      return rewind(command.given, readSettings());
    default:
      return command satisfies never;
  }
}

async function rewind(given: RewindArguments, settings: LeaseConsumerSettings): Promise<number> {
  const { applicationName: application, streamName } = settings;
  printError(`Checking the workers of ${application}, and the shards of ${streamName}...`);
  const rewound = await rewindApplication({
    ...given,
    application,
    streamName,
    aws: toAwsOptions(settings, 'rewind'),
    settings: toConsumerSettings(settings),
  });
  if (!rewound.ok) {
    printFailure(rewound.error);
    return exitCodes[rewound.error.kind];
  }
  const report = rewound.value;
  printReport(report);
  if (given.dryRun) print('This was a dry run. Nothing was changed.');
  else print(`Rewound ${application} (generation ${report.generation}). Start the workers now.`);
  return 0;
}

function printFailure(failure: RewindFailure): void {
  if (failure.kind === 'would-skip') {
    printReport(failure.report);
    printError(`${failure.message} To skip them, add --yes.`);
  } else printError(failure.message);
  if (failure.kind !== 'interrupted') printError('Nothing was changed.');
}

function printReport({ notices, shards, timestampMs }: RewindReport): void {
  const target = timestampMs === null ? 'oldest record' : new Date(timestampMs).toISOString();
  const header = ['SHARD', 'CONTINUES AT', 'UNREAD RECORDS', 'OLD CHECKPOINT'];
  const rows = shards.map((shard) => [
    shard.shardId,
    target,
    describeSkipped(shard),
    shard.checkpoint.sequenceNumber,
  ]);
  print([...formatTable([header, ...rows]), ...notices].join('\n'));
}

function describeSkipped({ skipped }: RewoundShard): string {
  switch (skipped.kind) {
    case 'none':
      return 'none skipped';
    case 'some':
      return `SKIPPED from ${new Date(skipped.sinceMs).toISOString()}`;
    case 'unknown':
      return `MAY BE SKIPPED (${skipped.reason})`;
    default:
      return skipped satisfies never;
  }
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function printError(text: string): void {
  process.stderr.write(`${text}\n`);
}
