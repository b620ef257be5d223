import { describe, expect, it } from 'vitest';
import { readSpec } from '../adoption/read-spec.ts';
import { listEditedFields } from '../changes/drift.ts';
import { toMergedDeployment } from '../changes/plan-dependents.ts';
import { identity, live, plan, spec } from '../changes/testing/plan.ts';
import { checkPolicy } from '../policy/index.ts';
import { checkSpec, type DeploymentSpec, isSameSpec, toDeployment } from '../spec/index.ts';
import { locksDirectory, locksName } from './locks.ts';

const withLocks = { ...spec, locks: true };
const deployed = live(toDeployment(withLocks, identity));
const edited = (from: string, to: string) => JSON.parse(JSON.stringify(deployed).replace(from, to));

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

describe('reading a Deployment', () => {
  it('gives the field, despite the defaults of Kubernetes', () => {
    const defaulted = edited('"audience"', '"expirationSeconds":3600,"audience"');
    expect(readSpec(defaulted, 'web')).toEqual(withLocks);
    expect(listEditedFields({ identity, spec: withLocks, uid: 'u-1' }, defaulted)).toEqual([]);
  });

  it.each([
    ['"lockmgr"', '"kubernetes"'],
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
  return checkPolicy(checked, context, {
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
  }).map(({ field }) => field);
}
