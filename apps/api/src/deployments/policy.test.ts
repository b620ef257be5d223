import type { DeploymentSpec, SafetyPolicy } from '@windlass/deployment-model';
import { describe, expect, it } from 'vitest';
import { createAdmission } from './policy.ts';

const policy: SafetyPolicy = {
  podSecurity: 'baseline',
  imagesAllowed: ['nginx'],
  imageVersionRequired: false,
  namespacesAllowed: ['default', 'team-*'],
  ownNamespace: null,
  secretsShared: [],
  podFieldsAllowed: [],
  metadataAllowed: [],
  ingressAnnotationsAllowed: [],
  serviceTypesAllowed: [],
};
const admit = createAdmission(policy, { hasLockManager: true });
const createIn = (namespace: string) => ({
  namespace,
  team: null,
  databaseOwners: new Map(),
  present: [],
});
const spec: DeploymentSpec = { image: 'nginx:1.27', replicas: 1 };

describe('the admission', () => {
  it('accepts a spec that breaks no rule', () => {
    expect(admit(spec, { identifier: 'web' }, createIn('team-a'))).toBeNull();
  });

  it('rejects locks without a lock manager, unless the deployment already has them', () => {
    const open = { ...policy, podFieldsAllowed: ['locks'] };
    const withLocks = { ...spec, locks: true };
    const check = (hasLockManager: boolean, present: DeploymentSpec[]) => {
      const context = { ...createIn('default'), present };
      return createAdmission(open, { hasLockManager })(withLocks, { identifier: 'web' }, context);
    };
    const problems = [{ field: 'locks', message: expect.stringContaining('needs a lock manager') }];
    expect(check(false, [])?.fields).toEqual(problems);
    expect(check(false, [spec])?.fields).toEqual(problems);
    expect(check(false, [withLocks])).toBeNull();
    expect(check(true, [])).toBeNull();
  });

  it('lists all violations in one response', () => {
    const rejected = admit(
      { ...spec, image: 'redis:7', securityContext: { privileged: true } },
      { identifier: 'web' },
      createIn('kube-system'),
    );
    expect(rejected?.code).toBe('policy-violation');
    expect(rejected?.fields.map(({ field }) => field).sort()).toEqual([
      'image',
      'namespace',
      'securityContext.privileged',
    ]);
  });

  it('reports broken rules and policy violations together, as a validation error', () => {
    const rejected = admit(
      {
        ...spec,
        image: 'redis:7',
        env: [
          { name: 'A', value: '1' },
          { name: 'A', value: '2' },
        ],
        strategy: { type: 'Recreate', maxSurge: 1 } as DeploymentSpec['strategy'] & object,
      },
      { identifier: 'requests' },
      createIn('default'),
    );
    expect(rejected?.code).toBe('validation-failed');
    expect(rejected?.fields.map(({ field }) => field)).toEqual([
      'identifier',
      'env[1].name',
      'strategy.maxSurge',
      'image',
    ]);
  });
});
