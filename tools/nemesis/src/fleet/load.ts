/** The clients of all four systems. */
import { appendFileSync } from 'node:fs';
import { type Random } from '@windlass/base';
import { connectKube, type KubeClient } from '@windlass/kube';
import { connectNats } from '@windlass/nats';
import { createLog, createMetrics, LogLevel } from '@windlass/telemetry';
import { createDatabasesWorkload } from '../workloads/databases/databases.ts';
import { createDeploymentsWorkload } from '../workloads/deployments/deployments.ts';
import { createLocksWorkload } from '../workloads/locks/locks.ts';
import type { CountedWorkload } from '../workloads/workload.ts';
import type { Fleet } from './fleet.ts';
import { createRecordsWorkload } from './records.ts';
import type { Servers } from './servers.ts';

type Run = {
  /** Part of all names: letters, digits and hyphens. */
  readonly runId: string;
  readonly random: Random;
  /** Requests per second. */
  readonly rates: Readonly<Record<'deployments' | 'databases', number>>;
  /** For lock managers that authenticate their clients. */
  readonly token?: string;
};

export type Load = {
  readonly kube: KubeClient;
  readonly createWorkloads: (run: Run) => Promise<readonly CountedWorkload[]>;
};

export async function connectLoad(
  servers: Servers,
  { apiUrls, lockAddresses }: Pick<Fleet, 'apiUrls' | 'lockAddresses'>,
  logFile: string,
): Promise<Load> {
  const { databaseUrl, kubeconfigPath, natsUrl } = servers;
  const destination = { write: (line: string) => appendFileSync(logFile, line) };
  const log = createLog({ app: 'nemesis', level: LogLevel.Info, format: 'json', destination });
  const metrics = createMetrics('nemesis');
  const kube = await connectKube({ kubeconfigPath, context: null, log, metrics });
  const connection = { url: natsUrl, tls: null, credentials: null };
  const bus = await connectNats({ ...connection, name: 'nemesis', log, metrics });
  const shared = { apiUrls, databaseUrl, kube };
  const createWorkloads = async ({ random, rates, ...run }: Run) => [
    createDeploymentsWorkload({
      ...shared,
      ...run,
      bus,
      natsPrefix: 'windlass',
      ratePerSecond: rates.deployments,
      outageMsMax: 0,
      random: random.child('deployments'),
    }),
    createDatabasesWorkload({
      ...shared,
      ...run,
      ratePerSecond: rates.databases,
      random: random.child('databases'),
    }),
    createLocksWorkload({
      ...run,
      addresses: lockAddresses,
      components: [],
      random: random.child('locks'),
    }),
    await createRecordsWorkload(servers, run.runId),
  ];
  return { kube, createWorkloads };
}
