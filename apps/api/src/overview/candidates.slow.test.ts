/**
 * SQL preselects the candidates for the overview, and the models decide. For a matrix of states,
 * these tests compare the overview with the diagnoses of all rows.
 */
import { newUuid } from '@windlass/base';
import { DatabaseHealth, defaultSpec, Operator } from '@windlass/database-model';
import { diagnoseDatabase } from '@windlass/database-model/diagnosis';
import { createDatabaseStore } from '@windlass/database-store';
import { Health, scheduleStates } from '@windlass/deployment-model';
import { diagnoseDeployment, selectUnhealthy } from '@windlass/deployment-model/diagnosis';
import { createDeploymentStores } from '@windlass/deployment-store';
import { problemThresholds } from '@windlass/diagnosis';
import { namespaceDeletedReason } from '@windlass/kube-model';
import { openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createDatabaseReports } from '../databases/report.ts';
import { createDeploymentReports } from '../deployments/report.ts';

const scope = { userId: null };
const nowMs = Date.now();
const ago = (minutes: number) => new Date(nowMs - minutes * 60_000);
/** One time on each side of every threshold. */
const times = [ago(1), ago(10), ago(120), ago(10 * 24 * 60)];
const owner = { namespace: 'shop', user_id: 'alice' };

let database: TestDatabase;
beforeAll(async () => {
  database = await openTestDatabase();
  await insert('users', [{ id: 'alice' }]);
});
afterAll(() => database.close());

function cross<Left, Right>(left: readonly Left[], right: readonly Right[]): [Left, Right][] {
  return left.flatMap((one) => right.map((other): [Left, Right] => [one, other]));
}

function toSeverities(problems: readonly { name: string; severity: string }[]) {
  return Object.fromEntries(problems.map(({ name, severity }) => [name, severity]));
}

async function insert(table: string, rows: readonly object[]): Promise<void> {
  const columns = Object.keys(rows[0] ?? {}).join(', ');
  await database.postgres.pool.query(
    `INSERT INTO ${table} (${columns}) SELECT ${columns} FROM jsonb_populate_recordset(NULL::${table}, $1::jsonb)`,
    [JSON.stringify(rows)],
  );
}

it('misses no deployment with a problem', async () => {
  const healths = [
    ...Object.values(Health).map((health) => ({ health, health_reason: 'Starting' })),
    { health: Health.Progressing, health_reason: 'NotReady' },
    { health: Health.Missing, health_reason: namespaceDeletedReason },
  ];
  const jobs = cross(scheduleStates, ['succeeded', 'failed']).map(([state, result]) => ({
    health: Health.Healthy,
    health_reason: '',
    ready_replicas: 2,
    cron_job_results: [{ name: 'a', state, lastRun: { state: result, at: ago(1) } }],
  }));
  const observations = [
    null,
    ...jobs,
    ...cross(healths, [0, 2]).map(([health, ready]) => ({ ...health, ready_replicas: ready })),
  ];
  const changes = [
    { status: 'SUCCESS', letter: null },
    { status: 'OPEN', letter: null },
    ...[null, 'open', 'dropped'].map((letter) => ({ status: 'FAILURE', letter })),
  ];
  const cases = cross(cross(observations, changes), cross(['UPDATE', 'DELETE'], times)).map(
    ([[observed, change], [type, at]], index) => {
      const key = { identifier: `d${index}`, request_id: newUuid(), revision: 2 };
      return { key, observed, ...change, type, at };
    },
  );
  await insert(
    'identifiers',
    cases.map(({ key: { identifier, request_id } }) => ({
      ...owner,
      identifier,
      request_id,
      quota_holder: owner.user_id,
      first_revision: 1,
      last_revision: 2,
      replicas: 2,
    })),
  );
  await insert(
    'deployment_requests',
    cases.map(({ key: { request_id: id, ...key }, type, status, letter, at }) => ({
      ...owner,
      ...key,
      id,
      idempotency_key: id,
      type,
      updated_at: at,
      status: status === 'OPEN' ? 'CREATED' : status,
      dead_lettered: letter === 'open',
    })),
  );
  await insert(
    'revisions',
    cases.map(({ key, type, status, at }) => ({
      ...key,
      operation: type,
      status,
      spec: { image: 'a:1', replicas: 2, jobs: [{ name: 'a' }] },
      created_by: 'alice',
      created_at: at,
      ended_at: status === 'OPEN' ? null : at,
    })),
  );
  // The spec that was applied last names the jobs.
  await database.postgres.pool.query(
    `INSERT INTO revisions (identifier, request_id, revision, operation, status, spec, created_by, ended_at)
     SELECT identifier, request_id, 1, 'CREATE', 'SUCCESS', spec, created_by, created_at
       FROM revisions`,
  );
  await insert(
    'dead_letters',
    cases
      .filter(({ letter }) => letter !== null)
      .map(({ key, letter, at }) => ({
        ...key,
        id: key.request_id,
        user_id: 'alice',
        reason: '',
        attempts: 1,
        dropped_at: letter === 'dropped' ? at : null,
      })),
  );
  await insert(
    'deployments',
    cases
      .filter(({ observed }) => observed !== null)
      .map(({ key, observed, at }) => ({
        ...owner,
        ...key,
        ...observed,
        health_since: at,
        health_message: '',
        created_at: at,
        uid: '',
        resource_version: 1,
        generation: 1,
        observed_generation: 1,
        first_revision: 1,
        image: 'a:1',
        replicas: 2,
        updated_replicas: 2,
        available_replicas: 2,
        paused: false,
        conditions: [],
        labels: {},
        tombstone: false,
      })),
  );

  const { status, requests } = createDeploymentStores(database.postgres);
  const all = await status.readStatuses(
    scope,
    cases.map(({ key }) => key.identifier),
  );
  const expected = all.flatMap((each) => {
    const { name, severity, state, causes } = diagnoseDeployment({ ...each, pods: null }, nowMs);
    // The overview shows all dead letters together, as one problem.
    const isDeadLetter = state === 'change-failed' && each.deadLetter !== null;
    const hasJobProblem = causes.some((cause) => cause.startsWith('Also: The job'));
    return severity === 'none' || (isDeadLetter && !hasJobProblem) ? [] : name;
  });
  const selected = selectUnhealthy(await status.listCandidates(scope), nowMs);
  expect(all).toHaveLength(cases.length);
  expect(expected.length).toBeGreaterThan(100);
  expect(selected.toSorted()).toEqual(expected.toSorted());

  const deps = { status, requests, kube: null, readRestoreOptions: async () => new Map() };
  const listed = await createDeploymentReports({
    ...deps,
    readOutages: async () => new Map(),
    readLockWaits: async () => [],
    nowMs: () => nowMs,
  }).listProblems(scope);
  const diagnoses = all
    .filter(({ request }) => expected.includes(request.identifier))
    .map((each) => diagnoseDeployment({ ...each, pods: null }, nowMs));
  expect(toSeverities(listed)).toEqual(toSeverities(diagnoses));
});

it('misses no database with a problem', async () => {
  const healths = [
    ...Object.values(DatabaseHealth).map((health) => ({ health, health_reason: '' })),
    { health: DatabaseHealth.Missing, health_reason: namespaceDeletedReason },
  ];
  const archive = {
    backup_store: 'store',
    backup_store_missing: false,
    archiving_fails_since: null,
    usage: null,
    last_backup_at: null,
    backup_result: null,
  };
  const states = [
    ...healths.map((health) => ({ ...health, status: 'present', backupSchedule: null })),
    { health: 'healthy', health_reason: '', status: 'present', backupSchedule: '0 1 * * *' },
    { health: 'missing', health_reason: '', status: 'deleted', backupSchedule: null },
  ].map((state) => ({ ...state, backupsDeclined: state.backupSchedule === null, ...archive }));
  const quiet = {
    health: 'healthy',
    health_reason: '',
    status: 'present',
    backupSchedule: null,
    backupsDeclined: true,
    ...archive,
  };
  const usage = {
    checkedAt: ago(0),
    validMs: 180_000,
    storage: defaultSpec.storage,
    activity: null,
  };
  const disk = { readAt: ago(0), usedPercent: 80, capacityBytes: 10, dataBytes: 8, slot: null };
  const usageStates = [
    { ...quiet, usage: { ...usage, disk, exhaustedAt: null } },
    { ...quiet, usage: { ...usage, disk: null, exhaustedAt: ago(0) } },
  ];
  const backupStates = [
    { ...quiet, backupsDeclined: false },
    ...cross(['0 3 * * *', '0 * * * *'], [30, 300, 3_000]).map(([backupSchedule, minutes]) => ({
      ...quiet,
      backupSchedule,
      last_backup_at: ago(minutes),
    })),
    {
      ...quiet,
      backupSchedule: '0 3 * * *',
      last_backup_at: ago(30),
      backup_result: { status: 'failed', message: '' },
    },
    { ...quiet, archiving_fails_since: ago(10) },
    { ...quiet, backup_store_missing: true },
  ];
  const operation = { type: 'scale', origin: 'user', settled: true };
  const histories = [
    [],
    ...['done', 'failed', 'cancelled', 'superseded', 'deadline'].map((status) => [
      { ...operation, status },
    ]),
    ...['queued', 'running', 'deadline'].map((status) => [
      { ...operation, status, settled: false },
    ]),
    [{ ...operation, type: 'delete', status: 'failed' }],
    Array.from({ length: 5 }, () => ({ ...operation, origin: 'drift', status: 'done' })),
  ];
  const cases = cross(cross([...states, ...backupStates, ...usageStates], histories), times).map(
    ([[state, operations], at], index) => {
      return { id: newUuid(), name: `db${index}`, state, operations, at };
    },
  );
  await insert(
    'databases',
    cases.map(({ id, name, state: { backupSchedule, backupsDeclined, ...state }, at }) => ({
      ...owner,
      ...state,
      id,
      name,
      resource_name: name,
      engine: 'postgres',
      storage_bytes: 0,
      spec: { ...defaultSpec, backupSchedule, backupsDeclined },
      health_since: at,
      read_at: ago(0),
      backup_schedule_since: at,
      backups_read_at: ago(0),
    })),
  );
  await insert(
    'database_operations',
    cases.flatMap(({ id, operations, at }) =>
      operations.map((each) => ({
        ...each,
        id: newUuid(),
        database_id: id,
        change: { replicas: 9 },
        created_by: 'alice',
        created_at: at,
        deadline: at,
        recheck_at: at,
        started_at: each.status === 'queued' ? null : at,
        ended_at: each.status === 'queued' || each.status === 'running' ? null : at,
      })),
    ),
  );

  const store = createDatabaseStore(database.postgres);
  const listUnhealthy = (found: Awaited<ReturnType<typeof store.withOperations>>) =>
    found.flatMap((each) => {
      const operations = each.operations.map((one) => ({ ...one, canRetry: false }));
      const { name, severity } = diagnoseDatabase(
        { ...each, operations, accepts: () => true },
        nowMs,
      );
      return severity === 'none' ? [] : name;
    });
  // In turn: on a busy machine, a thousand reads at once wait too long for a connection.
  const records = [];
  for (const { name } of cases) records.push(await store.getDatabase(scope, name));
  const all = await store.withOperations(
    records.filter((each) => each !== null),
    problemThresholds.failureMs,
  );
  const expected = listUnhealthy(all);
  const { candidates } = await store.listCandidates(scope, problemThresholds.failureMs, 1_000);
  const few = await store.listCandidates(scope, problemThresholds.failureMs, 1);
  expect(few.omitted).toBeGreaterThan(0);
  expect(listUnhealthy(few.candidates).length + few.omitted).toBe(expected.length);
  expect(all).toHaveLength(cases.length);
  expect(expected.length).toBeGreaterThan(100);
  expect(listUnhealthy(candidates).toSorted()).toEqual(expected.toSorted());

  const { listProblems } = createDatabaseReports(
    store,
    null,
    () => nowMs,
    () => expect.unreachable(),
  );
  const severities = toSeverities(await listProblems(scope));
  expect(Object.keys(severities).toSorted()).toEqual(expected.toSorted());
  // The problems remain while the cluster can't be read.
  await database.postgres.pool.query(
    "UPDATE databases SET operator = $1, resource_version = 1, read_at = now() - interval '1 hour'",
    [Operator.KubeDb],
  );
  const reading = { engine: 'postgres', operator: Operator.KubeDb, read_at: ago(60), valid_ms: 1 };
  await insert('cluster_readings', [reading]);
  expect(toSeverities(await listProblems(scope))).toEqual(severities);
});
