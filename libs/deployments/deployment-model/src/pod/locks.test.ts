import { describe, expect, it } from 'vitest';
import { readSpec } from '../adoption/read-spec.ts';
import { listEditedFields } from '../changes/drift.ts';
import { formerTemplate } from '../changes/former-template.ts';
import { toMergedDeployment } from '../changes/plan-dependents.ts';
import { type Change, identity, live, plan, spec } from '../changes/testing/plan.ts';
import { checkPod, checkPolicy, type SafetyPolicy } from '../policy/index.ts';
import { checkSpec, type DeploymentSpec, isSameSpec, toDeployment } from '../spec/index.ts';
import { locksDirectory, locksName } from './locks.ts';

const withLocks = { ...spec, locks: true };
const deployed = live(toDeployment(withLocks, identity));
const edited = (from: string, to: string) => JSON.parse(JSON.stringify(deployed).replace(from, to));
const withDefaults = edited('"projected":{', '"projected":{"defaultMode":420,');
/** As Kubernetes returns what an earlier version has written. */
const former = JSON.parse(JSON.stringify(withDefaults).replace('86400', '3600'));

describe('a change', () => {
  it.each([
    ['adds locks', spec, { locks: true }, withLocks],
    ['removes them', withLocks, { locks: null }, spec],
    ['turns them off', withLocks, { locks: false }, { ...spec, locks: false }],
    ['keeps them without other variables', withLocks, { env: [] }, { ...withLocks, env: [] }],
  ])('%s', (_what, before, patch, after) => {
    const deployment = live(toDeployment(before, identity));
    const applied = { revision: 1, spec: before };
    const planned = plan({ patch, spec: after, applied }, { deployment });
    const calls = planned.kind === 'obstacle' ? [] : planned.calls;
    expect(toMergedDeployment(deployment, calls).spec?.template).toEqual(
      toDeployment(after, identity).spec.template,
    );
  });

  it('is none if it only spells out the default', () => {
    expect(isSameSpec(spec, { ...spec, locks: false })).toBe(true);
  });
});

describe('pods with a token of one hour', () => {
  function getTemplateAfter(change: Change, deployment = former) {
    const applied = { revision: 1, spec: withLocks };
    const after = { ...withLocks, ...change.patch };
    const planned = plan({ spec: after, applied, ...change }, { deployment });
    if (planned.kind === 'obstacle') throw new Error('the change has an obstacle');
    return toMergedDeployment(deployment, planned.calls).spec?.template;
  }

  it.each<Change>([
    { operation: 'SCALE', patch: { replicas: 3 } },
    { operation: 'PAUSE', patch: { paused: true } },
    { patch: { ...withLocks, replicas: 3 } },
    { patch: null },
  ])('are not replaced by %j, and neither are newer ones', (change) => {
    for (const deployment of [former, withDefaults])
      expect(getTemplateAfter(change, deployment)).toEqual(deployment.spec.template);
  });

  it.each([{ image: 'nginx:1.28' }, { restartedAt: '2026-01-01T00:00:00Z' }])(
    'get one of 24 hours with %j',
    (patch) => {
      expect(JSON.stringify(getTemplateAfter({ patch }))).toContain('"expirationSeconds":86400');
    },
  );

  it('lose it with the field', () => {
    expect(getTemplateAfter({ spec, patch: { locks: null } })?.spec?.volumes).toBeUndefined();
  });

  it('come back unchanged in a rollback', () => {
    const patch = { restores: { podHash: 'h-1', isNamed: true } };
    const template = formerTemplate({ spec: withLocks, patch, identity }, [former], () => 'h-1');
    expect(template?.spec?.volumes).toEqual(former.spec.template.spec.volumes);
  });

  it('keep the right to locks, also for a command with the new form', () => {
    const context = { namespace: 'default', isTeam: false, databaseOwners: new Map(), main: 'web' };
    const pod = { ...context, isSpec: true, present: [former.spec.template] };
    expect(checkPod(withDefaults.spec.template, pod, toPolicy([]))).toEqual([]);
  });
});

describe('reading a Deployment', () => {
  it.each([withDefaults, former])(
    'gives the field, despite the defaults of Kubernetes',
    (defaulted) => {
      expect(readSpec(defaulted, 'web')).toEqual(withLocks);
      expect(listEditedFields({ identity, spec: withLocks, uid: 'u-1' }, defaulted)).toEqual([]);
    },
  );

  it.each([
    ['"lockmgr"', '"kubernetes"'],
    ['86400', '999999'],
    ['"key":"address"', '"key":"other"'],
    [`"mountPath":"${locksDirectory}"`, '"mountPath":"/other"'],
  ])('shows an edit of %s, which is drift', (from, to) => {
    const deployment = edited(from, to);
    const read = readSpec(deployment, 'web');
    expect(read.locks).toBeUndefined();
    expect(JSON.stringify(read)).toContain(to);
    expect(listEditedFields({ identity, spec: withLocks, uid: 'u-1' }, deployment)).toHaveLength(1);
  });
});

it.each<[Partial<DeploymentSpec>, string[]]>([
  [{ env: [{ name: 'LOCKS_ADDRESS', value: 'a:1' }] }, ['env[0].name']],
  [{ env: [{ name: 'LOCKS_CERT_FILE', value: '/tls.crt' }] }, []],
  [{ volumes: [{ name: locksName, emptyDir: {} }] }, ['volumes[0].name']],
  [{ volumes: [{ name: 'a', emptyDir: {}, mountPath: `${locksDirectory}/` }] }, ['locks']],
  [{ volumes: [{ name: 'a', configMap: { name: 'a' }, mountPath: '/var/run' }] }, ['locks']],
  [{ volumes: [{ name: 'a', emptyDir: {}, mountPath: '/var/run' }] }, []],
  [{ files: [{ path: `${locksDirectory}/token`, content: '' }] }, ['locks']],
])('finds the collisions with %j', (fields, expected) => {
  expect(checkSpec({ ...withLocks, ...fields }).map(({ field }) => field)).toEqual(expected);
  expect(checkSpec({ ...spec, ...fields })).toEqual([]);
});

describe('the policy in a shared namespace', () => {
  it('only allows locks with POD_FIELDS_ALLOWED', () => {
    expect(listRejected(withLocks, [])).toEqual(['locks']);
    expect(listRejected(withLocks, ['locks'])).toEqual([]);
  });

  it('then allows no token for another audience', () => {
    const forged = readSpec(edited('"lockmgr"', '"kubernetes"'), 'web');
    expect(listRejected(forged, ['locks'])).toEqual([
      'volumes[0].projected.sources[0].serviceAccountToken',
    ]);
  });

  it("names the user's own variable", () => {
    const env = [{ name: 'KEY', secretKeyRef: { name: 'theirs', key: 'key' } }];
    expect(listRejected({ ...withLocks, env }, ['locks'])).toEqual(['env[0].secretKeyRef.name']);
  });
});

function listRejected(checked: DeploymentSpec, podFieldsAllowed: readonly string[]) {
  const context = { namespace: 'default', team: null, databaseOwners: new Map(), present: [] };
  return checkPolicy(checked, context, toPolicy(podFieldsAllowed)).map(({ field }) => field);
}

function toPolicy(podFieldsAllowed: readonly string[]): SafetyPolicy {
  return {
    podSecurity: 'baseline',
    imagesAllowed: [],
    imageVersionRequired: false,
    namespacesAllowed: ['default'],
    ownNamespace: null,
    secretsShared: [],
    podFieldsAllowed,
    metadataAllowed: [],
    ingressAnnotationsAllowed: [],
    serviceTypesAllowed: [],
  };
}
