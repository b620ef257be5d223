import { describe, expect, it } from 'vitest';
import { formatLoadName, lockLoads, lockSides, selectLocks, supportsLoad } from './lock-loads.ts';

function selected(...argv: string[]): Record<string, readonly string[]> {
  const result = selectLocks(argv);
  if (!result.ok) throw new Error(result.error.join('\n'));
  return Object.fromEntries(
    result.value.map(({ side, loads }) => [side, loads.map(formatLoadName)]),
  );
}

function problems(...argv: string[]): readonly string[] {
  const result = selectLocks(argv);
  return result.ok ? [] : result.error;
}

describe('the loads', () => {
  it('have unique names, which identify the results', () => {
    expect(new Set(lockLoads.map(formatLoadName)).size).toBe(lockLoads.length);
  });

  it('have one connection for all sessions, or one for each, like the library', () => {
    for (const { connections, librarySessions } of lockLoads) {
      expect([1, librarySessions]).toContain(connections);
    }
  });
});

describe('selectLocks', () => {
  it('selects everything without options', () => {
    expect(selected()).toEqual({
      etcd: lockLoads.map(formatLoadName),
      bare: ['own-64-on-64'],
      'unary-bare': ['own-64-on-64'],
      'unary-empty': ['own-64-on-64'],
      'streams-auth': ['own-64-on-64'],
      'unary-auth': ['own-64-on-64'],
      streams: lockLoads.map(formatLoadName).filter((name) => !name.startsWith('session')),
      unary: [
        'own-16-on-16',
        'own-64-on-64',
        'own-256-on-256',
        'session-64-on-64',
        'own-64-on-64-limited',
      ],
      'unary-stock': ['own-64-on-64'],
      'unary-leader': ['own-64-on-64', 'own-64-on-64-limited'],
      'unary-fixed': ['own-64-on-64', 'own-64-on-64-limited'],
    });
  });

  it('accepts loads with and without their mode, in the order of the table', () => {
    expect(selected('--loads=64-on-64,1-on-1', '--sides=streams')).toEqual({
      streams: ['own-1-on-1', 'own-64-on-64', 'shared-64-on-64'],
    });
    expect(selected('--loads=shared-64-on-64', '--sides=streams')).toEqual({
      streams: ['shared-64-on-64'],
    });
  });

  it('leaves out sides without loads', () => {
    expect(Object.keys(selected('--loads=64-on-8'))).toEqual(['streams', 'etcd']);
  });

  it('reports everything that is unknown', () => {
    const [load, side, ...more] = problems('--loads=64-on-1,64-on-2', '--sides=etcd,stream');
    expect(load).toContain('64-on-2 is not one of own-1-on-1, ');
    expect(side).toContain(`stream is not one of ${lockSides.join(', ')}`);
    expect(more).toEqual([]);
  });

  it.each([
    ['the peer alone', ['--sides=etcd']],
    ['loads that none of our sides supports', ['--sides=etcd,unary', '--loads=64-on-1']],
    ['nothing at all', ['--loads=']],
  ])('rejects %s: there would be no result', (_what, argv) => {
    expect(problems(...argv)).toHaveLength(1);
  });

  it('rejects an option that does not exist', () => {
    expect(() => selectLocks(['--load=64-on-1'])).toThrow('--loads=own-1-on-1,');
  });
});

describe('supportsLoad', () => {
  it('gives the peer every load of every other side, so that each has its ratio', () => {
    for (const load of lockLoads) expect(supportsLoad('etcd', load)).toBe(true);
  });
});
