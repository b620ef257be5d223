import { describe, expect, it } from 'vitest';
import { checkRebasedLimits, checkSpecLimits } from './limits.ts';

const toNames = (length: number) => Array.from({ length }, (_, index) => ({ name: `n${index}` }));

describe.each([
  ['initContainers', 20, (size: number) => toNames(size - 1)],
  ['workingDir', 65_536, (size: number) => 'é'.padEnd(size - '{"workingDir":""}'.length - 1)],
  ['args', 1_500, (size: number) => toNames(size - 1).map(({ name }) => name)],
  ['envFrom', 64, (size: number) => toNames(size).map((secretRef) => ({ secretRef }))],
  ['terminationGracePeriodSeconds', 3_600, (size: number) => size],
  ['livenessProbe', 3_600, (size: number) => ({ terminationGracePeriodSeconds: size })],
])('%s', (field, limit, build) => {
  const toSpec = (size: number) => ({ image: 'nginx:1', replicas: 1, [field]: build(size) });

  it(`can reach ${limit}, but not exceed it`, () => {
    expect(checkSpecLimits(toSpec(limit))).toEqual([]);
    expect(checkSpecLimits(toSpec(limit + 1))).toMatchObject([{ field, limit }]);
  });

  it('can stay above the limit or shrink, but not grow', () => {
    const before = toSpec(limit + 2);
    const operated = { image: 'nginx:1.27', replicas: 10, paused: true, restartedAt: 'now' };
    expect(checkSpecLimits({ ...before, ...operated }, before)).toEqual([]);
    expect(checkSpecLimits(toSpec(limit + 1), before)).toEqual([]);
    expect(checkSpecLimits(toSpec(limit + 3), before)).toMatchObject([{ field, limit }]);
  });
});

it("doesn't count the contents of files, or further keys of one Secret", () => {
  const files = [{ path: '/etc/a', content: '"'.repeat(65_536) }];
  const env = toNames(200).map(({ name }) => ({ name, secretKeyRef: { name: 'shop', key: name } }));
  expect(checkSpecLimits({ files, env })).toEqual([]);
});

it('rejects a queued patch that no longer fits, but no rollback or adoption', () => {
  const applied = { image: 'nginx:1', replicas: 1, command: ['x'.repeat(40_000)] };
  const patch = { args: applied.command };
  const spec = { ...applied, ...patch };
  expect(checkRebasedLimits({ spec, patch }, applied)).toMatchObject([{ field: 'args' }]);
  expect(checkRebasedLimits({ spec, patch: { ...patch, restores: {} } }, applied)).toEqual([]);
  expect(checkRebasedLimits({ spec, patch: null }, applied)).toEqual([]);
});
