import { describe, expect, it } from 'vitest';
import { planDatabase } from '../drift/index.ts';
import { type Driver, getDriver, getRequestDriver } from '../drivers/index.ts';
import {
  type ClusterObject,
  defaultSpec,
  parseResourceName,
  type SpecChange,
  toRequestName,
} from '../spec/index.ts';
import { readAdoption } from './adoption.ts';
import { toMarkAnnotations } from './operation-mark.ts';

const cnpg = getDriver('postgres', 'cloudnative-pg');
const id = '01930f0e-8c5a-7d2b-9d6e-0a4f5b1c2d3e';
const identity = {
  name: 'orders',
  resourceName: 'orders',
  namespace: 'shop',
  userId: 'ada',
  userLabel: 'ada',
};
const metadata = { name: 'orders', namespace: 'shop', uid: 'first', generation: 1 };
const pluginName = 'barman-cloud.cloudnative-pg.io';
const plugins = [
  { name: pluginName, isWALArchiver: true, parameters: { barmanObjectName: 'own' } },
];
const ready = { phase: 'Ready', observedGeneration: 1 };

function buildCluster(spec: object = {}): ClusterObject {
  const usual = { instances: 1, imageName: 'pg:15', storage: { size: '1Gi' } };
  return { metadata, spec: { ...usual, ...spec }, status: { readyInstances: 1 } };
}

function buildSchedule(name: string, spec: object = {}): ClusterObject {
  const usual = {
    cluster: { name: 'orders' },
    method: 'plugin',
    pluginConfiguration: { name: pluginName },
  };
  return { metadata: { name }, spec: { ...usual, schedule: '0 0 3 * * *', ...spec } };
}

function adopt(driver: Driver, resource: ClusterObject, schedules: ClusterObject[] = []) {
  const result = readAdoption(driver, resource, schedules, []);
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

describe('the adoption of a Cluster', () => {
  it('reads a spec without drift, and without the parameters of the operator', () => {
    const parameters = {
      archive_mode: 'on',
      wal_level: 'replica',
      work_mem: '8MB',
      'windlass.reconfigured': 'x',
    };
    const pvcTemplate = { storageClassName: 'fast', resources: { requests: { storage: '5Gi' } } };
    const cluster = buildCluster({ postgresql: { parameters }, storage: { pvcTemplate } });
    const { spec, adopted } = adopt(cnpg, cluster);
    expect(spec).toEqual({
      ...defaultSpec,
      version: 'pg:15',
      cpu: '',
      memory: '',
      storage: '5Gi',
      storageClass: 'fast',
      config: { wal_level: 'replica', work_mem: '8MB' },
    });
    expect(adopted).toEqual({ uid: 'first', generation: 1, isForeign: true });
    expect(planDatabase(spec, cnpg.read(cluster).spec, {}, [])).toEqual([]);
  });

  it.each([
    ['0 0 3 * * *', '0 3 * * *'],
    ['0 3 * * *', '3 * * * *'],
    ['@daily', '@daily'],
  ])('reads the schedule %s as %s', (schedule, expected) => {
    const { spec } = adopt(cnpg, buildCluster({ plugins }), [
      buildSchedule('nightly', { schedule }),
    ]);
    expect(spec.backupSchedule).toBe(expected);
  });

  it.each<[string, object, ClusterObject[]?]>([
    ['another database or owner', { bootstrap: { initdb: { database: 'shop', owner: 'app' } } }],
    ['its own Secret', { bootstrap: { recovery: { secret: { name: 'orders-app' } } } }],
    ['manages the role app', { managed: { roles: [{ name: 'app' }] } }],
    ['replica cluster', { replica: { source: 'origin', enabled: true } }],
    ['ImageCatalog', { imageCatalogRef: { kind: 'ImageCatalog', name: 'own', major: 15 } }],
    ['Switch to the plugin', { backup: { barmanObjectStore: {} } }],
    ['Switch to the plugin', { plugins: [{ name: 'other', isWALArchiver: true }] }],
    ['several ScheduledBackups', { plugins }, [buildSchedule('a'), buildSchedule('b')]],
    ['another one has it', {}, [buildSchedule('orders', { method: 'volumeSnapshot' })]],
    ['suspended', { plugins }, [buildSchedule('a', { suspend: true })]],
    ['archive_timeout 1h', { postgresql: { parameters: { archive_timeout: '1h' } } }],
    ['no store', {}, [buildSchedule('a')]],
  ])('is rejected: %s', (reason, spec, schedules) => {
    expect(() => adopt(cnpg, buildCluster(spec), schedules)).toThrow(reason);
  });

  it('is rejected if an earlier Cluster with its name has left backups', () => {
    const cluster = {
      ...buildCluster(),
      metadata: { ...metadata, creationTimestamp: '2026-02-01T00:00:00Z' },
    };
    const isAdopted = (startedAt: string) =>
      readAdoption(cnpg, cluster, [], [{ metadata, status: { startedAt } }]).ok;
    expect(['2026-01-31T00:00:00Z', '2026-02-02T00:00:00Z'].map(isAdopted)).toEqual([false, true]);
  });

  it.each<[SpecChange, object, object]>([
    [{ cpu: '1' }, {}, { requests: { cpu: '1' }, limits: {} }],
    [
      { cpu: '2', memory: '2Gi' },
      {
        requests: { cpu: '1', memory: '1Gi' },
        limits: { cpu: '1', memory: '4Gi', 'hugepages-2Mi': '1Gi' },
      },
      {
        requests: { cpu: '2', memory: '2Gi' },
        limits: { cpu: '2', memory: '4Gi', 'hugepages-2Mi': '1Gi' },
      },
    ],
    [
      { cpu: '3' },
      { limits: { cpu: '2', memory: '1Gi' } },
      { requests: { cpu: '3' }, limits: { cpu: '3', memory: '1Gi' } },
    ],
  ])('keeps other resources in a later resize to %o', (change, resources, value) => {
    const cluster = buildCluster({ resources });
    const input = {
      type: 'resize',
      change,
      spec: adopt(cnpg, cluster).spec,
      acceptedAt: new Date(0),
      now: new Date(0),
    } as const;
    expect(cnpg.changes.make(input, cluster)).toEqual({
      operations: [{ op: 'add', path: '/spec/resources', value }],
    });
  });
});

describe('the adoption of a resource of KubeDB', () => {
  const postgres = getDriver('postgres', 'kubedb');
  const build = (spec: object, kind = 'Postgres') => ({ kind, metadata, spec, status: ready });
  const withLines = (text: string) => build({ configuration: { inline: { 'user.conf': text } } });

  it.each(['postgres', 'mysql', 'redis'] as const)('reads the spec that created %s', (engine) => {
    const driver = getDriver(engine, 'kubedb');
    const config = { plain: '1', empty: '', words: "it's a \\ b", save: '900 1' };
    const spec = { ...defaultSpec, version: '8', storageClass: 'fast', config };
    const manifest = driver.toResource({ ...identity, resourceName: 'orders-x7k2p' }, spec);
    const annotations = toMarkAnnotations({ id, type: 'create', change: {} }, spec);
    const resource = {
      ...manifest,
      metadata: { ...manifest.metadata, annotations },
      status: ready,
    };
    expect(adopt(driver, resource)).toMatchObject({ spec, adopted: { isForeign: false } });
  });

  it('reads parameters that were written by hand', () => {
    const { spec } = adopt(postgres, withLines("# Tuned\nmax_connections=200\nTimeZone 'it''s'\n"));
    expect(spec.config).toEqual({ max_connections: '200', TimeZone: "it's" });
  });

  it.each<[string, ClusterObject, ClusterObject[]?]>([
    ['would remove', build({ configSecret: { name: 'own' } })],
    ['would remove', withLines('include = a\ninclude = b')],
    ['would remove', withLines('work_mem = 8MB # more')],
    ['another login', build({ authSecret: { name: 'own' } })],
    ['mode Cluster', build({ mode: 'Cluster' }, 'Redis')],
    ['would overwrite', build({}), [{ metadata }]],
    ['Try again', { ...build({}), status: {} }],
  ])('is rejected: %s', (reason, resource, schedules) => {
    expect(() => adopt(postgres, resource, schedules)).toThrow(reason);
  });

  it('keeps warm standbys when it is scaled later', () => {
    const resource = build({ standbyMode: 'Warm' });
    const input = { name: 'x', identity, resource, spec: defaultSpec, timeoutSeconds: 1 };
    const request = getRequestDriver(postgres, 'scale').make({
      ...input,
      type: 'scale',
      change: { replicas: 3 },
    });
    expect(request.spec['horizontalScaling']).toEqual({ replicas: 3, standbyMode: 'Warm' });
  });

  it('finds the resource of a request, even if its name has no suffix', () => {
    expect(parseResourceName(toRequestName('orders', id))).toBe('orders');
  });
});
