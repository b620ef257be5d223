/**
 * What the crash tests of revisions and previews share: the real worker code and stores, with the
 * cluster in memory, and without NATS. Each call of `deploymentFixture` starts from empty tables.
 */
import { newUuid } from '@windlass/base';
import { createDatabaseStore } from '@windlass/database-store';
import { createDeploymentStores, type DeploymentStores } from '@windlass/deployment-store';
import type { Job } from '@windlass/kube-model';
import type { Bus } from '@windlass/nats';
import { createRecoveryStore } from '@windlass/postgres';
import { createPreviewStore, createTeamStore } from '@windlass/team-store';
import { createLog, createMetrics } from '@windlass/telemetry';
import { createWorkerContext, type WorkerContext, type WorkerDeps } from '../../context.ts';
import { toHandleWakeDeps } from '../../revisions/consumer.ts';
import { handleWake } from '../../revisions/handle-wake.ts';
import { compareWithCluster } from '../../sync/compare.ts';
import { testSettings } from '../worker-fixture.ts';
import { createMemoryCluster, type MemoryCluster } from './memory-cluster.ts';
import type { VirtualTime } from './virtual-time.ts';
import { stepWorkloads } from './workload-controllers.ts';
import { type Intercept, interceptKube, interceptStore } from './writes.ts';

export type DeploymentFixture = DeploymentStores &
  MemoryCluster &
  Pick<WorkerDeps, 'previews' | 'teams'> & {
    /** Each Job whose command has started. */
    readonly startedJobs: readonly Job[];
    /** A new worker, which remembers nothing. */
    readonly createWorker: (intercept?: Intercept) => WorkerContext;
    /** The controllers take a step, time passes, and another worker records what it sees. */
    readonly tick: () => Promise<void>;
    readonly hasOpenRevisions: () => Promise<boolean>;
  };

export const signal = new AbortController().signal;

/** Longer than the random delay of any retry, so that no run depends on chance. */
const tickMs = 600_000;
/** It expires within two ticks. No run is long enough for the real timer that renews it. */
const leaseMs = 900_000;

const log = createLog({ app: 'crashes', level: 'error', format: 'text' });

/** The tables that the migration fills have one row each, which stays. */
const emptyTables = `
  DO $$ DECLARE name text; BEGIN
    SET LOCAL session_replication_role = replica;
    FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'public' AND tablename NOT IN (
      'virtual_time', 'installation', 'recovery', 'team_list', 'activity_horizon', '_prisma_migrations')
    LOOP EXECUTE format('DELETE FROM %I', name); END LOOP;
  END $$`;

export async function deploymentFixture(time: VirtualTime): Promise<DeploymentFixture> {
  const { postgres, clock } = time;
  await postgres.pool.query(emptyTables);
  await time.advanceToMidnight();
  const cluster = createMemoryCluster({ clock });
  const stores = {
    ...createDeploymentStores(postgres),
    databases: createDatabaseStore(postgres),
    teams: createTeamStore(postgres),
    previews: createPreviewStore(postgres),
    recovery: createRecoveryStore(postgres),
  };
  const createWorker = (intercept: Intercept = (_write, send) => send()) =>
    createWorkerContext(
      {
        ...stores,
        kube: interceptKube(cluster.kube, intercept),
        revisions: interceptStore(stores.revisions, intercept, revisionReads),
        observed: interceptStore(stores.observed, intercept, observedReads),
        deadLetters: interceptStore(stores.deadLetters, intercept),
        previews: interceptStore(stores.previews, intercept, ['findPreview']),
        settings: { ...testSettings, natsSubjectPrefix: 'unused', leaseMs },
        bus: {} as Bus,
        log,
        metrics: createMetrics('crashes'),
        lifetime: { signal, onStop: () => {}, fail: () => {} },
      },
      () => {},
    );
  const startedJobs: Job[] = [];
  const { syncDeps } = createWorker();
  return {
    ...stores,
    ...cluster,
    startedJobs,
    createWorker,
    tick: async () => {
      await cluster.collectGarbage();
      startedJobs.push(...(await stepWorkloads(cluster.kube)));
      await time.advance(tickMs);
      await compareWithCluster({ ...syncDeps, signal });
    },
    hasOpenRevisions: async () =>
      (await postgres.prisma.revision.count({ where: { status: 'OPEN' } })) > 0,
  };
}

const revisionReads = [
  'findDue',
  'findSpec',
  'findHealthySpec',
  'findNeighbors',
  'listCurrentSpecs',
  'listSpecs',
  'readLastingWarnings',
  'readReleaseCommand',
] as const;
const observedReads = ['compareRevision', 'findHolder', 'listLiveRecords'] as const;

/** What the sweeper and the consumer do together: one attempt for each deployment that is due. */
export async function attemptDueRevisions(worker: WorkerContext): Promise<void> {
  const deps = toHandleWakeDeps({ ...worker, workerId: newUuid(), signal, attempting: () => {} });
  for (const { key } of await worker.revisions.findDue())
    await handleWake({ ...deps, wake: async () => {} }, key);
}

/**
 * Runs `work` with its concurrent writes in the order in which it starts them, and waits for all.
 * Otherwise, the order would depend on the speed of PostgreSQL's connections.
 */
export async function serializeWrites(
  intercept: Intercept,
  work: (intercept: Intercept) => Promise<void>,
): Promise<void> {
  let previous: Promise<unknown> = Promise.resolve();
  try {
    await work((write, send) => {
      const sent = previous.then(() => intercept(write, send));
      previous = Promise.allSettled([sent]);
      return sent;
    });
  } finally {
    await previous;
  }
}

const uuidPattern = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
/** The names of Jobs and of the ConfigMaps for files have a hash of the request's ID. */
const hashPattern = /(?<=-)[\da-f]{8}\b/g;

/** The objects by kind and name, without the values that differ between two runs. */
export function describeObjects({ listObjects }: MemoryCluster): Record<string, unknown> {
  const entries = listObjects().map(({ metadata, kind, ...fields }) => {
    const owners = metadata.ownerReferences?.map((owner) => owner.kind);
    const { labels, finalizers } = metadata;
    return [`${kind} ${metadata.name}`, { ...fields, labels, finalizers, owners }];
  });
  const json = JSON.stringify(Object.fromEntries(entries));
  return JSON.parse(json.replace(uuidPattern, 'UUID').replace(hashPattern, 'HASH'));
}
