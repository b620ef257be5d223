import { seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { chooseCommand, type View } from './commands.ts';

const subject = { name: 'orders', engine: 'redis' } as const;
const present: View = { status: 'present', health: 'healthy', version: '7.4.1', isHalted: false };

function typesFor(view: View | null): readonly string[] {
  const random = seededRandom(1);
  const types = Array.from({ length: 300 }, () => chooseCommand(subject, view, '5Gi', random).type);
  return [...new Set(types)].toSorted();
}

describe('chooseCommand', () => {
  it('chooses a command that fits the state of the database', () => {
    expect(typesFor(null)).toEqual(['create']);
    expect(typesFor({ ...present, status: 'deleted' })).toEqual(['create', 'delete']);
    expect(typesFor({ ...present, isHalted: true })).toEqual(['delete', 'resume']);
    expect(typesFor({ ...present, health: 'missing' })).toEqual(['delete', 'recreate']);
    expect(typesFor(present)).toEqual([
      'delete',
      'grow',
      'halt',
      'resize',
      'restart',
      'rotate-credentials',
      'scale',
    ]);
  });

  it('restores retained data with its version', () => {
    const random = seededRandom(1);
    const commands = Array.from({ length: 20 }, () =>
      chooseCommand(subject, { ...present, status: 'deleted', version: '7.2.4' }, '5Gi', random),
    );
    const creation = commands.find(({ type }) => type === 'create');
    expect(creation?.body).toEqual({ ...subject, storage: '5Gi', version: '7.2.4' });
  });
});
