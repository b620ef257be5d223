import { describe, expect, it } from 'vitest';
import { settleReplicas } from './autoscale.ts';
import { checkSpec } from './check-spec.ts';
import { operationChange, readRestartCause, rebaseSpec } from './operation-change.ts';
import { hasSamePodFields } from './same-spec.ts';
import type { DeploymentSpec } from './types.ts';

const current: DeploymentSpec = { image: 'nginx:1.28', replicas: 4, args: ['-v'] };

describe('operationChange', () => {
  it('returns the new spec and the patch', () => {
    expect(operationChange('SCALE', current, { replicas: 0 })).toEqual({
      spec: { ...current, replicas: 0 },
      patch: { replicas: 0 },
    });
  });

  it('restarts with the given time', () => {
    const nowMs = Date.UTC(2031, 1, 3, 4, 5, 6);
    const { spec } = operationChange('RESTART', current, { nowMs });
    expect(spec).toEqual({ ...current, restartedAt: '2031-02-03T04:05:06.000Z' });
    expect(hasSamePodFields(spec, current)).toBe(true);
  });

  it('restores the spec from before the pause', () => {
    const paused = operationChange('PAUSE', current);
    expect(paused.spec).toEqual({ ...current, paused: true });
    expect(operationChange('RESUME', paused.spec)).toEqual({
      spec: current,
      patch: { paused: null },
    });
  });

  it('rolls back to a named revision: all fields except the number of replicas and paused', () => {
    const spec = { image: 'nginx:1.27', replicas: 1, restartedAt: '2030-01-01T00:00:00.000Z' };
    const served = { ...current, service: { ports: [{ port: 80 }] } };
    const { spec: desired, patch } = operationChange('ROLLBACK', served, {
      spec,
      podHash: 'h',
      isNamed: true,
    });
    expect(desired).toEqual({ ...spec, replicas: 4 });
    expect(patch).toMatchObject({ image: 'nginx:1.27', args: null, service: null });
    expect(patch).not.toHaveProperty('replicas');
    expect(patch).not.toHaveProperty('paused');
    expect(hasSamePodFields(desired, current)).toBe(false);
  });

  it('rolls back only the pods if no revision is named', () => {
    const beside = {
      service: { ports: [{ port: 80 }] },
      strategy: { type: 'Recreate' },
      minReadySeconds: 5,
      progressDeadlineSeconds: 60,
      revisionHistoryLimit: 3,
    } as const;
    const spec = { image: 'nginx:1.27', replicas: 1, labels: { team: 'shop' }, minReadySeconds: 9 };
    const latest = { ...current, ...beside, labels: { canary: 'yes' } };
    const { spec: desired, patch } = operationChange('ROLLBACK', latest, {
      spec,
      podHash: 'h',
      isNamed: false,
    });
    expect(desired).toEqual({ ...spec, ...beside, replicas: 4 });
    expect(patch).toMatchObject({ image: 'nginx:1.27', labels: { team: 'shop' }, args: null });
    for (const name of Object.keys(beside)) expect(patch).not.toHaveProperty(name);
    // A change of the Service that failed in between isn't brought back.
    const base = { image: 'good', replicas: 2, workingDir: '/removed/by/the/failed/change' };
    expect(rebaseSpec(base, 'ROLLBACK', { spec: desired, patch })).toEqual({
      image: 'nginx:1.27',
      replicas: 2,
      labels: { team: 'shop' },
    });
  });

  it('neither pauses nor resumes a rollout by a rollback', () => {
    const held = { ...current, paused: true };
    const spec = { image: 'nginx:1.27', replicas: 1 };
    expect(operationChange('ROLLBACK', held, { spec, podHash: 'h', isNamed: false }).spec).toEqual({
      ...spec,
      replicas: 4,
      paused: true,
    });
    const paused = { ...spec, paused: true };
    expect(
      operationChange('ROLLBACK', current, { spec: paused, podHash: 'h', isNamed: true }).spec,
    ).toEqual({
      ...spec,
      replicas: 4,
    });
  });
});

describe('a queued change after an earlier one has failed', () => {
  const base = { image: 'good', replicas: 2 };

  it("doesn't get the cause of a restart into its spec", () => {
    const restart = operationChange('RESTART', base, {
      nowMs: 0,
      cause: { kind: 'secret', name: 'keys' },
    });
    expect(rebaseSpec(base, 'RESTART', restart)).toEqual({
      ...base,
      restartedAt: expect.any(String),
    });
  });

  it('keeps its own fields, and nothing of the failed spec', () => {
    const scaled = operationChange('SCALE', { ...base, image: 'bad' }, { replicas: 5 });
    expect(rebaseSpec(base, 'SCALE', scaled)).toEqual({ image: 'good', replicas: 5 });
    const before = { ...base, replicas: 9 };
    const back = operationChange('ROLLBACK', before, {
      spec: current,
      podHash: 'h',
      isNamed: true,
    });
    expect(rebaseSpec(base, 'ROLLBACK', back)).toEqual({ ...current, replicas: 2 });
    expect(rebaseSpec(base, 'DELETE', { spec: current, patch: null })).toEqual(base);
  });
});

describe.each([true, false])('what a rollback keeps must fit its pods (named: %s)', (isNamed) => {
  const rolling = { image: 'a', replicas: 3, resources: { requests: { cpu: '1' } } };
  const volumeClaims = [{ name: 'data', size: '1Gi' }];
  const volumes = [{ name: 'v', mountPath: '/v', persistentVolumeClaim: { claimName: 'data' } }];
  const borrowing = { image: 'b', replicas: 1, strategy: { type: 'Recreate' }, volumes } as const;
  const stored = { ...borrowing, volumeClaims };
  const scalable: DeploymentSpec[] = [
    rolling,
    { ...rolling, volumeClaims },
    { ...rolling, disruptionBudget: { minAvailable: 2 } },
    { ...rolling, replicas: 1, autoscale: { min: 2, max: 5, cpu: 70 } },
  ];
  const served = {
    ...rolling,
    ports: [{ name: 'http', containerPort: 8080 }],
    service: { ports: [{ port: 80, targetPort: 'http' }] },
  };

  function rollBack(from: DeploymentSpec, spec: DeploymentSpec) {
    const change = operationChange('ROLLBACK', from, { spec, podHash: null, isNamed });
    return settleReplicas({ spec: from, liveReplicas: 2 }, change).spec;
  }

  it('gives a valid spec for each pair of versions', () => {
    const all = [...scalable, stored, borrowing, served, { ...rolling, replicas: 1 }];
    const results = all.flatMap((from) => all.map((to) => rollBack(from, to)));
    expect(results.flatMap(checkSpec)).toEqual([]);
  });

  it.each(scalable)('restores the scaling with a volume, in both directions: %j', (spec) => {
    expect(rollBack(stored, spec)).toEqual(spec);
    expect(rollBack(spec, stored)).toEqual(stored);
    expect(rollBack(borrowing, spec).replicas).toBe(spec.replicas);
  });

  it('neither starts nor stops a deployment, and keeps the size of a claim', () => {
    expect(rollBack({ ...stored, replicas: 0 }, rolling).replicas).toBe(0);
    expect(rollBack(stored, { ...rolling, replicas: 0 }).replicas).toBe(1);
    const grown = { ...stored, volumeClaims: [{ name: 'data', size: '5Gi' }] };
    expect(rollBack(grown, stored)).toEqual(grown);
  });
});

it("takes only the Service's targets back in a rollback, also after a failed change", () => {
  const pods = { image: 'shop:1', replicas: 1 };
  const at = (port: number) => ({ ...pods, service: { ports: [{ port }] } });
  const change = operationChange('ROLLBACK', at(3000), {
    spec: at(8080),
    podHash: null,
    isNamed: false,
  });
  expect(change.spec.service).toEqual({ ports: [{ port: 3000, targetPort: 8080 }] });
  expect(rebaseSpec(at(8080), 'ROLLBACK', change)).toEqual(at(8080));
});

it.each([
  ['cause:secret keys', { kind: 'secret', name: 'keys' }],
  ['cause:password of database orders', { kind: 'database', name: 'orders' }],
] as const)('stores the cause of a restart as earlier versions did: %s', (key, cause) => {
  const { patch } = operationChange('RESTART', { image: 'a', replicas: 1 }, { nowMs: 0, cause });
  expect(patch).toMatchObject({ [key]: null });
  expect(readRestartCause({ [key]: null })).toEqual(cause);
});
