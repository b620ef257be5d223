/** Runs operator commands, prints their output, and returns their exit codes. */

import { readFile } from 'node:fs/promises';
import { status } from '@grpc/grpc-js';
import { decodeText, escapeControls, getErrorMessage, systemClock } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { GrpcError } from '@windlass/grpc';
import { LockScope } from '@windlass/lock-wire';
import { randomId } from '../base/ids.ts';
import {
  getAdvertisedAddress,
  getOperatorConnection,
  type LockmgrSettings,
  parsePeerTokens,
} from '../base/settings.ts';
import { computeTokenFloor } from '../bootstrap/initial-state.ts';
import { type CommandLine, commandUsage, type RestoreCommand } from './command-line.ts';
import { fetchBackup } from './fetch-backup.ts';
import { replaceRegions } from './replace-regions.ts';
import { restoreBackup } from './restore.ts';

type OperatorCommand = Exclude<CommandLine, { kind: 'run' }>;

/** Resolves with the exit code. Messages go to stderr, because stdout may contain the backup. */
export async function runCommand(
  command: OperatorCommand,
  readSettings: () => LockmgrSettings,
): Promise<number> {
  // A closed pipe must not abort a recovery, or change its exit code.
  process.stderr.on('error', () => undefined);
  switch (command.kind) {
    case 'help':
      process.stdout.write(`${commandUsage.join('\n')}\n`);
      return 0;
    case 'wrong':
      print(`${command.message}\n${commandUsage.join('\n')}`);
      return ExitCode.Usage;
    case 'backup':
      return backup(command, readSettings());
    case 'restore':
      return command.scope === LockScope.Global
        ? replace(command, readSettings())
        : restore(command, readSettings());
    case 'reset-regions':
      return replace(null, readSettings());
    default:
      return command satisfies never;
  }
}

async function backup(
  { address, file, scope, tokenFile }: Extract<OperatorCommand, { kind: 'backup' }>,
  settings: LockmgrSettings,
): Promise<number> {
  try {
    const token =
      tokenFile === null
        ? (settings.adminToken ?? parsePeerTokens(settings)[0] ?? null)
        : decodeText(await readFile(tokenFile)).trim();
    const connection = getOperatorConnection(settings);
    const fetched = await fetchBackup({ address, file, scope, token, connection });
    const { bytes, holds, index, sessions, waiters } = fetched;
    print(
      `${file}: ${bytes} bytes from ${address}, index ${index}: ${sessions} sessions, ${holds} holds, ${waiters} waiters`,
    );
    return 0;
  } catch (error) {
    print(`backup failed: ${getErrorMessage(error)}`);
    if (!(error instanceof GrpcError)) return ExitCode.Failure;
    return permanentStatuses.includes(error.code) ? ExitCode.Rejected : ExitCode.TryAgain;
  }
}

const permanentStatuses: readonly number[] = [
  status.PERMISSION_DENIED,
  status.UNAUTHENTICATED,
  status.UNIMPLEMENTED,
];

async function restore(
  { file, tokenFloor }: RestoreCommand,
  settings: LockmgrSettings,
): Promise<number> {
  const { dataFolder, maxTimeoutMs, nodeName, regionId } = settings;
  const address = getAdvertisedAddress(settings);
  const restored = await restoreBackup({
    file,
    dataFolder,
    nodeName,
    address,
    regionId,
    tokenFloor: tokenFloor ?? computeTokenFloor(systemClock.nowMs()),
    newId: randomId,
  });
  if (!restored.ok) {
    print(`restore failed, nothing was changed: ${restored.error}`);
    return ExitCode.Rejected;
  }
  const { clusterId, nodeId, sessions, locks, waiters, tokenAfter, tokenBefore } = restored.value;
  print(`${dataFolder} now contains a new cluster (${clusterId}) with one node: ${nodeName} (${nodeId}) at ${address}.
It has ${sessions} sessions with ${locks} locks and ${waiters} waiters. The TTL of each session is reset.
New tokens start after ${tokenAfter}. The newest token in the backup is ${tokenBefore}.

Before you start the node:
- Stop all other nodes of the old cluster, and empty their data folders. Otherwise, they could form a
  majority of the old cluster, next to the new one.
- Wait until ${maxTimeoutMs / 1_000} s (LOCK_MAX_TIMEOUT_MS) have passed since you stopped the last of them. By then,
  all locks granted after the backup have expired.
Then start ${nodeName}, start the other nodes with empty data folders, and add each of them:
  ClusterService.AddMember {name, address}`);
  return 0;
}

/** @param from a backup of GLOBAL locks, or null to start empty */
async function replace(from: RestoreCommand | null, settings: LockmgrSettings): Promise<number> {
  try {
    const replaced = await replaceRegions(settings, from, print);
    if (!replaced.ok) {
      print(`recovery failed, nothing was changed: ${replaced.error}`);
      return ExitCode.Rejected;
    }
    const { locks = 0, sessions = 0 } = replaced.value ?? {};
    print(`${settings.nodeName} will replace its GLOBAL locks when it restarts. The new state has ${sessions} sessions
with ${locks} locks.`);
    return 0;
  } catch (error) {
    print(`recovery failed, nothing was changed: ${getErrorMessage(error)}`);
    return error instanceof GrpcError ? ExitCode.TryAgain : ExitCode.Failure;
  }
}

function print(text: string): void {
  process.stderr.write(`${escapeControls(text)}\n`);
}
