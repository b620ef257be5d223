/** Parses the command line: run a node, or an operator command. */
import { parseArgs } from 'node:util';
import { getErrorMessage } from '@windlass/base';
import { LockScope } from '@windlass/lock-wire';

/** Lines of `--help`. */
export const commandUsage: readonly string[] = [
  'lockmgr-node backup --file <path or -> --address <host:port> [--scope global] [--token-file <path>]',
  'lockmgr-node restore --file <backup or -> [--scope global] [--token-floor <number>]',
  'lockmgr-node reset-regions',
];

export type CommandLine =
  /** Unknown arguments end up here too. The settings parser rejects them. */
  | { readonly kind: 'run' }
  | {
      readonly kind: 'backup';
      readonly file: string;
      readonly address: string;
      readonly scope: LockScope;
      /** If null, the token from the settings is used, if there is one. */
      readonly tokenFile: string | null;
    }
  | {
      readonly kind: 'restore';
      readonly file: string;
      readonly scope: LockScope;
      /** Null: it follows from the clock. */
      readonly tokenFloor: number | null;
    }
  | { readonly kind: 'reset-regions' }
  | { readonly kind: 'help' }
  | { readonly kind: 'wrong'; readonly message: string };

export type RestoreCommand = Extract<CommandLine, { readonly kind: 'restore' }>;

const parsers: Readonly<Record<string, (args: string[]) => CommandLine>> = {
  backup: parseBackup,
  restore: parseRestore,
  'reset-regions': parseResetRegions,
};

export function parseCommandLine(argv: readonly string[]): CommandLine {
  const [name = '', ...rest] = argv;
  const read = Object.hasOwn(parsers, name) ? parsers[name] : undefined;
  if (read === undefined) return { kind: 'run' };
  if (rest.includes('--help') || rest.includes('-h')) return { kind: 'help' };
  try {
    return read(rest);
  } catch (error) {
    // The error of parseArgs names the argument.
    return usageError(name, getErrorMessage(error));
  }
}

function parseBackup(args: string[]): CommandLine {
  const options = { file: text, address: text, scope: text, 'token-file': text };
  const { address, file, scope, 'token-file': tokenFile } = parseArgs({ args, options }).values;
  if (file === undefined || file === '') return usageError('backup', '--file is missing');
  if (address === undefined) return usageError('backup', '--address is missing');
  if (!/^.+:\d{1,5}$/.test(address)) return usageError('backup', '--address must be host:port');
  return { kind: 'backup', file, address, scope: parseScope(scope), tokenFile: tokenFile ?? null };
}

function parseRestore(args: string[]): CommandLine {
  const options = { file: text, scope: text, 'token-floor': text };
  const { file, scope, 'token-floor': floor } = parseArgs({ args, options }).values;
  if (file === undefined || file === '') return usageError('restore', '--file is missing');
  // Tokens must stay below 2^53.
  if (floor !== undefined && !(/^\d+$/.test(floor) && Number(floor) < 9e15)) {
    return usageError('restore', '--token-floor must be a whole number below 9000000000000000');
  }
  const tokenFloor = floor === undefined ? null : Number(floor);
  return { kind: 'restore', file, scope: parseScope(scope), tokenFloor };
}

function parseResetRegions(args: string[]): CommandLine {
  parseArgs({ args, options: {} });
  return { kind: 'reset-regions' };
}

const text = { type: 'string' } as const;

function parseScope(scope = 'regional'): LockScope {
  if (scope === 'regional') return LockScope.Regional;
  if (scope === 'global') return LockScope.Global;
  throw new Error('--scope must be regional or global');
}

function usageError(name: string, message: string): CommandLine {
  return { kind: 'wrong', message: `lockmgr-node ${name}: ${message}` };
}
