import { describe, expect, it } from 'vitest';
import type { OperationType, SpecChange } from '../../spec/operations.ts';
import type { ClusterObject, DatabaseSpec } from '../../spec/types.ts';
import { defaultSpec } from '../../spec/types.ts';
import type { ChangeProgress, LiveState } from '../driver.ts';
import { cloudNativePgDriver as driver } from './driver.ts';

const identity = {
  name: 'orders',
  resourceName: 'orders-x7k2p',
  namespace: 'default',
  userId: 'alice@example.com',
  userLabel: 'alice',
};
const spec: DatabaseSpec = {
  ...defaultSpec,
  version: '17-postgresql-standard',
  replicas: 2,
  config: { max_connections: '200' },
};
const acceptedAt = new Date('2026-12-20T12:00:00.000Z');

/** The status that the controller writes when everything runs. */
const status = {
  phase: 'Cluster in healthy state',
  readyInstances: 2,
  pgDataImageInfo: { majorVersion: 17 },
  secretsResourceVersion: { applicationSecretVersion: '7' },
};
const image = 'images.example.com/postgresql:17.2';
const pod = (change: DatabaseSpec, annotations = {}): ClusterObject => {
  const requests = { cpu: change.cpu, memory: change.memory };
  return {
    metadata: { annotations },
    spec: { containers: [{ name: 'postgres', image: change.version, resources: { requests } }] },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  };
};
const getImage = (major: number) => `images.example.com/postgresql:${major}`;
const catalogue = {
  metadata: { name: 'postgresql-standard' },
  spec: { images: [17, 18].map((major) => ({ major, image: getImage(major) })) },
};
const claim = (storage: string) => ({ metadata: {}, status: { capacity: { storage } } });

/** The cluster after the change was written to the resource, but before the operator reacts. */
function liveStateWith(type: OperationType, change: SpecChange): LiveState {
  const resource = structuredClone(driver.toResource(identity, spec));
  const written = driver.changes.make(
    { type, change, spec, acceptedAt, now: acceptedAt },
    resource,
  );
  for (const operation of written.operations) {
    setAt(resource, operation.path, operation.op === 'add' ? operation.value : undefined);
  }
  return {
    resource: { ...resource, status },
    pods: [pod(spec), pod(spec)],
    volumeClaims: [claim('10Gi'), claim('10Gi')],
    catalogue: [catalogue],
    logs: [],
    secret: type === 'rotate-credentials' ? null : { resourceVersion: '7' },
    quorum: null,
    wasSubmitted: true,
  };
}

function setAt(target: object, path: string, value: unknown): void {
  const names = path
    .split('/')
    .slice(1)
    .map((name) => name.replaceAll('~1', '/'));
  const last = names.pop() ?? '';
  const parent = names.reduce<object>((object, name) => Reflect.get(object, name), target);
  Reflect.set(parent, last, value);
}

function getProgress(
  type: OperationType,
  change: SpecChange,
  live: LiveState,
  seconds = 10,
): ChangeProgress {
  const now = new Date(acceptedAt.getTime() + seconds * 1_000);
  return driver.changes.progress({ type, change, spec, acceptedAt, now }, live);
}

describe('a change of the resource', () => {
  it.each([
    ['scale', { replicas: 3 }, { pods: [pod(spec), pod(spec), pod(spec)], readyInstances: 3 }],
    ['resize', { cpu: '2' }, { pods: [pod({ ...spec, cpu: '2' }), pod({ ...spec, cpu: '2' })] }],
    ['grow', { storage: '20Gi' }, { volumeClaims: [claim('20Gi'), claim('20Gi')] }],
    [
      'update',
      { version: '18-postgresql-standard' },
      {
        pgDataImageInfo: { majorVersion: 18 },
        pods: [0, 1].map(() => pod({ ...spec, version: getImage(18) })),
      },
    ],
    // The same major version, with another image.
    [
      'update',
      { version: '17-postgresql-standard' },
      { pods: [0, 1].map(() => pod({ ...spec, version: getImage(17) })) },
    ],
    ['update', { version: image }, { pods: [0, 1].map(() => pod({ ...spec, version: image })) }],
    [
      'restart',
      {},
      {
        pods: [0, 1].map(() =>
          pod(spec, { 'kubectl.kubernetes.io/restartedAt': acceptedAt.toISOString() }),
        ),
      },
    ],
    [
      'rotate-credentials',
      {},
      {
        secret: { resourceVersion: '9', creationTimestamp: acceptedAt.toISOString() },
        secretsResourceVersion: { applicationSecretVersion: '9' },
      },
    ],
    [
      'halt',
      { halted: true },
      { conditions: [{ type: 'cnpg.io/hibernation', reason: 'Hibernated' }] },
    ],
  ] as const)("isn't done while the status is out of date: %s", (type, change, later) => {
    const live = liveStateWith(type, change);
    expect(getProgress(type, change, live)).toBe('written');
    const {
      pods = live.pods,
      volumeClaims = live.volumeClaims,
      ...others
    } = { pods: undefined, volumeClaims: undefined, ...later };
    const after = {
      ...live,
      pods,
      volumeClaims,
      secret: 'secret' in later ? later.secret : live.secret,
      resource: { ...live.resource, status: { ...status, ...others } },
    };
    expect(getProgress(type, change, after)).toBe('reached');
  });

  it.each([
    ['scale', { replicas: 3 }],
    ['reconfigure', { config: { work_mem: '8MB' } }],
    ['restart', {}],
    ['halt', { halted: true }],
  ] as const)('is detected if another tool reverts it: %s', (type, change) => {
    const resource = { ...driver.toResource(identity, spec), status };
    expect(getProgress(type, change, { ...liveStateWith(type, change), resource })).toBe(
      'unwritten',
    );
  });
});

describe('the logs of two servers', () => {
  const line = (
    message: string,
    code = '00000',
    type = 'postmaster',
    ts = '2026-12-20T12:00:01Z',
  ) => `${JSON.stringify({ ts, record: { message, sql_state_code: code, backend_type: type } })}\n`;
  const reloaded = line(
    `parameter "windlass.reconfigured" changed to "${acceptedAt.toISOString()}/${acceptedAt.toISOString()}"`,
  );
  const pending = line('parameter "max_connections" cannot be changed without restarting', '55P02');
  const started = line('database system is ready to accept connections');
  const rejection = { rejection: 'PostgreSQL rejected the parameters: invalid.' };

  it.each([
    ['nothing yet', '', 10, 'written'],
    ['nothing for a minute', '', 60, 'reached'],
    ['a reload', `${reloaded}{"cut off`, 10, 'reached'],
    ['another reload', line('parameter "windlass.reconfigured" changed to "x"'), 10, 'written'],
    ['a pending restart', pending + reloaded, 10, 'written'],
    ['a restart', pending + reloaded + started, 10, 'reached'],
    ['a rejection', line('invalid', '22023') + reloaded, 60, rejection],
    ["a session's error", line('invalid', '22023', 'client backend') + reloaded, 10, 'reached'],
    ['an older rejection', line('x', '22023', 'postmaster', '2026-12-20T11:59:59Z'), 10, 'written'],
  ])('show the progress of new parameters: %s', (_case, log, seconds, progress) => {
    const change = { config: { max_connections: '150' } };
    const live = { ...liveStateWith('reconfigure', change), logs: [reloaded, log] };
    expect(getProgress('reconfigure', change, live, seconds)).toEqual(progress);
  });
});

it('replaces the image that the operator chose by a version from a catalogue', () => {
  const resource = driver.toResource(identity, { ...spec, version: image });
  const change = { version: '18-postgresql-standard' };
  expect(
    driver.changes.make({ type: 'update', change, spec, acceptedAt, now: acceptedAt }, resource),
  ).toEqual({
    operations: [
      { op: 'remove', path: '/spec/imageName' },
      { op: 'add', path: '/spec/imageCatalogRef', value: expect.objectContaining({ major: 18 }) },
    ],
  });
});

it('reads back the spec that it writes', () => {
  for (const version of ['17-postgresql-standard', image]) {
    const resource = driver.toResource(identity, { ...spec, version });
    const { spec: read, health } = driver.read(resource);
    expect(Object.assign({ ...spec }, read)).toEqual({ ...spec, version });
    expect([Object.keys(read).length, health]).toEqual([8, 'provisioning']);
  }
});

it('removes the parameters of a superseded operation', () => {
  const live = liveStateWith('reconfigure', { config: { ...spec.config, work_mem: '1TB' } });
  const now = new Date(acceptedAt.getTime() + 1);
  const input = { change: { config: spec.config }, spec, acceptedAt: now, now };
  expect(driver.changes.progress({ type: 'reconfigure', ...input }, live)).toBe('unwritten');
});
