/** The defaults that keep acknowledged writes: synchronous replicas, and the upload before an archive ends. */
import { describe, expect, it } from 'vitest';
import { findChangeProblems } from '../operations/index.ts';
import type { LeasedOperation } from '../operations/steps/context.ts';
import {
  type ClusterObject,
  type DatabaseSpec,
  defaultSpec,
  type SpecChange,
} from '../spec/index.ts';
import { buildOperation, check, databaseWith, metadata, now } from './check.test-support.ts';

const operator = 'cloudnative-pg';
const toDatabase = (spec: SpecChange) =>
  databaseWith({ operator, spec: { ...defaultSpec, ...spec } });
const chosen = { replicas: 3, synchronous: true, synchronousByDefault: true };
const oldOperator =
  'strict decoding error: unknown field "spec.postgresql.synchronous.failoverQuorum"';

function toCluster(spec: object = {}, status: object = {}, annotations = {}): ClusterObject {
  return {
    metadata: { ...metadata, annotations },
    spec: { instances: 3, postgresql: {}, ...spec },
    status: { phase: 'Cluster in healthy state', readyInstances: 3, ...status },
  };
}

describe('synchronous replication', () => {
  it.each<[SpecChange, string | undefined, boolean]>([
    [{ replicas: 3 }, undefined, true],
    [{ replicas: 3 }, oldOperator, false],
    [{ replicas: 1 }, undefined, false],
    [{ replicas: 3, synchronousDeclined: true }, undefined, false],
    [{ replicas: 3, config: { synchronous_commit: 'off' } }, undefined, false],
  ])('of a new database with %j and the rejection %s is %s', (spec, rejection, isOn) => {
    const options = { wasCreated: false, ...(rejection && { rejection }) };
    const checked = check(toDatabase(spec), buildOperation('create'), { clusters: [] }, options);
    expect(checked.spec?.synchronous).toBe(isOn);
    expect(JSON.stringify(checked.created).includes('failoverQuorum')).toBe(isOn);
  });

  const settings = { postgresql: { synchronous: { failoverQuorum: true } } };
  it.each<[string, SpecChange, Partial<LeasedOperation>, string[]]>([
    ['a scale to 4', { replicas: 3 }, { change: { replicas: 4 } }, ['add']],
    ['a repair', { replicas: 3 }, { change: { replicas: 4 }, origin: 'drift' }, []],
    [
      'a scale that declines it',
      { replicas: 3 },
      { change: { replicas: 4, synchronous: false } },
      [],
    ],
    ['a scale to 1', chosen, { change: { replicas: 1 } }, ['remove']],
  ])('changes with %s', (_name, spec, operation, expected) => {
    const clusters = [toCluster(spec.synchronous ? settings : {})];
    const { writes } = check(toDatabase(spec), buildOperation('scale', operation), { clusters });
    const ofSettings = writes.filter((write) => write.endsWith('/synchronous'));
    expect(ofSettings.map((write) => write.split(' ')[0])).toEqual(expected);
  });

  it.each<[Partial<DatabaseSpec>, SpecChange, string[]]>([
    [{}, { replicas: 2 }, ['synchronous']],
    [{}, { replicas: 2, synchronous: false }, []],
    [{ synchronousDeclined: true }, { replicas: 2 }, []],
    [{ replicas: 2 }, { replicas: 2, cpu: '2' }, []],
    [chosen, { replicas: 1 }, []],
    [chosen, { replicas: 2 }, ['synchronous']],
    [chosen, { replicas: 1, synchronous: true }, ['replicas']],
    [{ replicas: 3, synchronous: true }, { replicas: 1 }, ['replicas']],
  ])('with %j rejects the change %j for %j', (spec, change, fields) => {
    const target = { engine: 'postgres', operator } as const;
    const problems = findChangeProblems(target, { ...defaultSpec, ...spec }, change, null);
    expect(problems.map(({ field }) => field)).toEqual(fields);
  });
});

describe('the last writes', () => {
  const parameters = { barmanObjectName: 'store', serverName: 'orders' };
  const plugins = [{ name: 'barman-cloud.cloudnative-pg.io', isWALArchiver: true, parameters }];
  const database = toDatabase({ replicas: 3, version: '17', backupSchedule: '@daily' });
  const stopping = (secondsAgo: number) => ({
    'cnpg.io/hibernation': 'on',
    'windlass.dev/archiving-since': new Date(now.getTime() - secondsAgo * 1_000).toISOString(),
  });
  const hibernated = { type: 'cnpg.io/hibernation', reason: 'Hibernated' };
  const failing = {
    type: 'ContinuousArchiving',
    status: 'False',
    lastTransitionTime: now.toISOString(),
  };
  const [stop, deletion] = [['add /metadata/annotations'], ['delete clusters']];

  it.each<[string, ClusterObject, string[], RegExp]>([
    ['runs', toCluster({ plugins }), stop, /being uploaded/],
    ['is stopping', toCluster({ plugins }, {}, stopping(119)), [], /being uploaded/],
    [
      'has stopped',
      toCluster({ plugins }, { conditions: [hibernated] }, stopping(5)),
      deletion,
      /^$/,
    ],
    ['never stops', toCluster({ plugins }, {}, stopping(120)), deletion, /could not be uploaded/],
    [
      'is broken',
      toCluster({ plugins }, { phase: 'Failing over' }),
      deletion,
      /could not be uploaded/,
    ],
    [
      'has a broken bucket',
      toCluster({ plugins }, { conditions: [failing] }),
      deletion,
      /could not be/,
    ],
    ['has no archive', toCluster(), deletion, /^$/],
  ])('decide the deletion of a database that %s', (_name, cluster, writes, reason) => {
    const checked = check(database, buildOperation('delete', { removesData: true }), {
      clusters: [cluster],
    });
    expect(checked).toMatchObject({ writes, operation: { reason: expect.stringMatching(reason) } });
  });

  it('are still reported as missing when the deletion has finished', () => {
    const reason = 'Its last writes could not be uploaded, so its backups may lack them.';
    const operation = buildOperation('delete', { removesData: true, step: 'progressing', reason });
    expect(check(database, operation, {}).operation).toMatchObject({
      status: 'done',
      reason: expect.stringContaining(reason),
    });
  });

  it('are uploaded before a major update, which then starts the database again', () => {
    const update = (version: string, status: object, annotations?: object) => {
      const running = { pgDataImageInfo: { majorVersion: 17 }, ...status };
      const clusters = [toCluster({ plugins }, running, annotations)];
      const operation = buildOperation('update', { change: { version }, origin: 'drift' });
      return check(database, operation, { clusters }).writes;
    };
    expect(update('17-other', {})).toEqual(['add /spec/imageCatalogRef']);
    expect(update('18-standard', {})).toEqual(stop);
    expect(update('18-standard', {}, stopping(5))).toEqual([]);
    expect(update('18-standard', { conditions: [hibernated] }, stopping(5))).toEqual([
      'add /spec/imageCatalogRef',
      'add /spec/plugins/0/parameters/serverName',
      'add /metadata/annotations/cnpg.io~1hibernation',
      'remove /metadata/annotations/windlass.dev~1archiving-since',
    ]);
  });
});
