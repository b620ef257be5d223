import { LockScope } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { parseCommandLine } from './command-line.ts';

const backup = ['backup', '--file', 'b', '--address', 'lockmgr-0:9090'];

describe('the command line', () => {
  it.each([[], ['--help'], ['backups'], ['--file=b']])('%j runs a node', (...argv) =>
    expect(parseCommandLine(argv)).toEqual({ kind: 'run' }),
  );

  it('parses backup, with or without a token', () => {
    const plain = {
      kind: 'backup',
      file: 'b',
      address: 'lockmgr-0:9090',
      scope: LockScope.Regional,
      tokenFile: null,
    };
    expect(parseCommandLine(backup)).toEqual(plain);
    const tokenFile = 'token';
    expect(parseCommandLine([...backup, '--token-file=token'])).toEqual({ ...plain, tokenFile });
    const global = { ...plain, scope: LockScope.Global };
    expect(parseCommandLine([...backup, '--scope=global'])).toEqual(global);
  });

  it('parses restore and reset-regions', () => {
    const restore = { kind: 'restore', file: 'b', scope: LockScope.Regional, tokenFloor: null };
    expect(parseCommandLine(['restore', '--file=b'])).toEqual(restore);
    const withFloor = parseCommandLine(['restore', '--file=b', '--token-floor=7']);
    expect(withFloor).toEqual({ ...restore, tokenFloor: 7 });
    expect(parseCommandLine(['reset-regions'])).toEqual({ kind: 'reset-regions' });
  });

  it.each([
    [['backup', '--address', 'a:1'], 'lockmgr-node backup: --file is missing'],
    [['backup', '--file', 'b'], 'lockmgr-node backup: --address is missing'],
    [['backup', '--file', 'b', '--address', 'a'], 'must be host:port'],
    [['restore'], 'lockmgr-node restore: --file is missing'],
    [['restore', '--file', 'b', '--address', 'a:1'], "'--address'"],
    [['restore', '--file=b', '--token-floor=1e3'], '--token-floor must be a whole number'],
    [['restore', '--file=b', `--token-floor=${2 ** 53}`], 'below 9000000000000000'],
    [['restore', 'b'], "'b'"],
    [['restore', '--file', 'b', '--scope', 'all'], '--scope must be regional or global'],
    [['reset-regions', '--force'], "'--force'"],
  ])('%j is rejected, and the error says why', (argv, message) =>
    expect(parseCommandLine(argv)).toMatchObject({
      kind: 'wrong',
      message: expect.stringContaining(message),
    }),
  );

  it('shows the help', () =>
    expect(parseCommandLine([...backup, '--help'])).toEqual({ kind: 'help' }));
});
