import { describe, expect, it } from 'vitest';
import { findPodHash, findRollbackTarget } from './rollback-target.ts';
import type { DeploymentSpec } from './types.ts';

const spec = (image: string, more: Partial<DeploymentSpec> = {}) => ({
  image,
  replicas: 1,
  ...more,
});

const running = (is: DeploymentSpec, podHash: string | null = is.image) => ({ spec: is, podHash });

/** The newest revision. `now` differs from its spec if others have changed it. */
const newest = (operation: string, asked: DeploymentSpec, now = running(asked)) => ({
  operation,
  running: now,
  isEdited: now.podHash !== null && now.podHash !== asked.image,
});

describe('findRollbackTarget', () => {
  const old = spec('old');
  const good = spec('good', { resources: { limits: { cpu: '500m' } } });
  const worked = [running(good), running(old)];

  it('is the newest spec that worked and has other pods', () => {
    expect(findRollbackTarget(newest('UPDATE', spec('bad')), worked)).toEqual(running(good));
    const restarted = { ...good, restartedAt: '2030-01-01T00:00:00.000Z', replicas: 4 };
    expect(findRollbackTarget(newest('SCALE', restarted), worked)).toEqual(running(old));
    expect(findRollbackTarget(newest('CREATE', old), [running(old)])).toBeNull();
  });

  it('is the running version after a failed release, unless that never worked', () => {
    for (const asked of [good, spec('bad')]) {
      const after = { ...newest('UPDATE', asked), isReleaseBlocked: true };
      expect(findRollbackTarget(after, worked)).toEqual(running(good));
    }
  });

  it('compares with what runs, if others have changed the pods', () => {
    const bad = running(spec('bad'));
    expect(findRollbackTarget(newest('UPDATE', good, bad), worked)).toEqual(running(good));
    expect(findRollbackTarget(newest('ROLLBACK', good, bad), worked)).toEqual(running(good));
  });

  it('counts a change with kubectl as a version', () => {
    const selected = running(good, 'with a node selector');
    expect(findRollbackTarget(newest('UPDATE', good, selected), worked)).toEqual(running(good));
    expect(findRollbackTarget(newest('UPDATE', good, selected), [selected, ...worked])).toEqual(
      running(good),
    );
  });

  it('stays the same if the rollback is repeated, even if Kubernetes writes a quantity differently', () => {
    const asked = spec('good', { resources: { limits: { cpu: '0.5' } } });
    expect(findRollbackTarget(newest('ROLLBACK', asked, running(asked, null)), worked)).toEqual(
      running(asked),
    );
    expect(findRollbackTarget(newest('ROLLBACK', old, running(old, null)), worked)).toEqual(
      running(old),
    );
  });

  it('stays the same after a rollback with kubectl, unless that one brought back what was removed', () => {
    const undone = newest('UPDATE', old);
    expect(findRollbackTarget(undone, [running(old), running(good), running(old)])).toEqual(
      running(old),
    );
    // Not ready yet.
    expect(findRollbackTarget(undone, worked)).toEqual(running(old));
    const broughtBack = [running(good), running(old), running(good), running(old)];
    expect(findRollbackTarget(newest('ROLLBACK', old, running(good)), broughtBack)).toEqual(
      running(old),
    );
  });

  it('leaves a broken revision that somebody restored on purpose', () => {
    expect(findRollbackTarget(newest('ROLLBACK', spec('bad')), worked)).toEqual(running(good));
  });
});

it('finds the pods of a named revision, without later changes with kubectl', () => {
  const versions = [
    { ...running(spec('a'), 'edited'), revisions: [] },
    { ...running(spec('a')), revisions: [1] },
  ];
  expect(findPodHash({ revision: 1, spec: spec('a') }, versions)).toBe('a');
  expect(findPodHash({ revision: 2, spec: spec('a', { replicas: 2 }) }, versions)).toBe('a');
  expect(findPodHash({ revision: 3, spec: spec('never ready') }, versions)).toBeNull();
});
