/** Pools of real namespaces, whose checks the test runs itself. */
import { newUuid, required } from '@windlass/base';
import { configMaps, fieldManager, namespaces, type Resource, secrets } from '@windlass/kube';
import { labelNames, managerName, secretLabel } from '@windlass/kube-model';
import type { PreviewRecord } from '@windlass/team-store';
import { eventually, queryOnce } from '@windlass/testkit';
import { onTestFinished } from 'vitest';
import { type CheckDeps, checkPreview } from '../previews/check-preview.ts';
import { toTeamNamespace } from '../teams/team-namespace.ts';
import type { WorkerFixture } from './worker-fixture.ts';

type CheckOptions = { readonly deps?: CheckDeps; nowMs?: number; waitedMs?: number };

/** The functions are about the pool's first namespace. */
export type PoolFixture = {
  readonly namespace: string;
  readonly deps: CheckDeps;
  readonly read: () => Promise<PreviewRecord>;
  /** Runs one check, and returns the row after it. */
  readonly check: (options?: CheckOptions) => Promise<PreviewRecord>;
  readonly reserve: (name: string) => Promise<PreviewRecord | null>;
  /** Reserves or renews, and checks. */
  readonly lend: (name: string) => Promise<PreviewRecord>;
  readonly close: () => Promise<unknown>;
  /** Closes, and checks until the namespace is free. */
  readonly cleanUp: () => Promise<unknown>;
  readonly setLabel: (isInPool: boolean) => Promise<unknown>;
  readonly copyTeams: () => Promise<unknown>;
  readonly add: (
    resource: Resource,
    name: string,
    metadata?: object,
    body?: object,
  ) => Promise<unknown>;
  /** Adds the Secret `shop` and the ConfigMap `files`, with the labels of Windlass. */
  readonly addData: () => Promise<void>;
  readonly list: (...resources: Resource[]) => Promise<string[]>;
};

export const longWait = { deadlineMs: 240_000 };

/** Replaces the pool of the previous test. */
export async function poolFixture(fixture: WorkerFixture, count = 1): Promise<PoolFixture> {
  const { kube, previews } = fixture;
  const pool = `pool-${newUuid().slice(-8)}`;
  const names = Array.from({ length: count }, (_, index) => `${pool}-${index + 1}`);
  const namespace = `${pool}-1`;
  for (const name of names) await createNamespace(fixture, pool, name);
  const self: PoolFixture = {
    namespace,
    deps: { ...fixture, signal: new AbortController().signal },
    read: async () => required(await previews.findPreview({ namespace }), 'the row'),
    check: async ({ deps = self.deps, nowMs = Date.now(), waitedMs = 0 } = {}) => {
      await checkPreview(deps, await self.read(), { nowMs, waitedMs });
      return self.read();
    },
    reserve: (name) => previews.openPreview({ pool, name, createdBy: 'ada', namespaces: names }),
    lend: (name) => self.reserve(name).then(() => self.check()),
    close: async () => previews.closePreview((await self.read()).id ?? newUuid()),
    cleanUp: async () => {
      await self.close();
      return eventually(async () => {
        const { state, leftovers } = await self.check({ waitedMs: Infinity });
        if (state !== 'free') throw new Error(`still ${state}: ${leftovers.join(', ')}`);
      }, longWait);
    },
    setLabel: (isInPool) => {
      const metadata = { labels: { 'windlass.dev/pool': isInPool ? pool : null } };
      const key = { namespace: null, name: namespace };
      return kube.mergePatch(namespaces, key, { metadata }, { fieldManager });
    },
    copyTeams: async () => {
      const labelSelector = `windlass.dev/team=${pool}`;
      const { items } = await kube.listAll(namespaces, { namespace: null, labelSelector });
      const labelled = items.flatMap(({ metadata }) => toTeamNamespace(metadata) ?? []);
      return fixture.teams.saveList(await fixture.teams.listVersion(), labelled);
    },
    add: (resource, name, metadata, body) =>
      kube.create(
        resource,
        { metadata: { namespace, name, ...metadata }, ...body },
        { fieldManager },
      ),
    addData: async () => {
      await self.add(secrets, 'shop', { labels: { [secretLabel]: 'true' } });
      await self.add(configMaps, 'files', { labels: { [labelNames.managedBy]: managerName } });
    },
    list: async (...resources) => {
      const lists = await Promise.all(
        resources.map((each) => kube.listMetadata(each, { namespace })),
      );
      const found = lists.flat().map(({ metadata }) => metadata.name ?? '');
      return found.filter((name) => name !== 'kube-root-ca.crt');
    },
  };
  await self.copyTeams();
  await previews.syncPools();
  return self;
}

async function createNamespace({ kube }: WorkerFixture, pool: string, name: string): Promise<void> {
  const labels = { 'windlass.dev/team': pool, 'windlass.dev/pool': pool };
  const annotations = {
    'windlass.dev/hosts': `*.${pool}.example.net`,
    'windlass.dev/preview-hours': '72',
    // Otherwise, the status of other tests in the same cluster would report this namespace.
    'windlass.dev/waived-boundaries': 'pod-security,quota,network-policy',
  };
  await kube.create(namespaces, { metadata: { name, labels, annotations } }, { fieldManager });
  onTestFinished(async () => {
    await kube.delete(namespaces, { namespace: null, name });
  });
}

/** Starts a worker for revisions and operations, which leaves teams and previews to the test. */
export function startPlainWorker({ start, teams, previews }: WorkerFixture): () => Promise<void> {
  return start({
    teams: { ...teams, saveList: async () => [] },
    previews: {
      ...previews,
      syncPools: async () => [],
      leaseChecks: async () => [],
      requestChecks: async () => {},
    },
  });
}

/** Copies all tables. The returned function restores them, and needs all workers to be stopped. */
export async function backUp({ databaseUrl }: WorkerFixture): Promise<() => Promise<unknown>> {
  const schema = `backup_${newUuid().slice(-8)}`;
  const forEachTable = (statement: string) =>
    queryOnce(
      databaseUrl,
      `DO $$ DECLARE name text; BEGIN
         SET LOCAL session_replication_role = replica;
         CREATE SCHEMA IF NOT EXISTS ${schema};
         FOR name IN SELECT tablename FROM pg_tables
                      WHERE schemaname = current_schema() AND tablename <> 'audit_log'
         LOOP EXECUTE format('${statement}', name); END LOOP;
       END $$`,
    );
  await forEachTable(`CREATE TABLE ${schema}.%1$I AS TABLE %1$I`);
  return () => forEachTable(`DELETE FROM %1$I; INSERT INTO %1$I TABLE ${schema}.%1$I`);
}

/** Awaits `before` ahead of each call to Kubernetes or PostgreSQL, such as `delete Secret`. */
export function intercept(
  deps: CheckDeps,
  before: (call: string, namespace?: string) => unknown,
): CheckDeps {
  const wrap = <Client extends object>(client: Client) =>
    new Proxy<Client>(client, {
      get:
        (target: object, method: string) =>
        async (...values: { kind?: string; namespace?: string }[]) => {
          await before(`${method} ${values[0]?.kind ?? 'row'}`, values[1]?.namespace);
          return Reflect.get(target, method)(...values);
        },
    });
  const { kube, previews, observed } = deps;
  return { ...deps, kube: wrap(kube), previews: wrap(previews), observed: wrap(observed) };
}
