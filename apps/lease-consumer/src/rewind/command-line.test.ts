import { expect, it } from 'vitest';
import { parseCommandLine } from './command-line.ts';

it('reads a time in its zone, and neither skips records nor is a dry run by default', () => {
  expect(parseCommandLine(['--to', '2027-01-01T00:30+02:00'])).toEqual({
    kind: 'rewind',
    given: { to: new Date('2026-12-31T22:30:00Z'), dryRun: false, allowSkipping: false },
  });
});

it.each([
  '2027-01-01T10:00:00',
  '2027-01-01',
  '2027-02-30T10:00:00Z',
  '2027-13-01T10:00:00Z',
  '1969-01-01T10:00:00Z',
  '1798797600',
  'latest',
  '',
])('rejects the target "%s"', (target) => {
  const message = expect.stringContaining('--to must be');
  expect(parseCommandLine([`--to=${target}`])).toEqual({ kind: 'wrong', message });
});

it('rejects a misspelled --dry-run', () => {
  const message = expect.stringContaining('--dryrun');
  expect(parseCommandLine(['--to=oldest', '--dryrun'])).toEqual({ kind: 'wrong', message });
});

it('only prints the help, whatever else is given', () => {
  expect(parseCommandLine(['--to=newest', '--yes', '--help'])).toEqual({ kind: 'help' });
});

it('rejects two targets', () => {
  expect(parseCommandLine(['--to=oldest', '--to=newest'])).toMatchObject({ kind: 'wrong' });
});
