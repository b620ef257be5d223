import { fail, ok, type Result } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { type Failure, type Read, toReadKey } from '../cluster/snapshot.ts';
import type { ClusterWrite } from '../cluster/writes.ts';
import { getDriver } from '../drivers/index.ts';
import { planPut } from '../operations/plan-put.ts';
import type { Operator, SpecChange } from '../spec/index.ts';
import { buildOperation, databaseWith, metadata, spec } from './check.test-support.ts';
import { planDryRun } from './plan-dry-run.ts';

type Options = {
  readonly operator?: Operator;
  readonly hard?: Readonly<Record<string, string>>;
  readonly used?: Readonly<Record<string, string>>;
  /** The change of an open `scale`. */
  readonly open?: SpecChange;
  readonly quotaIncreases?: Readonly<Record<string, bigint>>;
  readonly claims?: readonly object[];
  /** By default, one pod that uses 3Gi. */
  readonly pods?: readonly object[];
  readonly isHidden?: (read: Read) => boolean;
};

const live = { ...spec, replicas: 3, extensions: ['vector'] };
const catalogue = { metadata: { name: 'pg' }, spec: { images: [{ major: 18, image: 'pg:18.1' }] } };

const defaultClass = { 'storageclass.kubernetes.io/is-default-class': 'true' };

function toPod(memory: string, podMetadata: object = {}) {
  return { metadata: podMetadata, spec: { containers: [{ resources: { limits: { memory } } }] } };
}

/** The dry run of a PUT for a database with three replicas. */
function dryRun(change: SpecChange, options: Options = {}) {
  const { operator = 'cloudnative-pg', hard, used, open, isHidden, quotaIncreases = {} } = options;
  const driver = getDriver('postgres', operator);
  const database = databaseWith({ operator, spec: live });
  const identity = { ...database, userLabel: 'alice' };
  const resource = { ...driver.toResource(identity, live), metadata };
  const state = { open: [], isDeleted: false, isMissing: false, wasCreated: true };
  const request = { engine: database.engine, namespace: null, restore: null, spec: change };
  const plan = planPut({ ...database, ...state }, request, null);
  if (!plan.ok) throw new Error(JSON.stringify(plan.error));
  const input = {
    database,
    earlier: open ? [buildOperation('scale', { change: open })] : [],
    added: plan.value.operations.map((each) => buildOperation(each.type, each)),
    quotaIncreases,
    wasCreated: true,
    now: new Date(0),
    userLabel: 'alice',
    backupSecret: null,
  };
  const sent: string[] = [];
  const lists: Record<string, unknown[]> = {
    resourcequotas: [{ metadata: { name: 'team' }, spec: { hard }, status: { used } }],
    persistentvolumeclaims: [...(options.claims ?? [])],
    clusterimagecatalogs: [catalogue],
    pods: [...(options.pods ?? [toPod('3Gi')])],
    deployments: [{ metadata: { name: 'web' } }],
    storageclasses: [{ metadata: { name: 'fast', annotations: defaultClass } }],
  };
  function answer(read: Read): Result<unknown, Failure> {
    if (isHidden?.(read)) return fail({ kind: 'hidden', message: '' });
    if (read.verb === 'dry-run') sent.push(describeWrite(read.write));
    if (read.verb === 'get') return ok(read.kind === driver.resource ? resource : null);
    return ok('kind' in read ? (lists[read.kind.plural] ?? []) : null);
  }
  const snapshot = new Map<string, Result<unknown, Failure>>();
  for (;;) {
    const planned = planDryRun(input, snapshot);
    if (planned.ok) return { ...planned.value, sent };
    for (const read of planned.error) snapshot.set(toReadKey(read), answer(read));
  }
}

function describeWrite(write: ClusterWrite): string {
  if (write.verb !== 'json-patch') return `${write.verb} ${write.kind.kind}`;
  return write.operations.map(({ path }) => path.replace('/spec/', '')).join(' ');
}

describe('the quota', () => {
  const gibibyte = 2n ** 30n * 10n ** 9n;
  const toQuota = (limit: string, name = 'requests.memory') => ({
    hard: { [name]: limit },
    used: { [name]: '3Gi' },
  });

  it.each<[SpecChange, Options, string | undefined]>([
    [{ replicas: 4 }, toQuota('4Gi'), undefined],
    [{ replicas: 5 }, toQuota('4Gi'), 'scale'],
    [{ replicas: 5 }, toQuota('4Gi', 'limits.memory'), 'scale'],
    // Each of the two would fit alone.
    [{ replicas: 4, memory: '2Gi' }, toQuota('7Gi'), 'scale'],
    [{ memory: '2Gi' }, { ...toQuota('7Gi'), open: { replicas: 4 } }, 'resize'],
    // The open operation will fail, so it takes no room.
    [{ memory: '2Gi' }, { ...toQuota('7Gi'), open: { replicas: 9 } }, undefined],
    // The first operation makes room for the second one.
    [{ replicas: 6, memory: '512Mi' }, toQuota('3Gi'), undefined],
    [{ replicas: 2, synchronous: false, memory: '512Mi' }, toQuota('1Mi'), undefined],
    [{ config: { work_mem: '8MB' } }, toQuota('1Mi'), undefined],
  ])('for %j and %j rejects: %s', (change, options, operation) => {
    const expected = operation === undefined ? null : { code: 'quota-exceeded', operation };
    expect(dryRun(change, options)).toMatchObject({ rejection: expected });
  });

  it('includes what earlier documents would take or free', () => {
    const scale = (limit: string, earlier: bigint) =>
      dryRun(
        { replicas: 4 },
        { ...toQuota(limit), quotaIncreases: { 'requests.memory': earlier } },
      );
    expect(scale('4Gi', gibibyte).rejection?.code).toBe('quota-exceeded');
    expect(scale('3Gi', -gibibyte).rejection).toBeNull();
  });

  const ownedBy = (deployment: string) => ({
    labels: { 'pod-template-hash': 'x7k2p' },
    ownerReferences: [{ kind: 'ReplicaSet', name: `${deployment}-x7k2p` }],
  });

  it.each([
    ['runs', [toPod('1Gi', ownedBy('web'))], 'quota-exceeded'],
    ['has lost its Deployment', [toPod('1Gi', ownedBy('old'))], undefined],
    ['is terminating', [toPod('1Gi', { deletionTimestamp: '2030-01-01T00:00:00Z' })], undefined],
    ['is gone, but still counted', [], undefined],
  ])('has room unless the other pod stays: it %s', (_state, others, code) => {
    const options = { ...toQuota('3Gi'), pods: [toPod('2Gi'), ...others] };
    expect(dryRun({ replicas: 4 }, options).rejection?.code).toBe(code);
  });

  it('includes that of the default storage class', () => {
    const hard = { 'fast.storageclass.storage.k8s.io/requests.storage': '5Gi' };
    expect(dryRun({ replicas: 4 }, { hard }).rejection?.code).toBe('quota-exceeded');
  });

  it("isn't freed of claims that have outlived their replicas", () => {
    const claim = { metadata: {}, spec: { resources: { requests: { storage: '10Gi' } } } };
    const claims = Array.from({ length: 5 }, () => claim);
    expect(dryRun({ cpu: '1' }, { claims }).quotaChange).toMatchObject({
      'requests.storage': 0n,
      persistentvolumeclaims: 0n,
    });
  });

  it('has the net change of the whole request', () => {
    expect(dryRun({ replicas: 2, synchronous: false, storage: '20Gi' }).quotaChange).toMatchObject({
      'requests.memory': -gibibyte,
      'requests.storage': 10n * gibibyte,
    });
  });
});

describe('the writes', () => {
  const config = { shared_buffers: '2GB' };

  it('include those of earlier operations, except for a new version', () => {
    expect(dryRun({ memory: '4Gi', version: '18', config }).sent).toEqual(
      ['resources', 'imageCatalogRef', 'resources postgresql/parameters'].map((each) =>
        expect.stringMatching(`^(?:imageName )?${each}$`),
      ),
    );
  });

  it('are requests for KubeDB', () => {
    const { sent } = dryRun({ storage: '20Gi', replicas: 5 }, { operator: 'kubedb' });
    expect(sent).toEqual(['create PostgresOpsRequest', 'create PostgresOpsRequest']);
  });

  it.each<SpecChange>([{ extensions: [] }, { readOnlyLogin: true }, { backupSchedule: null }])(
    'of %j pass',
    (change) => {
      expect(dryRun(change).rejection).toBeNull();
    },
  );
});

it("makes the worker's other checks, unless the API can't read what they need", () => {
  const change = { backupSchedule: '0 3 * * *' };
  expect(dryRun(change).rejection?.code).toBe('backups-unavailable');
  const isHidden = (read: Read) => 'kind' in read && read.kind.plural === 'objectstores';
  expect(dryRun(change, { isHidden }).rejection).toBeNull();
});
